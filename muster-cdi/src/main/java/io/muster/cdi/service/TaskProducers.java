package io.muster.cdi.service;

import io.muster.Host;
import io.muster.service.lock.Locks;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.ClusterSingletons;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;

/**
 * Produces the beans for locks, singletons and schedules. Their proxies can be injected before the node has started.
 */
@Dependent
public class TaskProducers {
    /** Called by the container. */
    public TaskProducers() {}

    @Produces
    @ApplicationScoped
    static Locks locks(ServiceRuntime runtime) {
        return runtime.services().locks();
    }

    @Produces
    @ApplicationScoped
    static ClusterSingletons singletons(ServiceRuntime runtime) {
        return runtime.services().singletons();
    }

    @Produces
    @ApplicationScoped
    static ClusterSchedules schedules(ServiceRuntime runtime) {
        return runtime.services().schedules();
    }

    @Produces
    @ApplicationScoped
    static Host host(ServiceRuntime runtime) {
        return runtime.services().node().host();
    }
}
