package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Orders that a {@link PaymentPartner} charges while an {@link Operator} interferes. An order is an execution of its
 * own, or a child in a basket. The oracle counts at the partner: a completed order has exactly one charge that was not
 * refunded, and no order has more.
 */
final class PurchaseWorkload implements Workload {
    private static final String PURCHASE = "purchase";
    private static final String BASKET = "basket";
    private static final int ACTIONS = 3;
    private static final Duration LATENCY = Duration.ofMillis(30);
    private static final Set<WorkflowState> SETTLED = Set.of(WorkflowState.COMPLETED, WorkflowState.CANCELLED);

    interface Shop {
        void reserve(String order);

        void release(String order);

        String charge(String order) throws IOException, InterruptedException;

        void refund(String order, String receipt) throws IOException, InterruptedException;

        void ship(String order) throws IOException;
    }

    /** With a reservation, a retry goes back to before the charge, whose key must survive that. */
    record Order(String id, boolean reserves) {}

    record Purchase(Shop shop) implements WorkflowCode<Order, String> {
        @Override
        public String run(Order order, WorkflowContext wf) throws IOException, InterruptedException {
            if (order.reserves()) {
                shop.reserve(order.id());
                wf.compensate(() -> shop.release(order.id()));
            }
            String receipt = shop.charge(order.id());
            wf.compensate(() -> shop.refund(order.id(), receipt));
            wf.sleep(Duration.ofMillis(200));
            shop.ship(order.id());
            return receipt;
        }
    }

    record Basket() implements WorkflowCode<List<Order>, String> {
        @Override
        public String run(List<Order> orders, WorkflowContext wf) {
            List<Task<String>> children = orders.stream()
                    .map(order -> wf.child(Purchase.class, order))
                    .toList();
            return String.join(" ", children.stream().map(Task::join).toList());
        }
    }

    private record Turn(Duration after, Operator.Action action, String type) {}

    private final Keys keys;
    private final Tally tally;
    private final PaymentPartner partner;
    private final Operator operator;
    /** The orders of each execution that a client has started, by its key. */
    private final Map<String, List<Order>> placed = new TreeMap<>();

    private boolean recovered;

    PurchaseWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
        this.partner = new PaymentPartner(tally);
        this.operator = new Operator(tally);
    }

    @Override
    public List<String> outcomes() {
        List<String> ends =
                List.of("purchase: COMPLETED", "purchase: CANCELLED", "basket: COMPLETED", "basket: CANCELLED");
        return Stream.of(ends, PaymentPartner.OUTCOMES, Operator.OUTCOMES)
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void install(Services services) {
        WorkflowRegistry registry = services.workflowRegistry();
        ActivityOptions options =
                ActivityOptions.DEFAULT.withRetries(1).withBackoff(Backoff.CONSTANT, Duration.ofMillis(150));
        Shop shop = registry.activities(
                Shop.class, new Calls(services.node().host(), registry.activityContext()), method -> options);
        registry.register(Purchase.class, WorkflowOptions.named(PURCHASE), () -> new Purchase(shop));
        registry.register(Basket.class, WorkflowOptions.named(BASKET), Basket::new);
    }

    /** A fault can strike while the partner's answer is on its way. */
    private final class Calls implements Shop {
        private final Host host;
        private final ActivityContext context;

        Calls(Host host, ActivityContext context) {
            this.host = host;
            this.context = context;
        }

        @Override
        public void reserve(String order) {}

        @Override
        public void release(String order) {}

        @Override
        public String charge(String order) throws IOException, InterruptedException {
            String key = keys == Keys.SENT ? context.key() : context.key() + "#" + context.attempt();
            String receipt = partner.charge(order, key);
            host.sleep(LATENCY);
            return receipt;
        }

        @Override
        public void refund(String order, String receipt) throws IOException, InterruptedException {
            partner.refund(order, receipt);
            host.sleep(LATENCY);
        }

        @Override
        public void ship(String order) throws IOException {
            partner.ship(order);
        }
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        List<Order> orders = (random.nextInt(3) == 0 ? Stream.of("a", "b") : Stream.of(""))
                .map(item -> new Order(id + item, random.nextBoolean()))
                .toList();
        orders.forEach(order -> partner.expect(order.id(), random));
        placed.put(id, orders);
        List<Turn> turns = Stream.generate(() -> new Turn(
                        Duration.ofMillis(random.nextInt(700)),
                        Operator.Action.draw(random),
                        random.nextBoolean() ? PURCHASE : BASKET))
                .limit(ACTIONS)
                .toList();
        return services -> {
            Workflows workflows = services.workflows();
            WorkflowExecution run = orders.size() == 1
                    ? workflows.start(Purchase.class, id, orders.getFirst())
                    : workflows.start(Basket.class, id, orders);
            for (Turn turn : turns) {
                services.node().host().sleep(turn.after());
                operator.act(turn.action(), workflows, run, turn.type());
            }
        };
    }

    private WorkflowExecution execution(Services services, String id) {
        return services.workflows().execution(placed.get(id).size() == 1 ? PURCHASE : BASKET, id);
    }

    /** A recovery repeats steps that the partner has since seen undone, so earlier orders promise nothing. */
    @Override
    public void recovered(Recovery recovery, Instant time) {
        placed.clear();
        recovered = true;
    }

    /** The operator retries until each order has completed, or was cancelled. */
    @Override
    public boolean idle(Services services) {
        if (placed.keySet().stream()
                .allMatch(id ->
                        SETTLED.contains(execution(services, id).describe().state()))) {
            if (recovered) {
                // An earlier basket has lost its operator, and may wait for a parked child for ever.
                var _ = Operator.applyToAll(services.workflows(), WorkflowSearch.Action.TERMINATE, BASKET);
            }
            return true;
        }
        for (String type : List.of(PURCHASE, BASKET)) {
            var _ = Operator.applyToAll(services.workflows(), WorkflowSearch.Action.RETRY, type);
        }
        return false;
    }

    @Override
    public void verify(Services services) {
        placed.forEach((id, orders) -> {
            WorkflowExecution run = execution(services, id);
            WorkflowState state = run.describe().state();
            for (Order order : orders) {
                List<String> charges = partner.standingCharges(order.id());
                assertTrue(
                        charges.size() == 1 || (charges.isEmpty() && state != WorkflowState.COMPLETED),
                        () -> "the charges of " + order + " in " + run.describe() + " are " + charges);
            }
            tally.count(run.type() + ": " + state);
        });
    }

    /** Executions from before a recovery, and the children of cancelled baskets, may still be parked or waiting. */
    @Override
    public void retire(Services services) {
        for (String type : List.of(BASKET, PURCHASE)) {
            var _ = Operator.applyToAll(services.workflows(), WorkflowSearch.Action.TERMINATE, type);
        }
    }

    @Override
    public void verifyGone(Services services) {
        for (String type : List.of(PURCHASE, BASKET)) {
            assertEquals(
                    List.of(),
                    services.workflows()
                            .search(WorkflowSearch.ALL.withType(type))
                            .executions(),
                    "executions after their retention");
        }
    }
}
