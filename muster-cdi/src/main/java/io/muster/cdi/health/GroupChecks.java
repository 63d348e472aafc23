package io.muster.cdi.health;

import io.muster.cdi.Cluster;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticComponents;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.BeanManager;
import java.util.Collection;
import java.util.function.Supplier;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.Readiness;

/** Registers a readiness check named {@code muster-<group>} for each group other than the main group. */
public final class GroupChecks {
    private GroupChecks() {}

    /**
     * Adds a check for each of these groups.
     *
     * @param groups names of groups without the main one
     * @param container supplies a bean manager that sees {@link Cluster}; that of a synthetic bean may not
     */
    public static void add(AfterBeanDiscovery event, Collection<String> groups, Supplier<BeanManager> container) {
        for (String group : groups) {
            event.<HealthCheck>addBean()
                    .id("muster.readiness." + group)
                    .beanClass(GroupReadiness.class)
                    .types(HealthCheck.class, Object.class)
                    .qualifiers(Readiness.Literal.INSTANCE, Any.Literal.INSTANCE)
                    .scope(Dependent.class)
                    .createWith(_ -> {
                        Cluster cluster = container
                                .get()
                                .createInstance()
                                .select(Cluster.class)
                                .get();
                        return new GroupReadiness("muster-" + group, cluster, () -> cluster.glance(group));
                    });
        }
    }

    /**
     * Adds a check for each of these groups at build time.
     *
     * @param groups names of groups without the main one
     */
    public static void add(SyntheticComponents components, Collection<String> groups) {
        for (String group : groups) {
            components
                    .addBean(HealthCheck.class)
                    .type(HealthCheck.class)
                    .qualifier(Readiness.class)
                    .qualifier(NamedLiteral.of("muster-readiness-" + group))
                    .withParam("group", group)
                    .createWith(Creator.class);
        }
    }

    /** Creates the check of one group. */
    public static final class Creator implements SyntheticBeanCreator<HealthCheck> {
        /** Called by the container. */
        public Creator() {}

        @Override
        public HealthCheck create(Instance<Object> lookup, Parameters parameters) {
            String group = parameters.get("group", String.class);
            Cluster cluster = lookup.select(Cluster.class).get();
            return new GroupReadiness("muster-" + group, cluster, () -> cluster.glance(group));
        }
    }
}
