package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Orders that run in rounds. Each round has an activity that is retried, a child with a timer, and a signal; the next
 * round begins with {@code continueAsNew}. The last round completes, fails, or waits to be cancelled.
 */
final class WorkflowWorkload implements Workload {
    private static final int RETRIES = 2;

    record Plan(int round, int rounds, int failures, WorkflowState ending, String trail) {
        boolean endsAs(WorkflowState state) {
            return round == rounds && ending == state;
        }
    }

    record Part(String name, boolean endless) {}

    interface Steps {
        /** Fails in the first attempts, and returns the number of the attempt that succeeds. */
        int work(String name, int failures) throws IOException, InterruptedException;
    }

    record Order(Steps steps) implements WorkflowCode<Plan, String> {
        @Override
        public String run(Plan plan, WorkflowContext wf) throws Exception {
            String name = wf.key() + "/" + plan.round();
            wf.compensate(() -> steps.work(name + "/undo", 0));
            int attempt = steps.work(name, plan.failures());
            Task<String> child = wf.child(Child.class, new Part(name + "/child", plan.endsAs(WorkflowState.CANCELLED)));
            String trail = plan.trail() + attempt + "," + wf.receive("go", String.class) + "," + child.join() + ";";
            if (plan.round() < plan.rounds()) {
                return wf.continueAsNew(
                        new Plan(plan.round() + 1, plan.rounds(), plan.failures(), plan.ending(), trail));
            }
            if (plan.endsAs(WorkflowState.FAILED)) {
                steps.work(name + "/doomed", RETRIES + 1);
            }
            return trail;
        }
    }

    record Child(Steps steps, Map<String, Set<Long>> draws) implements WorkflowCode<Part, String> {
        @Override
        public String run(Part part, WorkflowContext wf) throws Exception {
            draws.computeIfAbsent(wf.runId(), id -> new TreeSet<>())
                    .add(wf.random().nextLong());
            steps.work(part.name(), 0);
            wf.sleep(part.endless() ? Duration.ofDays(365) : Duration.ofMillis(1200));
            return part.name();
        }
    }

    private final Keys keys;
    private final Tally tally;
    private final Map<String, Plan> orders = new TreeMap<>();
    private final Map<String, Set<String>> runIds = new TreeMap<>();
    private final Map<String, Set<Long>> draws = new TreeMap<>();
    // By the name of each step that has begun.
    private final Map<String, Set<String>> activityKeys = new TreeMap<>();
    private final Map<String, Set<Integer>> attempts = new TreeMap<>();

    // The orders and the time before the recovery.
    private final Set<String> earlier = new TreeSet<>();
    private Instant recoveredAt = Instant.MIN;

    WorkflowWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of(
                "workflow: COMPLETED",
                "workflow: FAILED",
                "workflow: CANCELLED",
                "workflow: child COMPLETED",
                "workflow: child CANCELLED",
                "workflow: continued as new",
                "workflow: activity retried",
                "workflow: attempt repeated");
    }

    @Override
    public void install(Services services) {
        WorkflowRegistry registry = services.workflowRegistry();
        ActivityOptions options =
                ActivityOptions.DEFAULT.withRetries(RETRIES).withBackoff(Backoff.CONSTANT, Duration.ofMillis(200));
        Steps steps =
                registry.activities(Steps.class, (name, failures) -> work(services, name, failures), m -> options);
        registry.register(Order.class, WorkflowOptions.named("order"), () -> new Order(steps));
        registry.register(Child.class, WorkflowOptions.named("child"), () -> new Child(steps, draws));
    }

    private int work(Services services, String name, int failures) throws IOException, InterruptedException {
        ActivityContext context = services.workflowRegistry().activityContext();
        activityKeys.computeIfAbsent(name, _ -> new TreeSet<>()).add(context.key());
        if (!attempts.computeIfAbsent(name, _ -> new TreeSet<>()).add(context.attempt())) {
            tally.count("workflow: attempt repeated");
        }
        services.node().host().sleep(Duration.ofMillis(50));
        if (context.attempt() <= failures) {
            throw new IOException("a planned failure");
        }
        return context.attempt();
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        WorkflowState ending = List.of(
                        WorkflowState.COMPLETED, WorkflowState.COMPLETED, WorkflowState.FAILED, WorkflowState.CANCELLED)
                .get(random.nextInt(4));
        Plan plan = new Plan(1, random.nextInt(1, 3), random.nextInt(RETRIES + 1), ending, "");
        Duration pause = Duration.ofMillis(random.nextLong(1500));
        orders.put(id, plan);
        return services -> {
            WorkflowHandle<String> order = services.workflows().start(Order.class, id, plan);
            runIds.computeIfAbsent(id, _ -> new TreeSet<>()).add(order.runId());
            try {
                for (int round = 1; round <= plan.rounds(); round++) {
                    // The first signal is sent twice, so that a missing key shows in the second round.
                    for (int copies = round == 1 ? 2 : 1; copies > 0; copies--) {
                        order.signal("go", "s" + round, keys.of("s" + round));
                    }
                    services.node().host().sleep(pause);
                }
                if (ending == WorkflowState.CANCELLED) {
                    order.cancel();
                }
            } catch (ServiceException e) {
                // An earlier attempt of this request may have brought the order to its end.
                if (e.reason() != ServiceException.Reason.CLOSED) {
                    throw e;
                }
            }
        };
    }

    private static List<WorkflowInfo> executions(Services services) {
        return services.workflows().list(WorkflowQuery.ALL.withLimit(1000)).executions();
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        earlier.addAll(orders.keySet());
        orders.clear();
        recoveredAt = time;
    }

    /** The earlier orders have lost their clients, and a child may have lost its parent. */
    private void cancelEarlier(Services services) {
        for (WorkflowInfo info : executions(services)) {
            if (info.type().equals("order") && earlier.contains(info.key())) {
                cancel(services.workflows().handle(Order.class, info.key()), info);
            } else if (info.type().equals("child") && info.started().isBefore(recoveredAt)) {
                cancel(services.workflows().handle(Child.class, info.key()), info);
            }
        }
    }

    /** Cancels an execution once, as an operator would. */
    static void cancel(WorkflowHandle<?> handle, WorkflowInfo info) {
        try {
            if (!info.state().closed() && !info.cancelRequested()) {
                handle.cancel();
            }
        } catch (ServiceException e) {
            if (e.reason() != ServiceException.Reason.CLOSED) {
                throw e;
            }
        }
    }

    @Override
    public boolean idle(Services services) {
        cancelEarlier(services);
        return executions(services).stream()
                .allMatch(info -> info.state().closed() || info.state() == WorkflowState.PARKED);
    }

    @Override
    public void verify(Services services) {
        orders.forEach((id, plan) -> verify(services.workflows().handle(Order.class, id), plan));
        activityKeys.keySet().removeIf(step -> earlier.contains(step.substring(0, step.indexOf('/'))));
        activityKeys.forEach((step, found) -> assertEquals(1, found.size(), "the keys of step " + step + ": " + found));
        assertEquals(
                activityKeys.size(), activityKeys.values().stream().distinct().count(), "steps share a key");
        draws.forEach((run, values) -> assertEquals(1, values.size(), "the random values of the replays of " + run));
        for (WorkflowInfo info : executions(services)) {
            if (info.type().equals("child")) {
                assertTrue(
                        info.state() == WorkflowState.COMPLETED || info.state() == WorkflowState.CANCELLED,
                        info::toString);
                tally.count("workflow: child " + info.state());
            }
        }
    }

    private void verify(WorkflowHandle<String> order, Plan plan) {
        String id = order.key();
        WorkflowInfo info = order.describe();
        assertEquals(plan.ending(), info.state(), info::toString);
        assertEquals(Set.of(info.runId()), runIds.get(id), "the runs of order " + id);
        tally.count("workflow: " + info.state());
        List<String> undone = attempts.keySet().stream()
                .filter(step -> step.startsWith(id + "/") && step.endsWith("/undo"))
                .toList();
        if (plan.ending() == WorkflowState.CANCELLED) {
            // The cancellation can reach any round, and even precede the first.
            assertTrue(undone.size() == 1 || (undone.isEmpty() && !attempts.containsKey(id + "/1")), id + " " + undone);
            return;
        }
        String last = id + "/" + plan.rounds();
        StringBuilder trail = new StringBuilder();
        for (int round = 1; round <= plan.rounds(); round++) {
            assertAttempts(id + "/" + round, plan.failures() + 1);
            assertAttempts(id + "/" + round + "/child", 1);
            trail.append(plan.failures() + 1).append(",s" + round + "," + id + "/" + round + "/child;");
        }
        if (plan.ending() == WorkflowState.FAILED) {
            assertAttempts(last + "/doomed", RETRIES + 1);
            assertEquals(List.of(last + "/undo"), undone, "the compensations of order " + id);
        } else {
            assertEquals(Optional.of(trail.toString()), order.poll(), "the result of order " + id);
            assertEquals(List.of(), undone, "the compensations of order " + id);
        }
        if (plan.rounds() > 1) {
            tally.count("workflow: continued as new");
        }
        if (plan.failures() > 0) {
            tally.count("workflow: activity retried");
        }
    }

    private void assertAttempts(String step, int count) {
        assertEquals(
                List.of(1, 2, 3).subList(0, count),
                List.copyOf(attempts.getOrDefault(step, Set.of())),
                "the attempts at step " + step);
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), executions(services), "executions after their retention");
    }
}
