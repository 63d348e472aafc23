package io.muster.cdi.service;

import io.muster.service.Services;
import io.muster.spi.ContextCarrier;

/**
 * Registers the {@link ContextCarrier} beans with the services. The carriers restore their values inside a request
 * context.
 */
final class ContextBinding implements ServiceBinding {
    @Override
    public void prepare(Services services, BeanAccess beans) {
        services.useContextScope(beans::inRequest);
        beans.get(ApplicationBeans.class).carriers.forEach(services::addContextCarrier);
    }
}
