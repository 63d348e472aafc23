package io.muster.service.sharding.internal;

import java.util.Iterator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Rows of one kind that a shard can neither evict now nor work off. Only time frees them, if anything does.
 *
 * @param budgeted whether they count against {@link ShardUsage#budget}
 * @param steps lists their expiries, the earliest first
 */
public record Expiring(long bytes, boolean budgeted, Supplier<Stream<Step>> steps) {
    /** The most rows that a forecast reads. */
    private static final int STEPS_MAX = 10_000;

    /** Bytes that become free at a log time. */
    public record Step(long time, long bytes) {}

    /** Returns the log time at which {@code missing} bytes are free, or the last time read; 0 if no row expires. */
    long freesAt(long missing) {
        long time = 0;
        long left = missing;
        for (Iterator<Step> next = steps.get().limit(STEPS_MAX).iterator(); left > 0 && next.hasNext(); ) {
            Step step = next.next();
            time = Math.max(time, step.time());
            left -= step.bytes();
        }
        return time;
    }
}
