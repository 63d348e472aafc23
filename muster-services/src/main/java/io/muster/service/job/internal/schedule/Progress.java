package io.muster.service.job.internal.schedule;

import io.muster.service.job.Overlap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated progress of a schedule. Times are log times in milliseconds, and 0 stands for none.
 *
 * @param revision changes whenever the schedule does, so that an outdated {@code Plan} is ignored
 * @param cursor the occurrences up to this time are done
 * @param next the first occurrence after the cursor, or 0 until the leader has computed it
 * @param due the time at which the leader was asked for a plan
 * @param paused whether the schedule is paused
 * @param running the occurrence whose end the schedule waits for, or null
 * @param backfill the period that is being backfilled, or null
 * @param counts the numbers of started and skipped occurrences, and the time of the last started one
 */
record Progress(
        long revision,
        long cursor,
        long next,
        long due,
        boolean paused,
        @Nullable Running running,
        @Nullable Backfill backfill,
        Counts counts) {
    record Running(String type, long time, boolean backfilled) {}

    /** A period that is being backfilled. Its occurrences after {@code cursor}, up to {@code to}, are not done yet. */
    record Backfill(long from, long cursor, long to) {}

    record Counts(long started, long skipped, long last) {}

    /** Returns whether a further execution may start. */
    boolean free(Overlap overlap) {
        return overlap == Overlap.ALLOW || running == null;
    }

    /**
     * Returns whether a due occurrence can be started or skipped now, or else must wait. While a backfilled occurrence
     * runs, it waits even under {@code Overlap.SKIP}.
     */
    boolean decides(Overlap overlap) {
        return !paused && (free(overlap) || (overlap == Overlap.SKIP && running != null && !running.backfilled()));
    }

    Progress from(long time) {
        return new Progress(revision, time, 0, due, paused, running, backfill, counts);
    }

    Progress withPause(boolean value) {
        return new Progress(revision, cursor, next, due, value, running, backfill, counts);
    }

    Progress withRunning(@Nullable Running value) {
        return new Progress(revision, cursor, next, due, paused, value, backfill, counts);
    }

    Progress withBackfill(@Nullable Backfill value) {
        return new Progress(revision, cursor, next, due, paused, running, value, counts);
    }

    Progress revised(long number, long dueAt) {
        return new Progress(number, cursor, next, dueAt, paused, running, backfill, counts);
    }
}
