package io.muster.cdi.service;

import io.muster.service.Service;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.internal.CollectionTypes;
import io.muster.service.internal.Names;
import jakarta.inject.Named;
import jakarta.inject.Qualifier;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the injection points of collections, and declares one bean for each name. */
final class CollectionBinding implements ServiceBinding {
    private final Map<String, InjectionSite> byName = new TreeMap<>();
    private @Nullable CollectionTypes types;

    @Override
    public void inspect(InjectionSite site, Inspection inspection) {
        boolean collection = CollectionTypes.isCollection(site.rawType());
        if (collection || site.rawType() == ReplicatedCollections.class) {
            inspection.enable(Service.COLLECTIONS);
        }
        Named named = site.element().getAnnotation(Named.class);
        boolean ownProducer = Stream.of(site.element().getAnnotations())
                .anyMatch(other ->
                        !(other instanceof Named) && other.annotationType().isAnnotationPresent(Qualifier.class));
        if (!collection || ownProducer) {
            return;
        }
        String name = named == null
                ? ""
                : named.value().isEmpty() && site.element() instanceof Field field ? field.getName() : named.value();
        if (name.isEmpty()) {
            inspection
                    .problems()
                    .error(1630, site.where(), "does not say which collection it wants. Add @Named(\"...\")");
            return;
        }
        if (types == null) {
            types = new CollectionTypes();
        }
        try {
            types.describe(site.type());
            InjectionSite other = byName.putIfAbsent(Names.check("collection", name), site);
            if (other != null && !other.type().equals(site.type())) {
                inspection
                        .problems()
                        .error(
                                1632,
                                site.where(),
                                "has another type for '" + name + "' than " + other.where()
                                        + ". Use one type, or two names");
            }
        } catch (IllegalArgumentException e) {
            inspection.problems().error(1631, site.where(), String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<NamedBean> namedBeans() {
        List<NamedBean> beans = new ArrayList<>();
        byName.forEach((name, site) -> beans.add(new NamedBean(
                site.type(), name, services -> services.collections().of(name, site.type()))));
        return beans;
    }
}
