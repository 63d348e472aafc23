package io.muster.service.schedule.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.internal.stalls.OverloadWait;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.internal.stalls.WorkKind;
import io.muster.service.lock.internal.Namespace;
import io.muster.service.lock.internal.Tenure;
import io.muster.service.schedule.NextRun;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs one schedule while this node holds its lock. It records each run in the log before it starts and after it ends.
 */
final class ScheduleLoop {
    private static final int ATTEMPTS_MAX = 3;

    /** Ends the repetitions of a run that itself stops its node. Deployments alone stay far below it. */
    private static final int STOPS_MAX = 30;

    private static final int DETAIL_MAX = 300;
    private static final String RECOVERED = "the cluster was recovered, so it may have run before";
    private static final String STOPPED = "its node stopped before it had finished";
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /** The longest sleep, which bounds the delay after a step of the clock or a lost notice. */
    private static final Duration RECHECK = Duration.ofSeconds(15);

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final TaskTable table;
    private final ScheduleService.Registration registration;
    private final Tenure tenure;
    private final Stalls stalls;
    private final String name;
    private final long token;
    private LogClock clock;
    private long lead;
    private final Schedule schedule;
    private final boolean fromEnd;

    /** Whether the configuration asks to run occurrences that may already have run before a recovery. */
    private final boolean repeatsAfterRecovery;
    /** Whether this node's replica may lack the loop's last command. */
    private boolean behind;

    /** The run in progress. The thread that cancels the tenure reads it. */
    private volatile @Nullable RunAttempt current;

    private record View(
            TaskTable.Progress progress,
            Optional<Boolean> fromEnd,
            TaskTable.Control control,
            TaskTable.Stops stops,
            long recoveredAt,
            Instant logTime,
            long lead) {}

    ScheduleLoop(
            ServiceGroup<CoordinationCommand, CoordinationReply> group,
            TaskTable table,
            ScheduleService.Registration registration,
            Tenure tenure,
            Stalls stalls) {
        this.group = group;
        this.table = table;
        this.registration = registration;
        this.tenure = tenure;
        this.stalls = stalls;
        this.name = tenure.hold().name();
        this.token = tenure.hold().token();
        this.clock = new LogClock(group.host());
        this.schedule = registration.schedule();
        this.fromEnd = schedule.nextRun() == NextRun.FROM_END;
        this.repeatsAfterRecovery =
                group.node().config().get(ServiceKeys.SCHEDULING_AFTER_RECOVERY).equals("run");
    }

    void run() throws InterruptedException {
        tenure.onCancel(() -> {
            registration.changed().signal();
            RunAttempt running = current;
            if (running != null) {
                running.announceStop(group);
            }
        });
        // Declare the times that are already stored, if any. That changes nothing, but the reply has the log time.
        String times = group.read(() -> table.progress(name).map(TaskTable.Progress::times))
                .orElse(schedule.toString());
        if (!write(new TaskCommand.Declare(name, token, times))) {
            return;
        }
        while (!tenure.cancelled()) {
            try {
                step();
            } catch (MusterException e) {
                pauseAfter(e);
            }
        }
    }

    private void step() throws InterruptedException {
        View view = group.read(behind ? Consistency.LINEARIZABLE : Consistency.LOCAL, this::view)
                .orElse(null);
        if (view == null) {
            // The schedule was deleted.
            tenure.hold().close();
            return;
        }
        behind = false;
        if (view.lead() != lead) {
            lead = view.lead();
            clock = new LogClock(group.host());
        }
        clock.atLeast(view.logTime());
        TaskCommand.Run unfinished = view.progress().running();
        if (unfinished != null) {
            recover(unfinished, view);
        } else if (!view.progress().times().equals(schedule.toString())
                || !view.fromEnd().equals(Optional.of(fromEnd))) {
            redeclare(view);
        } else if (view.control().triggered() != 0) {
            runTriggered(view);
        } else {
            Instant first = Backlog.first(schedule, view.progress()).orElse(null);
            Instant now = clock.now();
            if (first == null || view.control().paused()) {
                registration.changed().await(RECHECK);
            } else if (first.isAfter(now)) {
                Duration longest = clock.lags() ? Driver.IDLE : RECHECK;
                registration.changed().await(Waits.min(longest, Duration.between(now, first)));
            } else {
                catchUp(first, now, view);
            }
        }
    }

    private Optional<View> view() {
        return table.progress(name)
                .map(progress -> new View(
                        progress,
                        table.fromEnd(name),
                        table.control(name),
                        table.stops(name),
                        table.recoveredAt(),
                        table.logTime(),
                        group.clockLead()));
    }

