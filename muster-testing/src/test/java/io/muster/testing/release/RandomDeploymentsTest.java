package io.muster.testing.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs {@link RandomDeployments} for many seeds. {@code -Dmuster.sim.seed} repeats one. */
class RandomDeploymentsTest {

    private static final boolean DEEP = Boolean.getBoolean("muster.deep");

    @Test
    void everyCallFitsOneHistoryInWhichEachWriteRanUnderOneRelease() {
        Long only = Long.getLong("muster.sim.seed");
        long first = only != null ? only : Long.getLong("muster.release.first", 1);
        long seeds = only != null ? 1 : Long.getLong("muster.release.seeds", DEEP ? 2_000 : 12);
        Map<String, Integer> counts = new ConcurrentSkipListMap<>();
        SortedMap<Long, Throwable> failures = new ConcurrentSkipListMap<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            LongStream.range(first, first + seeds)
                    .forEach(seed -> threads.execute(() -> {
                        try (RandomDeployments run = new RandomDeployments(seed, counts)) {
                            run.run();
                        } catch (Throwable e) {
                            failures.put(seed, e);
                        }
                    }));
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    "the seeds " + failures.keySet() + " failed; repeat one with -Dmuster.sim.seed",
                    failures.firstEntry().getValue());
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
