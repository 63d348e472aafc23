package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link RandomDeployments} for many seeds. {@code -Dmuster.sim.seed} repeats one. */
@Tag("slow")
class RandomDeploymentsTest {

    private static final boolean DEEP = Boolean.getBoolean("muster.deep");

    @Test
    void everyCallFitsOneHistoryInWhichEachWriteRanUnderOneRelease() {
        Long only = Long.getLong("muster.sim.seed");
        long first = only != null ? only : Long.getLong("muster.release.first", 1);
        long seeds = only != null ? 1 : Long.getLong("muster.release.seeds", DEEP ? 2_000 : 12);
        Map<String, Integer> counts = Seeds.run(first, seeds, (seed, reached) -> {
            try (RandomDeployments run = new RandomDeployments(seed, reached)) {
                run.run();
            }
        });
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