    /** Records the due occurrences that the new declaration would lose, and then replaces the stored one. */
    private void redeclare(View view) throws InterruptedException {
        TaskTable.Progress progress = view.progress();
        Instant now = clock.now();
        boolean sameTimes = progress.times().equals(schedule.toString());
        Instant until = sameTimes ? Instant.ofEpochMilli(fromEnd ? progress.lastEnd() : 0) : now;
        Schedule former = Backlog.parse(progress.times()).orElse(null);
        if (former == null) {
            String detail = progress.times().equals(DisabledSchedules.OFF)
                    ? "the schedule was off"
                    : "this node cannot read the former times, so their occurrences were not counted";
            long end = Math.max(now.toEpochMilli(), progress.cursor() + 1);
            if (!write(new TaskCommand.Skipped(name, token, progress.cursor() + 1, end, 0, detail))) {
                return;
            }
        } else {
            Instant first = Backlog.first(former, view.fromEnd().orElse(fromEnd), progress)
                    .orElse(null);
            if (first != null && !first.isAfter(until)) {
                Backlog lost = Backlog.skipping(former, first, until, "the schedule was changed");
                boolean more = former.next(lost.lastSkipped())
                        .filter(next -> !next.isAfter(until))
                        .isPresent();
                if (!skip(first, lost) || more) {
                    return;
                }
            }
        }
        write(new TaskCommand.Redeclare(name, token, schedule.toString(), fromEnd, now.toEpochMilli()));
    }

    /** Repeats a run that an earlier holder of the lock has begun and not ended, or records it as lost or skipped. */
    private void recover(TaskCommand.Run run, View view) throws InterruptedException {
        int firstAttempt = firstAttempt(run.time(), view);
        if (run.attempt() == 0) {
            end(run, RunRecord.Outcome.SKIPPED, RECOVERED);
        } else if (run.time() < view.recoveredAt() && !(repeatsAfterRecovery && schedule.rerun())) {
            if (end(run, RunRecord.Outcome.LOST, "the cluster was recovered, so its outcome is unknown")) {
                Driver.LOG.log(Level.WARNING, describe(run) + " is lost: the cluster was recovered, and lacks its end");
            }
        } else if (run.attempt() < firstAttempt || mayRepeat(run, view.stops())) {
            execute(new TaskCommand.Run(run.time(), Math.max(firstAttempt, run.attempt() + 1), run.triggered()));
        } else {
            lose(run, view.stops().lastAttempt() == run.attempt() ? STOPPED : "its node failed or lost its lease");
        }
    }

    private void lose(TaskCommand.Run run, String reason) throws InterruptedException {
        if (end(run, RunRecord.Outcome.LOST, reason)) {
            Driver.LOG.log(Level.WARNING, describe(run) + " is lost in attempt " + run.attempt() + ": " + reason);
        }
    }

    /**
     * Returns the number of a run's first attempt. For a run that was due before a recovery, it starts above the usual
     * attempts, which the lost entries may have used.
     */
    private static int firstAttempt(long time, View view) {
        return time < view.recoveredAt() ? ATTEMPTS_MAX + 1 : 1;
    }

    private boolean mayRepeat(TaskCommand.Run run, TaskTable.Stops stops) {
        return schedule.rerun()
                && stops.count() < STOPS_MAX
                && (stops.lastAttempt() == run.attempt() || (run.attempt() - stops.count()) % ATTEMPTS_MAX != 0);
    }

    private void runTriggered(View view) throws InterruptedException {
        long time = view.control().triggered();
        if (time >= view.recoveredAt() || repeatsAfterRecovery) {
            execute(new TaskCommand.Run(time, firstAttempt(time, view), true));
        } else if (write(new TaskCommand.Started(name, token, new TaskCommand.Run(time, 0, true)))) {
            // The next call of step() finds this run with attempt 0, and records it as skipped.
            logSkipped("the run that was triggered at " + Instant.ofEpochMilli(time));
        }
    }

    private void catchUp(Instant first, Instant now, View view) throws InterruptedException {
        if (first.toEpochMilli() < view.recoveredAt() && !repeatsAfterRecovery) {
            Backlog doubtful =
                    Backlog.skipping(schedule, first, Instant.ofEpochMilli(view.recoveredAt() - 1), RECOVERED);
            if (skip(first, doubtful)) {
                logSkipped(doubtful.count() + " occurrences from " + first + " to " + doubtful.lastSkipped());
            }
            return;
        }
        Instant resumed = Instant.ofEpochMilli(view.control().resumed());
        Backlog backlog = Backlog.of(schedule, first, now, resumed);
        boolean recorded = backlog.count() == 0 || skip(first, backlog);
        if (recorded && backlog.losesWork(schedule, now, resumed)) {
            String warning = ServiceCodes.OCCURRENCES_MISSED + " schedule '" + Namespace.plain(name)
                    + "' leaves out its occurrences up to " + backlog.lastSkipped()
                    + ", which are later than skipIfOlderThan: trigger a run if one is needed";
            Driver.LOG.log(Level.WARNING, warning);
            stalls.listWarning("schedule " + Namespace.plain(name), warning);
        }
        // Run the chosen occurrence without reading the clock again. Otherwise a schedule whose period is shorter than
        // a write would never run.
        if (recorded && backlog.toRun() != null && !tenure.cancelled()) {
            long time = backlog.toRun().toEpochMilli();
            execute(new TaskCommand.Run(time, firstAttempt(time, view), false));
        }
    }

