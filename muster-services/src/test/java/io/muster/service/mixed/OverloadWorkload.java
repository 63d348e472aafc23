package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.service.Services;
import io.muster.service.SlowLedger;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import io.muster.spi.CommandHandler;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/** Jobs that write to an overloaded group. No refusal fails a job, and no write of an attempt is applied twice. */
final class OverloadWorkload implements Workload {
    private static final int OVERLOADED_STEPS = 100;

    final class Booker {
        private final Services services;

        Booker(Services services) {
            this.services = services;
        }

        void book(String id) {
            String text = id + "/" + ++attempts;
            long began = services.node().host().nanoTime();
            try {
                SlowLedger.book(services, text);
                applied.put(text, 1);
                if (services.node().host().nanoTime() - began
                        > SlowLedger.OPTIONS.timeout().toNanos()) {
                    tally.count("overload: a write has waited");
                }
            } catch (MusterException e) {
                if (e.outcome() == Outcome.DEFINITE) {
                    applied.put(text, 0);
                }
                // A fault may fail the write, which the job survives. A refusal comes only when the attempt is over.
                if (e instanceof OverloadedException) {
                    throw e;
                }
            }
        }
    }

    private final Tally tally;
    private final Map<String, SlowLedger> ledgers = new TreeMap<>();
    private final Set<String> keys = new TreeSet<>();

    /** How often each write with a known outcome must be applied. */
    private final Map<String, Integer> applied = new TreeMap<>();

    private int attempts;
    private int steps;

    OverloadWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("overload: a write has waited");
    }

    @Override
    public int effects() {
        return attempts;
    }

    @Override
    public void declare(String node, Map<String, CommandHandler> groups) {
        ledgers.put(node, new SlowLedger());
        groups.put(SlowLedger.GROUP, ledgers.get(node));
    }

    @Override
    public void install(Services services) {
        ActivityOptions options = ActivityOptions.DEFAULT.withTimeout(Duration.ofMinutes(1));
        services.jobs().register(new Booker(services), "book", JobOptions.DEFAULT.withAttempts(options));
    }

    @Override
    public void prepare(MixedCluster cluster) {
        cluster.sim().world().blockingWrites().allow();
    }

    @Override
    public void observe(MixedCluster cluster) {
        List<String> running = cluster.running();
        if (++steps < OVERLOADED_STEPS && !running.isEmpty()) {
            SlowLedger.load(cluster.on(running.get(steps % running.size())), 12);
        }
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        keys.add(id);
        return services -> services.jobs().of(Booker::book).enqueue(id, id, StartOptions.DEFAULT);
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        keys.clear();
        applied.clear();
    }

    private static WorkflowState stateOf(Services services, String key) {
        return services.jobs().of(Booker::book).handle(key).describe().state();
    }

    @Override
    public boolean idle(Services services) {
        return keys.stream().allMatch(key -> stateOf(services, key).closed());
    }

    @Override
    public void verify(Services services) {
        keys.forEach(key -> assertEquals(WorkflowState.COMPLETED, stateOf(services, key), key));
        SlowLedger ledger = ledgers.get(services.node().id());
        List<String> entries = services.node()
                .group(SlowLedger.GROUP)
                .read(Consistency.LINEARIZABLE, Duration.ofSeconds(30), () -> List.copyOf(ledger.entries));
        assertTrue(Set.copyOf(entries).size() == entries.size(), () -> "a write was applied twice: " + entries);
        applied.forEach((text, times) -> assertEquals(times, Collections.frequency(entries, text), text));
    }

    @Override
    public void verifyGone(Services services) {
        keys.forEach(key -> assertEquals(
                Optional.empty(), services.jobs().of(Booker::book).handle(key).find()));
        // A group removes expired sessions when it applies a command.
        SlowLedger.book(services, "end");
    }
}
