package io.muster.testing.load;

import io.muster.Consistency;
import io.muster.read.ReadOptions;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * The consistency that a simulated read requests.
 *
 * @param consistency its level
 * @param maxMicros bound of a bounded read, else 0
 */
record ReadLevel(Consistency consistency, long maxMicros) {
    /**
     * The default read level, which is linearizable. Also used as a placeholder when the request is a write and has no
     * read level.
     */
    static final ReadLevel NONE = new ReadLevel(Consistency.LINEARIZABLE, 0);

    /**
     * The age that the result of a bounded-staleness read may have, as a percentage of the requested bound. It exceeds
     * 100 because a node's clock may run 10% slow.
     */
    private static final long SLOW_CLOCK_PERCENT = 112;

    static ReadLevel draw(SplittableRandom random) {
        Consistency[] all = Consistency.values();
        Consistency level = all[random.nextInt(all.length)];
        return new ReadLevel(level, level == Consistency.BOUNDED ? 10_000L << random.nextInt(9) : 0);
    }

    /** Returns whether reads at this level are included in the linearizability check. */
    boolean linearizable() {
        return consistency == Consistency.LINEARIZABLE || consistency == Consistency.LEASE;
    }

    ReadOptions within(Duration timeout) {
        return consistency == Consistency.BOUNDED
                ? ReadOptions.bounded(Duration.ofNanos(1_000 * maxMicros), timeout)
                : ReadOptions.of(consistency, timeout);
    }

    /**
     * Returns the greatest age, in microseconds, that the result of a bounded-staleness read may have. This is the
     * requested bound plus an allowance for slow clocks.
     */
    long oldestMicros() {
        return maxMicros * SLOW_CLOCK_PERCENT / 100;
    }
}
