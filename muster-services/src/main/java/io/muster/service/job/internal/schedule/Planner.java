package io.muster.service.job.internal.schedule;

import io.muster.service.job.Overlap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Decides which occurrences of one schedule start next. It does a bounded amount of work, and is used once. */
final class Planner {
    static final int STARTS_MAX = 20;
    private static final int SKIPS_MAX = 10_000;

    private final Times times;
    private final Progress progress;
    private final LongUnaryOperator rhythm;
    private final List<Long> starts = new ArrayList<>();
    private final int room;
    private long cursor;
    private long next;
    private int skipped;
    private long firstMissed;

    Planner(ScheduleState.Definition definition, Progress progress) {
        this.times = definition.times();
        this.progress = progress;
        this.rhythm = times.rhythm(definition.anchor());
        this.room = times.overlap() == Overlap.ALLOW ? STARTS_MAX : progress.free(times.overlap()) ? 1 : 0;
        moveTo(progress.cursor());
    }

    private void moveTo(long time) {
        cursor = time;
        next = times.next(rhythm, time);
    }

    Plan plan(String name, Plan.@Nullable Code code) {
        if (progress.decides(times.overlap())) {
            planOccurrences(progress.due());
        }
        boolean backfilled = starts.isEmpty();
        Progress.Backfill backfill = progress.backfill();
        if (backfilled && backfill != null && (next > progress.due() || progress.paused())) {
            backfill = planBackfill(backfill);
        }
        return new Plan(
                name, progress.revision(), List.copyOf(starts), backfilled, skipped, cursor, next, backfill, code);
    }

    /**
     * Returns the time of the first occurrence that the plan omits because it is older than the catch-up period, or 0.
     */
    long firstMissed() {
        return firstMissed;
    }

    private void planOccurrences(long now) {
        if (next < now - times.catchUp()) {
            firstMissed = next;
            moveTo(now - times.catchUp() - 1);
        }
        while (next <= now && skipped < SKIPS_MAX && (times.overlap() == Overlap.SKIP || starts.size() < room)) {
            moveTo(next);
            if (times.overlap() == Overlap.SKIP && (room == 0 || next <= now)) {
                skipped++;
            } else {
                starts.add(cursor);
            }
        }
    }

    private Progress.@Nullable Backfill planBackfill(Progress.Backfill backfill) {
        long done = backfill.cursor();
        long time = rhythm.applyAsLong(done);
        for (; time <= backfill.to() && starts.size() < room; time = rhythm.applyAsLong(done)) {
            starts.add(time);
            done = time;
        }
        return time > backfill.to() ? null : new Progress.Backfill(backfill.from(), done, backfill.to());
    }
}
