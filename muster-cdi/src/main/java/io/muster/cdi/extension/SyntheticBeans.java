package io.muster.cdi.extension;

import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.ReplicatedBean;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanAttributes;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.configurator.BeanConfigurator;

/** Registers the facades of replicated classes, and the named beans of the services, as synthetic beans. */
final class SyntheticBeans {
    private SyntheticBeans() {}

    static <T> void add(
            AfterBeanDiscovery event,
            BeanManager container,
            ReplicatedBean<T> bean,
            MusterLifecycle lifecycle,
            Facade facade) {
        AnnotatedType<T> type = bean.type();
        BeanAttributes<T> declared = container.createBeanAttributes(type);
        BeanConfigurator<T> configurator = event.<T>addBean()
                .id("muster.facade." + bean.javaClass().getName())
                .beanClass(bean.javaClass())
                .types(declared.getTypes())
                .qualifiers(declared.getQualifiers())
                .scope(ApplicationScoped.class)
                .createWith(context -> facade.of(bean, context, lifecycle.plain(bean)));
        if (declared.getName() != null) {
            configurator.name(declared.getName());
        }
        if (declared.isAlternative()) {
            configurator.alternative(true);
            Priority priority = type.getAnnotation(Priority.class);
            if (priority != null) {
                configurator.priority(priority.value());
            }
        }
    }

    static void add(AfterBeanDiscovery event, Addon.Named bean) {
        event.addBean()
                .id((bean.readOnly() ? "muster.read-only." : "muster.named.") + bean.name())
                .types(bean.type(), Object.class)
                .qualifiers(Addon.Named.qualifier(bean.name(), bean.readOnly()), Any.Literal.INSTANCE)
                .scope(ApplicationScoped.class)
                .createWith(context -> bean.instance().get());
    }
}
