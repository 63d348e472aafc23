package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.Services;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.TaskCancelledException;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.WorkflowState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Batches in everyday code. Each gives up a supplier that never answers, catches the exception of an activity, and then
 * drains its signals and returns. Some have a bug instead, and are cancelled while they are parked.
 */
final class BatchWorkload implements Workload {
    private static final int ITEMS = 4;

    interface Supplier {
        void quote() throws IOException;

        void check() throws IOException;

        void release();
    }

    record Batch(Supplier supplier) implements WorkflowCode<Boolean, List<Integer>> {
        @Override
        public List<Integer> run(Boolean buggy, WorkflowContext wf) {
            wf.compensate(supplier::release);
            Task<Void> quote = wf.start(supplier::quote);
            wf.any(quote, wf.timer(Duration.ofMillis(150)));
            quote.cancel();
            try {
                quote.join();
            } catch (TaskCancelledException expected) {
                wf.status("no quote");
            }
            try {
                supplier.check();
            } catch (IOException expected) {
                wf.status("unchecked");
            }
            if (buggy) {
                throw new IllegalStateException("a planned bug");
            }
            List<Integer> items = new ArrayList<>();
            Optional<Integer> next = Optional.of(wf.receive("item", Integer.class));
            for (; next.isPresent(); next = wf.receive("item", Integer.class, Duration.ZERO)) {
                items.add(next.get());
            }
            return items;
        }
    }

    private final Keys keys;
    private final Tally tally;
    private final Map<String, Boolean> batches = new TreeMap<>();
    private final Map<String, Set<Integer>> accepted = new TreeMap<>();
    private final Map<String, Set<String>> releases = new TreeMap<>();
    private final Set<String> earlier = new TreeSet<>();

    BatchWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("batch: drained", "batch: refused a late item", "batch: cancelled while parked");
    }

    @Override
    public void install(Services services) {
        WorkflowRegistry registry = services.workflowRegistry();
        Supplier down = new Supplier() {
            @Override
            public void quote() throws IOException {
                throw new IOException("a planned failure");
            }

            @Override
            public void check() throws IOException {
                quote();
            }

            @Override
            public void release() {
                var context = registry.activityContext();
                releases.computeIfAbsent(context.workflowKey(), _ -> new TreeSet<>())
                        .add(context.key());
            }
        };
        ActivityOptions endless =
                ActivityOptions.DEFAULT.withRetries(1_000_000).withBackoff(Backoff.CONSTANT, Duration.ofMillis(100));
        Supplier supplier = registry.activities(
                Supplier.class, down, method -> method.equals("quote") ? endless : ActivityOptions.DEFAULT);
        registry.register(Batch.class, WorkflowOptions.named("batch"), () -> new Batch(supplier));
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        boolean buggy = random.nextInt(4) == 0;
        Duration pause = Duration.ofMillis(random.nextLong(5));
        batches.put(id, buggy);
        accepted.put(id, new TreeSet<>());
        return services -> {
            WorkflowHandle<List<Integer>> batch = services.workflows().start(Batch.class, id, buggy);
            try {
                if (buggy) {
                    while (!batch.describe().state().closed()
                            && batch.describe().state() != WorkflowState.PARKED) {
                        services.node().host().sleep(Duration.ofMillis(500));
                    }
                    batch.cancel();
                    return;
                }
                batch.signal("item", "not a number", keys.of("wrong"));
                services.node().host().sleep(Duration.ofMillis(400));
                for (int item = 0; item < ITEMS; item++) {
                    batch.signal("item", item, keys.of("item" + item));
                    accepted.get(id).add(item);
                    services.node().host().sleep(pause);
                }
            } catch (ServiceException e) {
                if (e.reason() != ServiceException.Reason.CLOSED) {
                    throw e;
                }
            }
        };
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        earlier.addAll(batches.keySet());
        batches.clear();
    }

    @Override
    public boolean idle(Services services) {
        // The earlier batches have lost their clients.
        earlier.removeIf(id -> {
            WorkflowHandle<List<Integer>> batch = services.workflows().handle(Batch.class, id);
            Optional<WorkflowInfo> open =
                    batch.find().filter(info -> !info.state().closed());
            open.ifPresent(info -> WorkflowWorkload.cancel(batch, info));
            return open.isEmpty();
        });
        return earlier.isEmpty()
                && batches.keySet().stream()
                        .allMatch(id -> services.workflows()
                                .handle(Batch.class, id)
                                .describe()
                                .state()
                                .closed());
    }

    @Override
    public void verify(Services services) {
        batches.forEach((id, buggy) -> {
            WorkflowHandle<List<Integer>> batch = services.workflows().handle(Batch.class, id);
            WorkflowInfo info = batch.describe();
            assertEquals(buggy ? WorkflowState.CANCELLED : WorkflowState.COMPLETED, info.state(), info::toString);
            assertEquals(buggy ? 1 : 0, releases.getOrDefault(id, Set.of()).size(), "the compensations of " + id);
            assertEquals("unchecked", info.status(), info::toString);
            if (buggy) {
                tally.count("batch: cancelled while parked");
                return;
            }
            List<Integer> items = batch.poll().orElseThrow();
            assertEquals(List.of(0, 1, 2, 3).subList(0, Math.min(ITEMS, items.size())), items, "the items of " + id);
            assertTrue(items.containsAll(accepted.get(id)), id + " accepted " + accepted.get(id) + ", got " + items);
            assertEquals(
                    1,
                    batch.history().stream()
                            .filter(step -> step.kind() == HistoryEntry.Kind.SIGNAL
                                    && step.outcome() == HistoryEntry.Outcome.FAILED)
                            .count(),
                    "the signals that " + id + " set aside");
            tally.count(items.size() == ITEMS ? "batch: drained" : "batch: refused a late item");
        });
    }

    @Override
    public void verifyGone(Services services) {
        batches.keySet()
                .forEach(id -> assertEquals(
                        Optional.empty(),
                        services.workflows().handle(Batch.class, id).find()));
    }
}
