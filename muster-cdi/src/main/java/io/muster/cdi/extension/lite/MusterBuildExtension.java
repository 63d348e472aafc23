package io.muster.cdi.extension.lite;

import io.muster.MusterNode;
import io.muster.cdi.ReadOnly;
import io.muster.cdi.Replicated;
import io.muster.cdi.extension.MusterExtension;
import io.muster.cdi.extension.Routed;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.guard.MissingExtensionInterceptor;
import io.muster.cdi.health.GroupChecks;
import jakarta.decorator.Decorator;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Vetoed;
import jakarta.enterprise.inject.build.compatible.spi.BeanInfo;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Discovery;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.build.compatible.spi.FieldConfig;
import jakarta.enterprise.inject.build.compatible.spi.InjectionPointInfo;
import jakarta.enterprise.inject.build.compatible.spi.MethodConfig;
import jakarta.enterprise.inject.build.compatible.spi.ParameterConfig;
import jakarta.enterprise.inject.build.compatible.spi.Registration;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import jakarta.enterprise.inject.build.compatible.spi.SkipIfPortableExtensionPresent;
import jakarta.enterprise.inject.build.compatible.spi.Synthesis;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticComponents;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.lang.model.declarations.ClassInfo;
import jakarta.enterprise.lang.model.types.Type;
import jakarta.inject.Named;
import jakarta.interceptor.Interceptor;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Prepares an application at build time. It is skipped wherever the portable extension can run. */
@SkipIfPortableExtensionPresent(MusterExtension.class)
public class MusterBuildExtension implements BuildCompatibleExtension {
    private static final String OURS = "io.muster.cdi.";

    private final Addon addon = Addon.create();
    private final Map<String, ClassInfo> beans = new TreeMap<>();
    private final Set<String> groups = new TreeSet<>();
    private final Map<String, Type> collections = new TreeMap<>();
    private final Map<String, Type> readOnlyCollections = new TreeMap<>();

    /** Called by the container. */
    public MusterBuildExtension() {}

    /** Adds Muster's own beans, for containers that do not scan its jar. */
    @Discovery
    public void discover(ScannedClasses scanned) {
        scanned.add(LiteLifecycle.class.getName());
        scanned.add(RequestState.class.getName());
        scanned.add(FacadeInterceptor.class.getName());
        MusterExtension.beans(addon).forEach(type -> scanned.add(type.getName()));
    }

    /** Binds replicated classes to the router, and keeps the beans that Muster looks up at run time. */
    @Enhancement(types = Object.class, withSubtypes = true)
    public void enhance(ClassConfig config) {
        ClassInfo type = config.info();
        if (type.isAnnotation() || type.isInterface()) {
            return;
        }
        if (type.name().equals(MissingExtensionInterceptor.class.getName()) || MusterExtension.lacksApi(type.name())) {
            config.addAnnotation(Vetoed.class);
            return;
        }
        if (type.name().startsWith(OURS)) {
            config.methods().forEach(MusterBuildExtension::deferStart);
        }
        boolean hasReplicatedMethod = ClassModel.hasReplicatedMethod(type);
        if (hasReplicatedMethod) {
            config.methods().forEach(MusterBuildExtension::hideStereotype);
        }
        if (ClassModel.replicated(type).isPresent()) {
            config.addAnnotation(Routed.class);
        } else if (hasReplicatedMethod && !type.isAbstract()) {
            // @Replicated is a stereotype, so it supplies the scope if the class declares none.
            config.addAnnotation(Replicated.class).addAnnotation(Routed.class);
        }
        if (type.name().startsWith(OURS) || ClassModel.usesMuster(type)) {
            keep(config);
        }
    }

    /** Replaces a method's {@code @Replicated} in the container's model only. Startup checks read the class file. */
    private static void hideStereotype(MethodConfig method) {
        if (method.info().hasAnnotation(Replicated.class)) {
            method.removeAnnotation(annotation -> annotation.name().equals(Replicated.class.getName()));
            method.addAnnotation(ReplicatedMethod.class);
        }
    }

