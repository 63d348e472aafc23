package io.muster.testing.process;

import java.util.random.RandomGenerator;

/**
 * The context in which a {@link Nemesis} injects a fault.
 *
 * @param cluster the nodes and their links
 * @param progress the counters of the callers, which keep running during the fault
 * @param random the source of random choices
 */
public record Scene(ProcessCluster cluster, Progress progress, RandomGenerator random) {
    /**
     * Asserts that a fault took effect or that the cluster kept a guarantee.
     *
     * @param holds the condition
     * @param what the failure message
     * @throws AssertionError if the condition is false
     */
    public static void demand(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }
}
