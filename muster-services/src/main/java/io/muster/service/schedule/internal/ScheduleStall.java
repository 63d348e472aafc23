package io.muster.service.schedule.internal;

import io.muster.service.internal.problems.Causes;
import io.muster.service.internal.stalls.Stall;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.lock.internal.Namespace;
import io.muster.service.schedule.NextRun;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Tells from the run records of a schedule whether it makes progress. The records survive a change of holder. */
final class ScheduleStall {
    private static final Duration OPEN_ENDED_MIN = Duration.ofMinutes(10);

    private ScheduleStall() {}

    /** Returns the stall of the schedule with a stored name, if it has one. */
    static Optional<Stall> of(TaskTable table, String name, ScheduleService.Registration registration, Instant now) {
        String subject = "schedule " + Namespace.plain(name);
        // Ignore paused schedules and Muster's own. A failed backup is reported as a separate problem.
        if (table.control(name).paused() || Namespace.plain(name).startsWith("muster-")) {
            return Optional.empty();
        }
        List<TaskTable.RecordRow> failed = table.records(name).reversed().stream()
                .filter(row -> row.run() != null && row.run().attempt() > 0)
                .takeWhile(row -> !row.outcome().equals(RunRecord.Outcome.OK.name()))
                .toList();
        if (!failed.isEmpty()) {
            String detail = failed.getFirst().detail();
            boolean lost = failed.getFirst().outcome().equals(RunRecord.Outcome.LOST.name());
            return Optional.of(new Stall(
                    WorkKind.SCHEDULE,
                    subject,
                    lost ? "its last run was lost: " + detail : "its last run has failed: " + Causes.of(detail),
                    detail,
                    Duration.between(Instant.ofEpochMilli(failed.getLast().from()), now)));
        }
        return Optional.ofNullable(registration.runningSince().get())
                .map(since -> overdueAt(table, name, registration.schedule(), since))
                .filter(next -> next.isBefore(now))
                .map(next -> new Stall(
                        WorkKind.SCHEDULE,
                        subject,
                        "a run does not end, and the next is due",
                        "",
                        Duration.between(next, now)));
    }

    /** Returns when a run has taken too long: when it holds up the next occurrence, if the schedule has a fixed one. */
    private static Instant overdueAt(TaskTable table, String name, Schedule schedule, Instant began) {
        Optional<Instant> next = schedule.next(began);
        if (next.isPresent() && schedule.nextRun() != NextRun.FROM_END) {
            return next.get();
        }
        long lastMillis = table.progress(name)
                .map(progress -> progress.lastEnd() - progress.cursor())
                .orElse(0L);
        Instant usual = began.plusMillis(Math.max(OPEN_ENDED_MIN.toMillis(), 2 * lastMillis));
        return next.filter(usual::isBefore).orElse(usual);
    }
}
