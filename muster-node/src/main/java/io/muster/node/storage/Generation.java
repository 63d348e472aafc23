package io.muster.node.storage;

import io.muster.ApplyContext;
import io.muster.raft.Restored;

/**
 * Derives from a Raft term which of the groups that have had one name it belongs to.
 *
 * <p>The generation is the {@linkplain ApplyContext#recovery() recovery number} of the term, which all members of a
 * group share. Every message and entry therefore names its generation, and the tokens and event positions of a
 * successor follow those of the retired group. The catalog decides the generation of each group.
 */
public final class Generation {
    /** The generation of a group that is added to a running cluster. The previous release has used the one before. */
    private static final long ADDED = 500_002;

    /** The generation of the first successor. The services ignore lower recovery numbers. */
    private static final long FIRST_SUCCESSOR = 1_000_000;

    /** A number below that of any recovery, which is its time in seconds. */
    private static final long FIRST_TIMESTAMP = 2 * FIRST_SUCCESSOR;

    /** The least distance between two generations. A million elections also raise the recovery number, but by one. */
    private static final long STEP = 2;

    private static final int TERM_BITS = 20;

    private Generation() {}

    /** Returns a negative number, zero or a positive number if a term is of an earlier, equal or later generation. */
    public static int compare(long term, long other) {
        return Long.signum((ApplyContext.recoveryOf(term) - ApplyContext.recoveryOf(other)) / STEP);
    }

    /** Returns the first term of the generation of a term. */
    public static long firstTerm(long term) {
        return ApplyContext.recoveryOf(term) << TERM_BITS;
    }

    /** Returns the first term of the generation that follows that of a term. */
    public static long successorTerm(long term) {
        return Math.max(ApplyContext.recoveryOf(term) + STEP, FIRST_SUCCESSOR) << TERM_BITS;
    }

    /**
     * Returns the first term of a group that is added beside one in the given term. It follows the generation in which
     * the cluster was recovered, because the lost cluster may have had a group of that name.
     */
    public static long addedTerm(long term) {
        return ApplyContext.recoveryOf(term) >= FIRST_TIMESTAMP ? successorTerm(term) : ADDED << TERM_BITS;
    }

    /** Returns whether a log that ends at an index has had a leader. Initial members write entry 1 themselves. */
    public static boolean isEstablished(long lastIndex) {
        return lastIndex > 1;
    }

    /** Returns whether the term of a stored group is the first of a generation that none of its entries belongs to. */
    public static boolean hasEnded(Restored group) {
        long term = group.hardState().term();
        return term == firstTerm(term) && compare(term, group.terms().last().term()) > 0;
    }

    /** Returns whether nothing is stored of a group but the first term of its successor. */
    public static boolean isRetired(Restored group) {
        return hasEnded(group) && group.terms().lastIndex() == 0;
    }
}
