package io.muster.cdi.service;

import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.CurrentActivity;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Produces;

/** Produces the beans for workflows. Their proxies can be injected before the node has started. */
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
    static ActivityContext activityContext() {
        return CurrentActivity.INSTANCE;
    }
}
