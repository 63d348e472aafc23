package io.muster.cli;

import io.muster.Sensitive;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import java.math.BigDecimal;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A checkout workflow with a payment partner that a test can break. */
final class Shop {
    static final String CARD = "4111111111111111";

    final List<String> charges = new CopyOnWriteArrayList<>();
    volatile boolean partnerWorks = true;
    volatile boolean releaseWorks = true;
    private final Workflows workflows;

    public record Cart(
            String item, BigDecimal price, @Sensitive String card) {}

    public record Approval(String by, long limit) {}

    public interface Warehouse {
        String reserve(String item);

        void release(String reservation);
    }

    public interface Payments {
        String charge(Cart cart);
    }

    public record Delivery() implements WorkflowCode<String, String> {
        @Override
        public String run(String item, WorkflowContext wf) {
            return "shipped " + item;
        }
    }

    public record Checkout(Warehouse warehouse, Payments payments) implements WorkflowCode<Cart, String> {
        @Override
        public String run(Cart cart, WorkflowContext wf) {
            String reservation = warehouse.reserve(cart.item());
            wf.compensate(() -> warehouse.release(reservation));
            wf.publish("stage", "paying");
            payments.charge(cart);
            wf.publish("stage", "paid");
            while (cart.price().longValue() >= 100) {
                Request<Approval> request = wf.receiveRequest("approve", Approval.class);
                if (request.value().limit() >= cart.price().longValue()) {
                    request.answer("approved by " + request.value().by());
                    break;
                }
                request.refuse("the price exceeds your limit");
            }
            return wf.child(Delivery.class, cart.item()).join();
        }
    }

    Shop(Services services) {
        workflows = services.workflows();
        WorkflowRegistry registry = services.workflowRegistry();
        ActivityContext activity = registry.activityContext();
        ActivityOptions twice =
                ActivityOptions.DEFAULT.withRetries(1).withBackoff(Backoff.CONSTANT, Duration.ofMillis(200));
        Warehouse warehouse = registry.activities(
                Warehouse.class,
                new Warehouse() {
                    @Override
                    public String reserve(String item) {
                        return "shelf-7";
                    }

                    @Override
                    public void release(String reservation) {
                        if (!releaseWorks) {
                            throw new IllegalStateException("the warehouse is closed");
                        }
                    }
                },
                name -> twice);
        Payments payments = registry.activities(Payments.class, cart -> charge(activity), name -> twice);
        registry.register(Delivery.class, WorkflowOptions.named("delivery"), Delivery::new);
        registry.register(Checkout.class, WorkflowOptions.named("checkout"), () -> new Checkout(warehouse, payments));
    }

    private String charge(ActivityContext activity) {
        if (!partnerWorks) {
            throw new IllegalStateException(
                    "the partner did not take the charge", new ConnectException("Connection refused"));
        }
        charges.add(activity.workflowKey());
        return "receipt-" + charges.size();
    }

    void order(String key, int customer, String item) {
        workflows.start(
                Checkout.class,
                key,
                new Cart(item, new BigDecimal("24.90"), CARD),
                StartOptions.DEFAULT.withAttribute("customer", customer));
    }

    void await(String key, WorkflowState state) {
        TestCluster.until(
                key + " is " + state,
                () -> workflows.execution("checkout", key).describe().state() == state);
    }
}
