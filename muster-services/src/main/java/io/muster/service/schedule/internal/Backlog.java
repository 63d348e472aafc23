package io.muster.service.schedule.internal;

import io.muster.service.internal.Waits;
import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.NextRun;
import io.muster.service.schedule.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The due occurrences of a schedule, divided by its misfire policy into those to skip and the one to run next.
 *
 * @param count the number of occurrences to skip, from the first due one
 * @param lastSkipped the last of them; the first due one if there are none
 * @param reason why they are skipped
 * @param toRun the occurrence after them if it is to run now, otherwise null
 */
record Backlog(
        long count,
        Instant lastSkipped,
        String reason,
        @Nullable Instant toRun) {
    private static final Duration SKIP_AFTER = Duration.ofSeconds(5);

    /** Bounds the work for one record; a longer backlog gets several. */
    private static final int COUNT_MAX = 1_000_000;

    /** Returns the first occurrence that has no record. */
    static Optional<Instant> first(Schedule schedule, TaskTable.Progress progress) {
        boolean fromEnd = schedule.nextRun() == NextRun.FROM_END;
        return schedule.next(Instant.ofEpochMilli(Math.max(progress.cursor(), fromEnd ? progress.lastEnd() : 0)));
    }

    /** Divides the occurrences from {@code first} to {@code now}. Those until {@code resumed} fell into a pause. */
    static Backlog of(Schedule schedule, Instant first, Instant now, Instant resumed) {
        Duration limit = schedule.misfire() == Misfire.SKIP
                ? Waits.min(SKIP_AFTER, schedule.skipIfOlderThan())
                : schedule.skipIfOlderThan();
        long count = 0;
        Instant last = first;
        String reason = "";
        for (Instant time = first; time != null && !time.isAfter(now) && count < COUNT_MAX; count++) {
            Instant following = schedule.next(time).orElse(null);
            String why;
            if (!time.isAfter(resumed)) {
                why = "paused";
            } else if (Duration.between(time, now).compareTo(limit) > 0) {
                why = "too late";
            } else if (schedule.misfire() == Misfire.LATEST && following != null && !following.isAfter(now)) {
                why = "a later occurrence was due";
            } else {
                return new Backlog(count, last, reason, time);
            }
            reason = count == 0 ? why : reason;
            last = time;
            time = following;
        }
        return new Backlog(count, last, reason, null);
    }
}
