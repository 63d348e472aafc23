package io.muster.cdi.service;

import io.muster.service.outbox.Outbox;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;

/** Produces the outbox. Its proxy can be injected before the node has started. */
@Dependent
public class OutboxProducers {
    /** Called by the container. */
    public OutboxProducers() {}

    @Produces
    @ApplicationScoped
    static Outbox outbox(ServiceRuntime runtime) {
        return runtime.services().outbox();
    }
}
