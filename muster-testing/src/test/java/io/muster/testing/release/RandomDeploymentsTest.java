package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Runs {@link RandomDeployments} for many seeds. {@code -Dmuster.sim.seed} repeats one. */
class RandomDeploymentsTest {

    private static final boolean DEEP = Boolean.getBoolean("muster.deep");

    @Test
    void everyCallFitsOneHistoryInWhichEachWriteRanUnderOneRelease() {
        Long only = Long.getLong("muster.sim.seed");
        long first = only != null ? only : Long.getLong("muster.release.first", 1);
        long seeds = only != null ? 1 : Long.getLong("muster.release.seeds", DEEP ? 2_000 : 12);
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = first; seed < first + seeds; seed++) {
            try (RandomDeployments run = new RandomDeployments(seed, counts)) {
                run.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " failed; repeat it with -Dmuster.sim.seed=" + seed, e);
            }
        }
        System.out.println(seeds + " seeds: " + counts);
        if (seeds >= 500) {
            List<String> expected = List.of(
                    "fault while waiting",
                    "fault while copying",
                    "fault while loading",
                    "rollout held by a failed trial",
                    "undo that the status asked for",
                    "histories of 3 builds",
                    "canary",
                    "lost disk",
                    "witness");
            assertTrue(counts.keySet().containsAll(expected), counts::toString);
        }
    }
}
