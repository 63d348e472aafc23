package io.muster.cdi.service;

import io.muster.cdi.ReadOnly;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.codes.DeploymentErrors;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.internal.CollectionTypes;
import io.muster.service.collection.internal.DataModule;
import io.muster.service.internal.Names;
import io.muster.service.internal.builds.StoredName.Kind;
import jakarta.inject.Named;
import jakarta.inject.Qualifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the injection points of collections, and declares one bean for each name and qualifier. */
final class CollectionBinding implements ServiceBinding {
    private final Map<String, InjectionSite> byName = new TreeMap<>();
    private final Set<String> writable = new TreeSet<>();
    private final Set<String> readable = new TreeSet<>();
    private @Nullable CollectionTypes types;

    @Override
    public void inspect(InjectionSite site, Inspection inspection) {
        boolean collection = CollectionTypes.isCollection(site.rawType());
        if (collection || site.rawType() == ReplicatedCollections.class) {
            inspection.enable(Service.COLLECTIONS);
        }
        Named named = site.element().getAnnotation(Named.class);
        ReadOnly readOnly = site.element().getAnnotation(ReadOnly.class);
        if (readOnly != null && (named != null || !collection)) {
            inspection
                    .problems()
                    .error(
                            DeploymentErrors.COLLECTION_DECLARATION,
                            site.where(),
                            "cannot have @ReadOnly. Use it on a replicated collection, in place of @Named");
            return;
        }
        boolean ownProducer = Stream.of(site.element().getAnnotations())
                .anyMatch(other -> !(other instanceof Named || other instanceof ReadOnly)
                        && other.annotationType().isAnnotationPresent(Qualifier.class));
        if (!collection || ownProducer) {
            return;
        }
        String name = readOnly != null ? readOnly.value() : site.name();
        if (name.isEmpty() && readOnly == null) {
            inspection
                    .problems()
                    .error(
                            DeploymentErrors.UNNAMED_COLLECTION,
                            site.where(),
                            "does not say which collection it wants. Add @Named(\"...\")");
            return;
        }
        if (types == null) {
            types = new CollectionTypes();
        }
        try {
            types.describe(site.type());
            inspection.names().add(Kind.COLLECTION, name, site);
            InjectionSite other = byName.putIfAbsent(Names.check("collection", name), site);
            (readOnly == null ? writable : readable).add(name);
            if (other != null && !other.type().equals(site.type())) {
                inspection
                        .problems()
                        .error(
                                DeploymentErrors.COLLECTION_TYPES_DIFFER,
                                site.where(),
                                "has another type for '" + name + "' than " + other.where()
                                        + ". Use one type, or two names");
            }
        } catch (IllegalArgumentException e) {
            inspection
                    .problems()
                    .error(DeploymentErrors.COLLECTION_DECLARATION, site.where(), String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void prepare(Services services, BeanAccess beans) {
        if (services.runs(Service.COLLECTIONS)) {
            byName.forEach((name, site) -> ((DataModule) services.collections()).declare(name, site.type()));
        }
    }

    @Override
    public List<Addon.Named> namedBeans(Supplier<Services> services) {
        List<Addon.Named> beans = new ArrayList<>();
        byName.forEach((name, site) -> {
            Type type = site.type();
            if (writable.contains(name)) {
                beans.add(new Addon.Named(
                        type, name, false, () -> services.get().collections().of(name, type)));
            }
            if (readable.contains(name)) {
                beans.add(new Addon.Named(
                        type,
                        name,
                        true,
                        () -> services.get().collections().of(name, type).readOnly()));
            }
        });
        return beans;
    }
}
