package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A leader hands over when its disk is much slower than those of its peers, and only then. */
class SlowDiskTest {
    private static final String GROUP = "muster-data";
    private static final long SLOW_MICROS = 800_000;

    private final ServiceCluster cluster =
            new ServiceCluster(1, Map.of("muster.election-timeout", "5s"), services -> {}, Service.COLLECTIONS);
    private final SimNodes sim = cluster.sim();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void slowDown(String node) {
        sim.world().node(sim.ids().indexOf(node)).slowness().disk(SLOW_MICROS);
    }

    /** Returns the time that a number of writes take. */
    private Duration write(String node, int count) {
        Duration began = sim.now();
        for (int i = 0; i < count; i++) {
            cluster.on(node).collections().map("m", String.class, Integer.class).put("k", i);
        }
        return sim.now().minus(began);
    }

    @Test
    void aLeaderWithASlowDiskHandsOverAndIsNotChosenAgain() {
        String slow = sim.leader(GROUP);
        String caller = cluster.other(slow);
        write(caller, 1);
        slowDown(slow);
        write(caller, 15);
        sim.runFor(Duration.ofSeconds(5));

        for (int round = 0; round < 6; round++) {
            assertNotEquals(slow, sim.leader(GROUP));
            Duration time = write(caller, 10);
            assertTrue(time.compareTo(Duration.ofSeconds(1)) < 0, time::toString);
            sim.runFor(Duration.ofSeconds(10));
        }
    }

    @Test
    void theLeaderStaysWhenAllDisksAreSlow() {
        String leader = sim.leader(GROUP);
        write(leader, 1);
        long term = sim.node(leader).glance(GROUP).term();
        sim.ids().forEach(this::slowDown);
        write(leader, 20);
        assertEquals(term, sim.node(leader).glance(GROUP).term());
    }
}
