package io.muster.runtimes.orders;

import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import jakarta.inject.Inject;
import java.io.IOException;

/** Charges an order. Its step has no retry, so the workflow fails if it begins before the order is committed. */
@Workflow
public class Checkout implements WorkflowCode<String, String> {
    @Inject
    Payments payments;

    @Override
    public String run(String order, WorkflowContext context) throws IOException {
        return payments.charge(order);
    }
}
