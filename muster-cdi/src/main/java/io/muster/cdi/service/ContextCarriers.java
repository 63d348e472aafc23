package io.muster.cdi.service;

import io.muster.spi.ContextCarrier;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;

/** Injects the application's context carriers, so that a container that removes unused beans keeps them. */
@Dependent
public class ContextCarriers {
    final Instance<ContextCarrier> all;

    @Inject
    ContextCarriers(@Any Instance<ContextCarrier> all) {
        this.all = all;
    }
}
