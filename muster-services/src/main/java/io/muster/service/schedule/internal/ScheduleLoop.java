package io.muster.service.schedule.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.Waits;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.TaskCommand;
import io.muster.service.lock.internal.Namespace;
import io.muster.service.lock.internal.Tenure;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.ScheduledRun;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;

/** Runs one schedule for one tenure. It records each run in the log before it starts and after it ends. */
final class ScheduleLoop {
    private static final int ATTEMPTS_MAX = 3;
    private static final int DETAIL_MAX = 300;
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /** The longest sleep, which bounds the delay after a step of the clock or a lost notice. */
    private static final Duration RECHECK = Duration.ofSeconds(15);

    private final ServiceGroup<CoordinationCommand, CoordinationReply> group;
    private final TaskTable table;
    private final ScheduleService.Registration registration;
    private final Tenure tenure;
    private final String name;
    private final long token;
    private final LogClock clock;
    /** Whether this node's replica may lack the loop's last command. */
    private boolean behind;

    private record View(TaskTable.Progress progress, TaskTable.Control control) {}

    ScheduleLoop(
            ServiceGroup<CoordinationCommand, CoordinationReply> group,
            TaskTable table,
            ScheduleService.Registration registration,
            Tenure tenure) {
        this.group = group;
        this.table = table;
        this.registration = registration;
        this.tenure = tenure;
        this.name = tenure.hold().name();
        this.token = tenure.hold().token();
        this.clock = new LogClock(group.host());
    }

    void run() throws InterruptedException {
        tenure.onCancel(registration.changed()::signal);
        if (!write(new TaskCommand.Declare(name, token, registration.schedule().toString()))) {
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
        View view = group.read(
                behind ? Consistency.LINEARIZABLE : Consistency.LOCAL,
                () -> new View(table.progress(name).orElseThrow(), table.control(name)));
        behind = false;
        TaskCommand.Run unfinished = view.progress().running();
        if (unfinished != null) {
            recover(unfinished);
        } else if (view.control().triggered() != 0) {
            execute(new TaskCommand.Run(view.control().triggered(), 1, true));
        } else {
            Instant first =
                    Backlog.first(registration.schedule(), view.progress()).orElse(null);
            Instant now = clock.now();
            if (first == null || view.control().paused()) {
                registration.changed().await(RECHECK);
            } else if (first.isAfter(now)) {
                registration.changed().await(Waits.min(RECHECK, Duration.between(now, first)));
            } else {
                catchUp(first, now, Instant.ofEpochMilli(view.control().resumed()));
            }
        }
    }

    private void recover(TaskCommand.Run run) throws InterruptedException {
        if (registration.schedule().rerun() && run.attempt() < ATTEMPTS_MAX) {
            execute(new TaskCommand.Run(run.time(), run.attempt() + 1, run.triggered()));
        } else if (end(run, RunRecord.Outcome.LOST, "its node failed or lost its lease")) {
            Driver.LOG.log(Level.WARNING, describe(run) + " is lost: its node failed during attempt " + run.attempt());
        }
    }

    private void catchUp(Instant first, Instant now, Instant resumed) throws InterruptedException {
        Backlog backlog = Backlog.of(registration.schedule(), first, now, resumed);
        boolean recorded = backlog.count() == 0
                || write(new TaskCommand.Skipped(
                        name,
                        token,
                        first.toEpochMilli(),
                        backlog.lastSkipped().toEpochMilli(),
                        backlog.count(),
                        backlog.reason()));
        // Without another look at the clock, so that a schedule that is faster than a write still runs.
        if (recorded && backlog.toRun() != null && !tenure.cancelled()) {
            execute(new TaskCommand.Run(backlog.toRun().toEpochMilli(), 1, false));
        }
    }

    private void execute(TaskCommand.Run run) throws InterruptedException {
        if (!write(new TaskCommand.Started(name, token, run)) || tenure.aborted()) {
            return;
        }
        RunContext context = new RunContext(tenure, run);
        Throwable failure = context.attempt(() -> {
            registration.task().run(context);
            return null;
        });
        if (tenure.aborted()) {
            // The run may be incomplete, so the next holder decides about it.
            return;
        }
        if (failure == null) {
            end(run, RunRecord.Outcome.OK, "");
        } else {
            Driver.LOG.log(Level.WARNING, describe(run) + " failed", failure);
            end(run, RunRecord.Outcome.FAILED, Names.shown(failure.toString(), DETAIL_MAX));
        }
    }

    private String describe(TaskCommand.Run run) {
        return "MUSTER-0807 the run of schedule '" + Namespace.plain(name) + "' for "
                + Instant.ofEpochMilli(run.time());
    }

    private boolean end(TaskCommand.Run run, RunRecord.Outcome outcome, String detail) throws InterruptedException {
        return write(new TaskCommand.Ended(name, token, run, outcome.name(), detail));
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
                    case CoordinationReply.Stale stale -> tenure.hold().close();
                    default -> {}
                }
                return reply instanceof CoordinationReply.Done;
            } catch (MusterException e) {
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

    private static final class RunContext extends TaskContext implements ScheduledRun {
        private final TaskCommand.Run run;

        RunContext(Tenure tenure, TaskCommand.Run run) {
            super(tenure);
            this.run = run;
        }

        @Override
        public Instant scheduledTime() {
            return Instant.ofEpochMilli(run.time());
        }

        @Override
        public int attempt() {
            return run.attempt();
        }

        @Override
        public boolean triggered() {
            return run.triggered();
        }
    }
}
