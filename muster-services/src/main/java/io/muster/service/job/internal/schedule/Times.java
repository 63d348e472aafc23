package io.muster.service.job.internal.schedule;

import io.muster.service.job.Overlap;
import io.muster.service.job.StoredSchedule;
import io.muster.service.schedule.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.LongUnaryOperator;

/**
 * The stored form of a {@link StoredSchedule}. Apply never interprets it, because nodes can have different rules for a
 * time zone. Times are in milliseconds, and 0 stands for none.
 */
record Times(String cron, String zone, long period, long start, long end, Overlap overlap, long catchUp) {
    /** The time of the next occurrence when there is none. */
    static final long NEVER = Long.MAX_VALUE;

    static Times of(StoredSchedule schedule) {
        return new Times(
                schedule.cron(),
                schedule.zone().getId(),
                schedule.period().toMillis(),
                schedule.start() == null ? 0 : schedule.start().toEpochMilli(),
                schedule.end() == null ? 0 : schedule.end().toEpochMilli(),
                schedule.overlap(),
                schedule.catchUp().toMillis());
    }

    StoredSchedule schedule() {
        return new StoredSchedule(
                cron,
                ZoneId.of(zone),
                Duration.ofMillis(period),
                start == 0 ? null : Instant.ofEpochMilli(start),
                end == 0 ? null : Instant.ofEpochMilli(end),
                overlap,
                Duration.ofMillis(catchUp));
    }

    /** Returns whether {@code other} yields the same occurrences, apart from the limits that start and end set. */
    boolean sameRhythm(Times other) {
        return cron.equals(other.cron)
                && zone.equals(other.zone)
                && period == other.period
                && (period == 0 || start == other.start);
    }

    /** Returns a function that finds the first occurrence after a time, ignoring the schedule's start and end. */
    LongUnaryOperator rhythm(long anchor) {
        if (period > 0) {
            return after -> anchor + (Math.floorDiv(after - anchor, period) + 1) * period;
        }
        Schedule parsed = Schedule.cron(cron, ZoneId.of(zone));
        return after -> parsed.next(Instant.ofEpochMilli(after))
                .map(Instant::toEpochMilli)
                .orElse(NEVER);
    }

    /**
     * Returns the first occurrence that follows {@code after} and lies between the start and the end, or {@code NEVER}.
     */
    long next(LongUnaryOperator rhythm, long after) {
        long next = rhythm.applyAsLong(Math.max(after, start - 1));
        return end != 0 && next > end ? NEVER : next;
    }
}
