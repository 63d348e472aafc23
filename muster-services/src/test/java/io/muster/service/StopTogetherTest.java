package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.schedule.Schedule;
import io.muster.testing.SimNodes;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stopping node does not wait for peers that have stopped. The timing is that of production. */
@Tag("slow")
class StopTogetherTest {
    private static final Duration LIMIT = Duration.ofMillis(2500);
    private static final Map<String, String> KEYS =
            Map.of("muster.election-timeout", "3s", "muster.heartbeat-interval", "1s", "muster.shards", "2");

    private static ServiceCluster start(long seed) {
        ServiceCluster cluster = new ServiceCluster(
                seed,
                KEYS,
                services -> {
                    services.schedules().register("often", Schedule.every(Duration.ofSeconds(1)), run -> {});
                    services.singletons().register("one", context -> context.sleep(Duration.ofDays(1)));
                },
                Service.LOCKS,
                Service.ENTITIES);
        cluster.sim().runFor(Duration.ofSeconds(10));
        return cluster;
    }

    private static void assertPrompt(SimNodes sim, Runnable stop) {
        Duration before = sim.now();
        stop.run();
        Duration took = sim.now().minus(before);
        assertTrue(took.compareTo(LIMIT) < 0, "the stop took " + took);
    }

    @Test
    void theLastNodeStopsPromptlyAlthoughItHoldsLocks() throws Exception {
        for (String last : List.of("n1", "n2", "n3")) {
            try (ServiceCluster cluster = start(1)) {
                SimNodes sim = cluster.sim();
                assertTrue(cluster.on(last).locks().lock("kept").acquire(LIMIT).valid());
                sim.ids().stream().filter(id -> !id.equals(last)).forEach(sim::stop);
                assertPrompt(sim, () -> sim.stop(last));
            }
        }
    }

    @Test
    void nodesStopPromptlyOneAfterAnother() {
        for (long seed : SeedRange.of(2, 20).toArray()) {
            try (ServiceCluster cluster = start(seed)) {
                cluster.sim()
                        .ids()
                        .forEach(id ->
                                assertPrompt(cluster.sim(), () -> cluster.sim().stop(id)));
            }
        }
    }
}
