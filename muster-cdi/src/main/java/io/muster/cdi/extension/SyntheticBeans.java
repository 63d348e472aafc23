package io.muster.cdi.extension;

import io.muster.cdi.extension.model.Addon;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;

/** Registers the named beans of the services as synthetic beans. */
final class SyntheticBeans {
    private SyntheticBeans() {}

    static void add(AfterBeanDiscovery event, Addon.Named bean) {
        event.addBean()
                .id((bean.readOnly() ? "muster.read-only." : "muster.named.") + bean.name())
                .types(bean.type(), Object.class)
                .qualifiers(Addon.Named.qualifier(bean.name(), bean.readOnly()), Any.Literal.INSTANCE)
                .scope(ApplicationScoped.class)
                .createWith(_ -> bean.instance().get());
    }
}
