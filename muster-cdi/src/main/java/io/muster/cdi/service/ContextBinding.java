package io.muster.cdi.service;

import io.muster.service.Services;
import io.muster.spi.ContextCarrier;

/** Gives the services the beans that are {@link ContextCarrier}s, which restore their values in a request context. */
final class ContextBinding implements ServiceBinding {
    @Override
    public void prepare(Services services, BeanAccess beans) {
        services.useContextScope(beans::inRequest);
        beans.get(ApplicationBeans.class).carriers.forEach(services::addContextCarrier);
    }
}
