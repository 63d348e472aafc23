package io.muster.example;

import io.muster.cdi.Workflow;
import io.muster.service.workflow.Request;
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
    static final String CHARGED = "charged";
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
        wf.compensateNext(() -> warehouse.release(order.cents()));
        warehouse.reserve(order.cents());
        wf.compensateNext(() -> {
            payments.refund(order.cents());
            wf.publish(CHARGED, 0L);
        });
        payments.charge(order.cents());
        wf.publish(CHARGED, order.cents());

        wf.status("sleeping");
        wf.sleep(Duration.ofMillis(order.sleepMs()));

        wf.status("approval");
        // This is the same step as a receive, and takes a plain signal too, so it needs no new version.
        Request<Boolean> approval = wf.receiveRequest(APPROVAL, Boolean.class, Duration.ofMillis(order.approvalMs()))
                .orElseThrow(() -> new WorkflowFailure("the order was not approved in time"));
        if (!approval.value()) {
            approval.refuse("the order is rejected, and its charge will be refunded");
            throw new WorkflowFailure("the order was rejected");
        }
        // Every replay draws the same code, and no caller can compute it.
        approval.answer(
                new Confirmation(order.cents(), Integer.toString(wf.random().nextInt(100_000, 1_000_000))));

        wf.status("shipping");
        warehouse.ship(order.cents());
        return "shipped";
    }
}
