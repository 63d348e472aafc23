package io.muster.runtimes;

import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import jakarta.inject.Inject;
import java.time.Duration;

/** A workflow that is replayed after its sleep, and must not repeat its first activity then. */
@Workflow
public class Restock implements WorkflowCode<String, Integer> {
    @Inject
    Supplier supplier;

    @Override
    public Integer run(String sku, WorkflowContext context) {
        supplier.deliver(sku);
        context.sleep(Duration.ofSeconds(2));
        return supplier.deliver(sku);
    }
}