    /** Names a bean and its producers, because Quarkus removes an unnamed bean that nothing injects. */
    private static void keep(ClassConfig config) {
        String name = "muster$" + config.info().name().replace('.', '$');
        if (!config.info().hasAnnotation(Named.class)
                && !config.info().hasAnnotation(Interceptor.class)
                && !config.info().hasAnnotation(Decorator.class)) {
            config.addAnnotation(NamedLiteral.of(name));
        }
        for (MethodConfig method : config.methods()) {
            if (method.info().hasAnnotation(Produces.class) && !method.info().hasAnnotation(Named.class)) {
                method.addAnnotation(NamedLiteral.of(
                        name + "$" + method.info().name() + method.parameters().size()));
            }
        }
        for (FieldConfig field : config.fields()) {
            if (field.info().hasAnnotation(Produces.class) && !field.info().hasAnnotation(Named.class)) {
                field.addAnnotation(NamedLiteral.of(name + "$" + field.info().name()));
            }
        }
    }

    /**
     * Makes an observer of {@code @Initialized} observe {@code @NodeStarted} instead. The application scope may begin
     * before the configuration is complete, so the node starts later.
     */
    private static void deferStart(MethodConfig method) {
        for (ParameterConfig parameter : method.parameters()) {
            if (parameter.info().hasAnnotation(Initialized.class)) {
                parameter.removeAnnotation(annotation -> annotation.name().equals(Initialized.class.getName()));
                parameter.addAnnotation(NodeStarted.class);
            }
        }
    }

    /** Records an enabled bean that has an annotation or an injection point of Muster. */
    @Registration(types = Object.class)
    public void register(BeanInfo bean) {
        if (bean.isSynthetic() || bean.declaringClass().name().startsWith(OURS)) {

            return;
        }
        ClassInfo type = bean.declaringClass();
        if (ClassModel.usesMuster(type) || ClassModel.isScheduledByQuarkus(type)) {
            beans.put(type.name(), type);
        }
        ClassModel.replicated(type)
                .ifPresent(annotation -> groups.add(ClassModel.text(annotation, "group", MusterNode.DEFAULT_GROUP)));
        for (InjectionPointInfo point : bean.injectionPoints()) {
            ClassModel.collection(point, ReadOnly.class, addon)
                    .ifPresent(named -> readOnlyCollections.putIfAbsent(named.getKey(), named.getValue()));
            ClassModel.collection(point, Named.class, addon)
                    .ifPresent(named -> collections.putIfAbsent(named.getKey(), named.getValue()));
        }
    }

    /** Passes the recorded classes on to run time, and adds the beans that depend on them. */
    @Synthesis
    public void synthesize(SyntheticComponents components) {
        // Quarkus names the class of a synthetic bean after its types and qualifiers, and keeps a loaded one across
        // live reloads. Only another name makes it use the new parameter.
        UUID edition = UUID.nameUUIDFromBytes(beans.keySet().toString().getBytes(StandardCharsets.UTF_8));
        components
                .addBean(LiteApplication.class)
                .type(LiteApplication.class)
                .qualifier(Default.class)
                .qualifier(NamedLiteral.of("muster-application-" + edition))
                .withParam(LiteApplication.Creator.CLASSES, beans.keySet().toArray(String[]::new))
                .createWith(LiteApplication.Creator.class);
        collections.forEach((name, type) -> addCollection(components, name, type, false));
        readOnlyCollections.forEach((name, type) -> addCollection(components, name, type, true));
        if (!MusterExtension.lacksApi("io.muster.cdi.health.ReadinessCheck")) {
            GroupChecks.add(components, MusterExtension.furtherGroups(groups));
        }
    }

    @SuppressWarnings("unchecked") // the builder of a synthetic bean needs one type for all collections
    private void addCollection(SyntheticComponents components, String name, Type type, boolean readOnly) {
        components
                .addBean(
                        (Class<Object>) addon.namedType(ClassModel.nameOf(type)).orElseThrow())
                .type(type)
                .qualifier(Addon.Named.qualifier(name, readOnly))
                .scope(ApplicationScoped.class)
                .withParam(NamedBeanCreator.NAME, name)
                .withParam(NamedBeanCreator.READ_ONLY, readOnly)
                .createWith(NamedBeanCreator.class);
    }
}
