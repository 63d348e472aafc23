package io.muster.example;

import io.muster.cdi.Workflow;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;

/** Reserves, charges, sleeps, waits for an approval and ships. A failure or a cancellation undoes the first two. */
@Workflow(name = OrderFlow.NAME)
public class OrderFlow implements WorkflowCode<Order, String> {
    static final String NAME = "order";
    static final String APPROVAL = "approval";
    static final String FIRST_STATUS = "paying";

    private final Warehouse warehouse;
    private final Payments payments;

    @Inject
    OrderFlow(Warehouse warehouse, Payments payments) {
        this.warehouse = warehouse;
        this.payments = payments;
    }

    @Override
    public String run(Order order, WorkflowContext wf) throws SQLException {
        wf.status(FIRST_STATUS);
        // Each compensation comes before its step, because a step that fails may still have had its effect.
        wf.compensate(() -> warehouse.release(order.cents()));
        warehouse.reserve(order.cents());
        wf.compensate(() -> payments.refund(order.cents()));
        payments.charge(order.cents());

        wf.status("sleeping");
        wf.sleep(Duration.ofMillis(order.sleepMs()));

        wf.status("approval");
        boolean approved = wf.receive(APPROVAL, Boolean.class, Duration.ofMillis(order.approvalMs()))
                .orElseThrow(() -> new WorkflowFailure("the order was not approved in time"));
        if (!approved) {
            throw new WorkflowFailure("the order was rejected");
        }

        wf.status("shipping");
        warehouse.ship(order.cents());
        return "shipped";
    }
}
