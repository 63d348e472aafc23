package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.OverloadedException;
import io.muster.service.Services;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.internal.Waits;
import io.muster.service.job.JobOptions;
import io.muster.service.workflow.Request;
import io.muster.service.workflow.StartOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Members with different heaps, and a shard that keyed replies fill before the first fault. Jobs must still run, and
 * every repeated call must get its first reply.
 */
final class HeapWorkload implements Workload {
    private static final String PADDING = "r".repeat(40_000);
    private static final long SMALL_HEAP = 16 << 20;

    interface Ticket {
        @Rpc(persisted = true)
        String draw();
    }

    final class Printer {
        void print(String text) {
            printed.add(text.substring(PADDING.length()));
        }
    }

    private final Tally tally;
    private final List<String> replies = new ArrayList<>();
    private final List<String> jobs = new ArrayList<>();
    private final List<String> printed = new ArrayList<>();

    HeapWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public Map<String, String> configuration(String member) {
        // Only two heaps are large, so that placement gives each shard a member with a small one.
        return Map.of(
                "muster.limits.heap", List.of("n1", "n3").contains(member) ? "64MiB" : String.valueOf(SMALL_HEAP));
    }

    @Override
    public List<String> outcomes() {
        return List.of("heap: repeated call");
    }

    @Override
    public void install(Services services) {
        services.jobs().register(new Printer(), "print", JobOptions.DEFAULT);
        services.entities()
                .register(EntityType.<Ticket>builder("ticket", Ticket.class, self -> () -> self.messageId() + PADDING)
                        .build());
    }

    private static String draw(Services services, int key) {
        return services.entities()
                .of(Ticket.class)
                .ref("a")
                .key("k" + key)
                .client()
                .draw();
    }

    @Override
    public void prepare(MixedCluster cluster) {
        Services services = cluster.on(cluster.running().getFirst());
        assertThrows(
                OverloadedException.class,
                () -> IntStream.range(0, 250).forEach(key -> {
                    replies.add(draw(services, key));
                    // In virtual time, all calls could otherwise end before the members have measured their heaps.
                    Waits.doneUninterruptibly(services.node().host(), new CompletableFuture<>(), Duration.ofMillis(50));
                }));
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        if (random.nextBoolean()) {
            jobs.add(id);
            return services -> services.jobs().of(Printer::print).enqueue(id, PADDING + id, StartOptions.DEFAULT);
        }
        int key = random.nextInt(replies.size());
        return services -> repeat(services, key);
    }

    private void repeat(Services services, int key) {
        if (!draw(services, key).equals(replies.get(key))) {
            throw new IllegalStateException("call " + key + " has run twice");
        }
        tally.count("heap: repeated call");
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        jobs.clear();
    }

    @Override
    public boolean idle(Services services) {
        return printed.containsAll(jobs);
    }

    @Override
    public void verify(Services services) {
        IntStream.range(0, replies.size()).forEach(key -> repeat(services, key));
        services.sharding().status().forEach(shard -> assertTrue(shard.bytes() < SMALL_HEAP, shard.toString()));
    }

    @Override
    public void verifyGone(Services services) {
        jobs.forEach(id -> assertEquals(
                Optional.empty(), services.jobs().of(Printer::print).handle(id).find()));
    }
}