    private boolean skip(Instant first, Backlog backlog) throws InterruptedException {
        return write(new TaskCommand.Skipped(
                name,
                token,
                first.toEpochMilli(),
                backlog.lastSkipped().toEpochMilli(),
                backlog.count(),
                backlog.reason()));
    }

    private void logSkipped(String what) {
        Driver.LOG.log(
                Level.WARNING,
                ServiceCodes.SKIPPED_AFTER_RECOVERY + " schedule '" + Namespace.plain(name) + "' skips " + what
                        + ", which may have run before the cluster was recovered: trigger a run if one is missing");
    }

    private void execute(TaskCommand.Run run) throws InterruptedException {
        if (!write(new TaskCommand.Started(name, token, run)) || tenure.aborted()) {
            return;
        }
        RunAttempt context = new RunAttempt(tenure, run);
        current = context;
        if (tenure.cancelled()) {
            context.announceStop(group);
        }
        registration.runningSince().set(LogClock.timeOfDay(group.host()));
        // A run waits like accepted work. It gets no reserve, because a schedule never runs out of new work.
        OverloadWait overload =
                stalls.newWait(group.host(), WorkKind.SCHEDULE, "schedule " + Namespace.plain(name), tenure::cancelled);
        Throwable failure = context.attempt(() -> overload.<@Nullable Void, Exception>cover(() -> {
            registration.task().run(context);
            return null;
        }));
        registration.runningSince().set(null);
        current = null;
        if (tenure.aborted()) {
            // The run may be incomplete, so the next holder decides about it.
            return;
        }
        // The cancellation may have caused a failure, as when the run's connection pool closes.
        boolean cutShort = failure == null ? context.sawCancellation() : tenure.cancelled();
        if (cutShort && schedule.rerun()) {
            if (failure != null) {
                UserFailures.log(
                        Level.INFO, describe(run) + " failed while ending, and the next holder repeats it", failure);
            }
            context.awaitAnnouncedStop(group);
        } else if (failure != null) {
            UserFailures.log(Level.WARNING, describe(run) + " failed", failure);
            end(run, RunRecord.Outcome.FAILED, Names.shown(UserFailures.describe(failure), DETAIL_MAX));
        } else if (cutShort) {
            lose(run, STOPPED);
        } else {
            end(run, RunRecord.Outcome.OK, "");
        }
    }

    private String describe(TaskCommand.Run run) {
        return ServiceCodes.RUN_FAILED + " the run of schedule '" + Namespace.plain(name) + "' for "
                + Instant.ofEpochMilli(run.time());
    }

    private boolean end(TaskCommand.Run run, RunRecord.Outcome outcome, String detail) throws InterruptedException {
        TaskCommand.Ended ended = new TaskCommand.Ended(name, token, run, outcome.name(), detail);
        for (int length = detail.length() / 2; length > 0 && !group.fits(ended); length /= 2) {
            ended = new TaskCommand.Ended(name, token, run, outcome.name(), Names.shown(detail, length));
        }
        return write(ended);
    }

    /** Repeats a command until the cluster answers or the tenure is aborted, and returns whether it took effect. */
    private boolean write(TaskCommand.Fenced command) throws InterruptedException {
        behind = true;
        while (!tenure.aborted()) {
            long sent = group.host().nanoTime();
            try {
                CoordinationReply reply = group.call(command);
                switch (reply) {
                    case CoordinationReply.Done done -> clock.observe(Instant.ofEpochMilli(done.logTime()), sent);
                    case CoordinationReply.Early early -> clock.correct(Instant.ofEpochMilli(early.logTime()));
                    case CoordinationReply.Stale _ -> tenure.hold().close();
                    default -> {}
                }
                if (reply instanceof CoordinationReply.Done) {
                    ScheduleMetrics.recorded(group.node().telemetry(), command);
                }
                return reply instanceof CoordinationReply.Done;
            } catch (MusterException e) {
                if (tenure.cancelled()
                        && group.node().glance(group.group().name()).inMinority()) {
                    // A stop does not wait for a quorum that is gone. The next holder finds what was not recorded.
                    return false;
                }
                pauseAfter(e);
            }
        }
        return false;
    }

    private void pauseAfter(MusterException failure) throws InterruptedException {
        Driver.LOG.log(
                Level.DEBUG, () -> "schedule '" + Namespace.plain(name) + "' tries again: " + failure.getMessage());
        group.host().sleep(RETRY_AFTER);
    }
}
