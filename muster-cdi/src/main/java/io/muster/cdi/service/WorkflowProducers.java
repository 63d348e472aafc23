package io.muster.cdi.service;

import io.muster.service.job.Jobs;
import io.muster.service.job.StoredSchedules;
import io.muster.service.queue.Queues;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.CurrentActivity;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;

/** Produces the beans for workflows and jobs. Their proxies can be injected before the node has started. */
@Dependent
public class WorkflowProducers {
    /** Called by the container. */
    public WorkflowProducers() {}

    @Produces
    @ApplicationScoped
    static Workflows workflows(ServiceRuntime runtime) {
        return runtime.services().workflows();
    }

    @Produces
    @ApplicationScoped
    static Jobs jobs(ServiceRuntime runtime) {
        return runtime.services().jobs();
    }

    @Produces
    @ApplicationScoped
    static Queues queues(ServiceRuntime runtime) {
        return runtime.services().queues();
    }

    @Produces
    @ApplicationScoped
    static StoredSchedules storedSchedules(ServiceRuntime runtime) {
        return runtime.services().storedSchedules();
    }

    @Produces
    static ActivityContext activityContext() {
        return CurrentActivity.INSTANCE;
    }
}
