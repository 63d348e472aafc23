package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.internal.NodeInternals;
import io.muster.service.Services;
import io.muster.service.job.JobOptions;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Heaps of which the application holds a random share that changes every few seconds, up to all of it. Messages and
 * jobs with a retention of their own must stay, and every accepted job must complete.
 */
final class SwingingHeapWorkload implements Workload {
    private static final int HEAP = 16 << 20;
    private static final String PADDING = "p".repeat(20_000);
    private static final Duration RETENTION = Duration.ofHours(20);
    private static final Duration SWING = Duration.ofSeconds(4);

    static final class Clerk {
        void file(String text) {}
    }

    private final Tally tally;
    private final List<String> jobs = new ArrayList<>();
    private final List<AutoCloseable> consumers = new ArrayList<>();
    private boolean swings = true;

    SwingingHeapWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public Map<String, String> configuration(String member) {
        return Map.of("muster.limits.heap", Integer.toString(HEAP));
    }

    @Override
    public List<String> outcomes() {
        return List.of("swinging heap: full", "swinging heap: eviction");
    }

    @Override
    public void install(Services services) {
        services.jobs().register(new Clerk(), "file", JobOptions.DEFAULT.withRetention(RETENTION));
        if (!services.node().config().client()) {
            List.of("kept", "spare")
                    .forEach(name -> consumers.add(topic(services, name).consume("reader", message -> {})));
        }
    }

    private static DurableTopic<String> topic(Services services, String name) {
        return services.topics().durable("swinging-" + name, String.class);
    }

    @Override
    public void prepare(MixedCluster cluster) {
        Services services = cluster.on(cluster.running().getFirst());
        topic(services, "kept").retain(new Retention(RETENTION, 32 << 20, Retention.Policy.REFUSE));
        IntStream.range(0, 40)
                .forEach(i -> List.of("kept", "spare")
                        .forEach(name -> topic(services, name).publish(PADDING)));
        for (String member : cluster.members()) {
            cluster.sim().holdHeap(member, () -> {
                long period = cluster.sim().now().dividedBy(SWING);
                long own = new SplittableRandom(period + member.hashCode()).nextInt(HEAP / 10);
                return swings ? new SplittableRandom(period).nextInt(HEAP / 10 * 6) + own : 0;
            });
        }
    }

    @Override
    public void observe(MixedCluster cluster) {
        if (cluster.running().stream()
                .anyMatch(node ->
                        NodeInternals.of(cluster.sim().node(node)).heap().isFull())) {
            tally.count("swinging heap: full");
        }
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        jobs.add(id);
        return services -> services.jobs().of(Clerk::file).enqueue(id, PADDING, StartOptions.DEFAULT);
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        jobs.clear();
    }

    private static Optional<WorkflowState> state(Services services, String id) {
        return services.jobs().of(Clerk::file).handle(id).find().map(info -> info.state());
    }

    @Override
    public boolean idle(Services services) {
        swings = false;
        return jobs.stream().allMatch(id -> state(services, id).orElseThrow().closed());
    }

    @Override
    public void verify(Services services) {
        jobs.forEach(id -> assertEquals(Optional.of(WorkflowState.COMPLETED), state(services, id), id));
        assertEquals(0, topic(services, "kept").status().firstOffset());
        assertTrue(topic(services, "kept").status().bytes() >= 40L * PADDING.length());
        if (topic(services, "spare").status().firstOffset() > 0) {
            tally.count("swinging heap: eviction");
        }
    }

    @Override
    public void retire(Services services) throws Exception {
        for (AutoCloseable consumer : consumers) {
            consumer.close();
        }
    }

    @Override
    public void verifyGone(Services services) {
        jobs.forEach(id -> assertEquals(Optional.empty(), state(services, id)));
        List.of("kept", "spare").forEach(name -> services.topics().delete("swinging-" + name));
    }
}
