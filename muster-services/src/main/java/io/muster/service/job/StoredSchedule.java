package io.muster.service.job;

import io.muster.service.schedule.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The times of a stored schedule. Start from {@link #cron} or {@link #every}.
 *
 * @param cron a cron expression, or the empty string for a fixed rate
 * @param zone the zone of the cron expression
 * @param period the fixed rate, or zero for a cron expression
 * @param start the earliest time of an occurrence, and the first occurrence of a fixed rate; or null
 * @param end the latest time of an occurrence, or null
 * @param overlap what happens to an occurrence whose predecessor has not ended
 * @param catchUp the lateness beyond which an occurrence is skipped
 */
public record StoredSchedule(
        String cron,
        ZoneId zone,
        Duration period,
        @Nullable Instant start,
        @Nullable Instant end,
        Overlap overlap,
        Duration catchUp) {
    private static final Duration LONGEST = Duration.ofDays(3660);
    private static final Duration DEFAULT_CATCH_UP = Duration.ofDays(31);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is not valid
     */
    public StoredSchedule {
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(overlap, "overlap");
        if (!cron.isEmpty()) {
            var _ = Schedule.cron(cron, zone);
        }
        if (cron.isEmpty() ? !isPeriod(period) : !period.isZero()) {
            throw new IllegalArgumentException(
                    "a period of " + period + ": use either a cron expression or a period of 1s to 3660d");
        }
        if (!isPeriod(catchUp)) {
            throw new IllegalArgumentException("a catch-up of " + catchUp + ": use 1s to 3660d");
        }
        if (!isTime(start) || !isTime(end) || (start != null && end != null && end.isBefore(start))) {
            throw new IllegalArgumentException(
                    "a schedule from " + start + " to " + end + ": use times from 1971 to 9999, the earlier first");
        }
    }

    private static boolean isPeriod(Duration length) {
        return length.compareTo(Duration.ofSeconds(1)) >= 0 && length.compareTo(LONGEST) <= 0;
    }

    private static boolean isTime(@Nullable Instant time) {
        return time == null
                || (time.isAfter(Instant.parse("1970-12-31T23:59:59Z"))
                        && time.isBefore(Instant.parse("9999-12-31T23:59:59Z")));
    }

    /**
     * {@return a schedule for a cron expression, which skips overlaps and catches up for 31 days}
     *
     * @param expression see {@link Schedule#cron(String, ZoneId)}
     * @param zone the zone of the times
     */
    public static StoredSchedule cron(String expression, ZoneId zone) {
        var _ = Schedule.cron(expression, zone);
        return new StoredSchedule(expression.strip(), zone, Duration.ZERO, null, null, Overlap.SKIP, DEFAULT_CATCH_UP);
    }

    /**
     * {@return a schedule with a fixed rate, which skips overlaps and catches up for 31 days} Without a start, its
     * first occurrence is one period after it is stored.
     *
     * @param period 1 second to 10 years
     */
    public static StoredSchedule every(Duration period) {
        return new StoredSchedule("", ZoneId.of("UTC"), period, null, null, Overlap.SKIP, DEFAULT_CATCH_UP);
    }

    /**
     * {@return a copy with another start}
     *
     * @param value the earliest time of an occurrence, or null. A start within the minute before the schedule is
     *     stored,
     *     such as {@code Instant.now()}, loses no occurrence. With an earlier one, those in the past need a backfill
     */
    public StoredSchedule withStart(@Nullable Instant value) {
        return new StoredSchedule(cron, zone, period, value, end, overlap, catchUp);
    }

    /**
     * {@return a copy with another end}
     *
     * @param value the latest time of an occurrence, or null
     */
    public StoredSchedule withEnd(@Nullable Instant value) {
        return new StoredSchedule(cron, zone, period, start, value, overlap, catchUp);
    }

    /**
     * {@return a copy with another rule for overlaps}
     *
     * @param value the rule
     */
    public StoredSchedule withOverlap(Overlap value) {
        return new StoredSchedule(cron, zone, period, start, end, value, catchUp);
    }

    /**
     * {@return a copy that skips occurrences that are later than a limit}
     *
     * @param value 1 second to 10 years
     */
    public StoredSchedule withCatchUp(Duration value) {
        return new StoredSchedule(cron, zone, period, start, end, overlap, value);
    }
}
