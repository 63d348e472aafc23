package io.muster.raft.quorum;

/** Computes the highest value that a majority has reached, for commit and for read confirmation. */
public final class Majority {
    private Majority() {}

    /**
     * Returns the highest value that a majority of the voters has reached, given one value per voter in any order. The
     * array must not be empty and is not modified.
     */
    public static long reached(long[] values) {
        long[] sorted = new long[values.length];
        // Insertion sort: this runs often on very few values, where it beats a general sort.
        for (int i = 0; i < values.length; i++) {
            int at = i;
            for (; at > 0 && sorted[at - 1] > values[i]; at--) {
                sorted[at] = sorted[at - 1];
            }
            sorted[at] = values[i];
        }
        return sorted[(sorted.length - 1) / 2];
    }
}
