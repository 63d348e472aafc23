package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.workflow.StartOptions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RebalancingTest extends JobFixture {
    private long ledBy(String node) {
        return cluster.on(node).sharding().status().stream()
                .filter(shard -> shard.leader().orElse("").equals(node))
                .count();
    }

    private void openWithoutShardsOnN3() {
        properties.put("muster.shard.rebalance-delay", "2s");
        open();
        cluster.on("n3").sharding().setWeight(0);
        pass(8);
        assertEquals(0, ledBy("n3"));
    }

    @Test
    void placementAlsoWaitsForLongJobs() {
        properties.put("muster.placement.enabled", "true");
        assertSpreadAfterLongJobs();
    }

    @Test
    void leadersAreSpreadOnlyAfterLongJobsHaveEnded() {
        assertSpreadAfterLongJobs();
    }

    private void assertSpreadAfterLongJobs() {
        openWithoutShardsOnN3();
        enqueue(items("long", 20, 25_000), StartOptions.DEFAULT);
        cluster.on("n3").sharding().setWeight(1);
        pass(20);
        assertEquals(0, ledBy("n3"));
        pass(20);
        assertEquals(1, ledBy("n3"));
        assertEquals(20, starts.size());
    }

    @Test
    void aPauseInVainDelaysNewJobsAndLosesNone() {
        openWithoutShardsOnN3();
        cluster.on("n3").sharding().setWeight(1);
        // Each job is younger than the hand-over timeout when the balancer first looks, and outlasts the pause.
        for (int i = 0; i < 40; i++) {
            enqueue(items("job" + i + "-", 2, i < 6 ? 0 : 6000), StartOptions.DEFAULT);
            pass(0.25);
        }
        pass(10);
        assertEquals(80, starts.size());
        assertEquals(80, Set.copyOf(started()).size());
    }

    @Test
    void aBacklogOfShortJobsDoesNotPreventTheSpreading() {
        properties.put("muster.workflow.max-activities", "2");
        openWithoutShardsOnN3();
        enqueue(items("short", 150, 500), StartOptions.DEFAULT);
        cluster.on("n3").sharding().setWeight(1);
        pass(12);
        assertTrue(starts.size() < 150);
        assertEquals(1, ledBy("n3"));
        pass(30);
        assertEquals(
                List.of(150, 150), List.of(starts.size(), Set.copyOf(started()).size()));
    }
}
