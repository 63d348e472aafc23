package io.muster.service.mixed;

/** How the cluster of a seed was replaced. It decides what an oracle may expect of the earlier work. */
enum Recovery {
    /** The first cluster still runs, and has all work. */
    NONE,
    /** All groups went back to the same instant. */
    RESTORE,
    /** Each group went back to another instant, so earlier work may be half done. */
    FORCED;

    /** Half of the seeds recover, which limits their cost. A survivor has all shards only without placement. */
    static Recovery of(long seed) {
        if (seed % 4 == 0 || seed % 4 == 3) {
            return NONE;
        }
        return MixedCluster.Shape.of(seed).placed() || seed % 3 == 0 ? RESTORE : FORCED;
    }
}
