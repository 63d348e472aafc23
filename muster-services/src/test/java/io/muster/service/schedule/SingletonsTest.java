package io.muster.service.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.testing.SimNodes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SingletonsTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final List<String> events = new ArrayList<>();
    private final List<SingletonContext> contexts = new ArrayList<>();

    private ServiceCluster cluster(long seed, Function<Services, SingletonTask> task) {
        return new ServiceCluster(
                seed,
                Map.of(),
                services -> services.singletons().register("feed", task.apply(services)),
                Service.LOCKS);
    }

    private SingletonTask untilCancelled(Services services, Duration cleanUp) {
        return context -> {
            assertTrue(contexts.isEmpty() || contexts.getLast().token() < context.token());
            contexts.add(context);
            events.add("start");
            try {
                context.sleep(LONG);
                services.node().host().sleep(cleanUp);
                events.add("stop");
            } catch (InterruptedException e) {
                events.add("interrupted");
            }
        };
    }

    private static String holder(ServiceCluster cluster) {
        return cluster.on(cluster.other())
                .singletons()
                .holder("feed")
                .orElseThrow()
                .node();
    }

    @Test
    void movesAfterACrashAPartitionAndAStop() {
        try (ServiceCluster cluster = cluster(1, services -> untilCancelled(services, Duration.ofSeconds(10)))) {
            SimNodes sim = cluster.sim();
            sim.runFor(Duration.ofSeconds(30));
            String first = holder(cluster);
            sim.crash(first);
            Duration bound =
                    ServiceCluster.TTL.plus(ServiceCluster.T.multipliedBy(2)).plusSeconds(2);
            sim.runUntil("a successor", bound, () -> events.size() == 2);
            sim.restart(first);
            sim.runFor(Duration.ofSeconds(5));
            sim.partition(holder(cluster));
            sim.runUntil("a successor", bound, () -> events.size() == 4);
            sim.heal();
            sim.runFor(Duration.ofSeconds(5));
            sim.stop(holder(cluster));
            sim.runFor(ServiceCluster.T);
            assertEquals(List.of("start", "start", "interrupted", "start", "stop", "start"), events);
        }
    }

    @Test
    void aStopInterruptsATaskAfterFifteenSeconds() {
        try (ServiceCluster cluster = cluster(2, services -> untilCancelled(services, LONG))) {
            cluster.sim().runFor(Duration.ofSeconds(5));
            Duration before = cluster.sim().now();
            cluster.sim().stop(holder(cluster));
            assertEquals(15, cluster.sim().now().minus(before).toSeconds());
            cluster.sim().runFor(ServiceCluster.T);
            assertEquals(List.of("start", "interrupted", "start"), events);
        }
    }

    @Test
    void theBackOffDoublesAcrossNodes() {
        List<Instant> starts = new ArrayList<>();
        try (ServiceCluster cluster = cluster(3, services -> context -> {
            starts.add(services.node().host().clock().instant());
            events.add(services.node().id());
            throw new IOException("the feed is down");
        })) {
            cluster.sim().runUntil("nine starts", LONG, () -> starts.size() == 9);
            List<Long> gaps = IntStream.range(1, 9)
                    .mapToObj(i -> Duration.between(starts.get(i - 1), starts.get(i))
                            .plusMillis(500)
                            .toSeconds())
                    .toList();
            assertEquals(List.of(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L), gaps);
            assertEquals(3, Set.copyOf(events).size());
            assertThrows(
                    IllegalArgumentException.class,
                    () -> cluster.on("n1").singletons().register("feed", context -> {}));
        }
    }
}
