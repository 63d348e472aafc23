package io.muster.testing.release;

import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;

/** Runs a randomized scenario for a range of seeds on two threads, and reports all seeds that fail. */
final class Seeds {
    /** One run, which counts the situations that it reaches. */
    interface Scenario {
        void run(long seed, Map<String, Integer> counts) throws Exception;
    }

    private Seeds() {}

    /** Returns the counts of all runs. */
    static Map<String, Integer> run(long first, long seeds, Scenario scenario) {
        Map<String, Integer> counts = new ConcurrentSkipListMap<>();
        SortedMap<Long, Throwable> failures = new ConcurrentSkipListMap<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            LongStream.range(first, first + seeds)
                    .forEach(seed -> threads.execute(() -> {
                        try {
                            scenario.run(seed, counts);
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
        return counts;
    }
}
