package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.queue.QueueStatus;
import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Backoff;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowInfo;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Jobs of three tenants in one queue. The queue keeps its limits, and every accepted job ends once. */
final class QueueWorkload implements Workload {
    private static final int CONCURRENCY = 3;
    private static final int KEY_CONCURRENCY = 2;
    private static final int PERMITS = 5;
    private static final Duration PERIOD = Duration.ofSeconds(1);

    static final Map<String, String> CONFIGURATION = Map.of(
            "muster.queue.partner.concurrency", "" + CONCURRENCY,
            "muster.queue.partner.key-concurrency", "" + KEY_CONCURRENCY,
            "muster.queue.partner.rate", PERMITS + "/s");

    record Call(String id, String tenant, long millis, boolean flaky) {}

    /** An attempt. Its slot is valid until it is cancelled, or its node loses a shard that it led at the start. */
    private record Holder(Call call, Services services, Map<String, Long> terms) {}

    final class Partner {
        private final Services services;

        Partner(Services services) {
            this.services = services;
        }

        void call(Call call) throws InterruptedException, IOException {
            effects++;
            ActivityContext context = services.workflowRegistry().activityContext();
            Holder holder = new Holder(call, services, terms(services));
            if (accepted.containsKey(call.id())) {
                begin(holder, context);
            }
            try {
                services.node().host().sleep(Duration.ofMillis(call.millis()));
            } finally {
                holders.remove(holder);
            }
            if (call.flaky() && context.attempt() == 1) {
                throw new IOException("a planned failure");
            }
        }
    }

    private final Tally tally;

    /** For each job, whether its client cancels it. */
    private final Map<String, Boolean> accepted = new TreeMap<>();

    private final Map<String, Set<String>> stepKeys = new TreeMap<>();
    private final Set<String> cancelled = new TreeSet<>();
    private final Set<String> attempts = new TreeSet<>();
    private final List<Holder> holders = new ArrayList<>();
    private final List<Duration> starts = new ArrayList<>();
    private final List<Duration> skewedAt = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private MixedCluster cluster;
    private int effects;

    QueueWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of(
                "queue: all slots in use", "queue: rate reached", "queue: attempt repeated", "queue: job cancelled");
    }

    @Override
    public int effects() {
        return effects;
    }

    @Override
    public void observe(MixedCluster observed) {
        cluster = observed;
        if (cluster.running().stream()
                        .map(id -> cluster.sim().node(id).host().clock().millis())
                        .distinct()
                        .count()
                > 1) {
            skewedAt.add(cluster.sim().now());
        }
    }

    @Override
    public void install(Services services) {
        ActivityOptions options = ActivityOptions.DEFAULT
                .withRetries(1)
                .withBackoff(Backoff.CONSTANT, Duration.ofMillis(200))
                .withQueue("partner");
        services.jobs().register(new Partner(services), "call", JobOptions.DEFAULT.withAttempts(options));
    }

    private static Map<String, Long> terms(Services services) {
        Map<String, Long> terms = new TreeMap<>();
        services.node().groups().stream()
                .filter(group ->
                        group.startsWith("muster-shard-") && services.node().fencingToken(group) > 0)
                .forEach(group -> terms.put(group, services.node().fencingToken(group)));
        return terms;
    }

    private boolean valid(Holder holder) {
        String node = holder.services().node().id();
        return !cancelled.contains(holder.call().id())
                && cluster.sim().isRunning(node)
                && cluster.on(node).equals(holder.services())
                && terms(holder.services())
                        .entrySet()
                        .containsAll(holder.terms().entrySet());
    }

    private void begin(Holder holder, ActivityContext context) {
        holders.removeIf(other -> !valid(other));
        holders.add(holder);
        long ofTenant = holders.stream()
                .filter(other -> other.call().tenant().equals(holder.call().tenant()))
                .count();
        if (holders.size() > CONCURRENCY || ofTenant > KEY_CONCURRENCY) {
            violations.add("at " + cluster.sim().now() + ": "
                    + holders.stream().map(Holder::call).toList());
        } else if (holders.size() == CONCURRENCY) {
            tally.count("queue: all slots in use");
        }
        starts.add(cluster.sim().now());
        stepKeys.computeIfAbsent(holder.call().id(), id -> new TreeSet<>()).add(context.key());
        if (!attempts.add(context.key() + "#" + context.attempt())) {
            tally.count("queue: attempt repeated");
        }
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        List<Call> calls = new ArrayList<>();
        for (int i = random.nextInt(3) == 0 ? 4 : 1; i > 0; i--) {
            calls.add(new Call(
                    id + "." + i, "t" + random.nextInt(3), random.nextBoolean() ? 20 : 900, random.nextInt(6) == 0));
        }
        boolean cancels = calls.size() == 1 && random.nextInt(4) == 0;
        int priority = random.nextInt(2);
        calls.forEach(call -> accepted.put(call.id(), cancels));
        Function<Call, StartOptions> options =
                call -> StartOptions.DEFAULT.withQueueKey(call.tenant()).withPriority(priority);
        AtomicBoolean enqueued = new AtomicBoolean();
        return services -> {
            JobType<Call> job = services.jobs().of(Partner::call);
            Call first = calls.getFirst();
            if (calls.size() > 1) {
                job.enqueueAll(calls, Call::id, options);
            } else if (!cancels || !enqueued.get()) {
                // A cancelled job would free its key for a repetition of this call.
                job.enqueue(first.id(), first, options.apply(first));
                enqueued.set(true);
            }
            if (cancels) {
                cancelled.add(first.id());
                job.cancel(first.id());
            }
        };
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        assertLimitsHeld();
        accepted.clear();
        stepKeys.clear();
        starts.clear();
    }

    @Override
    public boolean idle(Services services) {
        QueueStatus queue = services.queues().status("partner");
        return queue.waiting() + queue.running() == 0
                && services.workflows().counts().stream()
                        .noneMatch(count -> count.type().equals("job:Partner.call")
                                && !count.state().closed());
    }

    /** A rate follows log time, which a clock that is set can move forward. */
    private void assertLimitsHeld() {
        assertEquals(List.of(), violations, "more holders of valid slots than the limits allow");
        for (int i = PERMITS; i < starts.size(); i++) {
            Duration from = starts.get(i - PERMITS);
            Duration to = starts.get(i);
            boolean skewed = skewedAt.stream()
                    .anyMatch(time -> time.compareTo(from.minus(PERIOD)) >= 0 && time.compareTo(to.plus(PERIOD)) <= 0);
            assertTrue(
                    skewed || to.minus(from).compareTo(PERIOD) >= 0,
                    PERMITS + 1 + " starts from " + from + " to " + to);
            if (to.minus(from).compareTo(PERIOD.plusMillis(200)) < 0) {
                tally.count("queue: rate reached");
            }
        }
    }

    @Override
    public void verify(Services services) {
        assertLimitsHeld();
        accepted.forEach((id, cancels) -> {
            WorkflowInfo info = services.jobs().of(Partner::call).handle(id).describe();
            int runs = stepKeys.getOrDefault(id, Set.of()).size();
            if (cancels && info.state() == WorkflowState.CANCELLED) {
                assertTrue(runs <= 1, "the runs of " + info);
                tally.count("queue: job cancelled");
            } else {
                assertEquals(List.of(WorkflowState.COMPLETED, 1), List.of(info.state(), runs), info::toString);
            }
        });
    }

    @Override
    public void verifyGone(Services services) {
        accepted.keySet()
                .forEach(id -> assertEquals(
                        Optional.empty(),
                        services.jobs().of(Partner::call).handle(id).find()));
    }
}
