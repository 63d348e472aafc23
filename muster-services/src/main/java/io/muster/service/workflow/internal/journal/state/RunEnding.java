package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Names;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Attempt;
import io.muster.service.workflow.internal.WorkflowMonitor;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The changes that end a run during apply: its close, and its continuation as a new one. */
record RunEnding(RunEdit run) {
    /** The most bytes of unread signals that a closed execution keeps, for operators and for a retry. */
    private static final long UNREAD_BYTES_MAX = 1 << 20;

    void endOpenSteps() {
        for (int i = 0; i < run.length; i++) {
            Slot row = run.slot(i);
            if (row != null && !row.done()) {
                // A second request would interrupt the child's own cleanup.
                if (row.mark() != Slot.Mark.CANCEL_SENT) {
                    run.cancelChild(i, row);
                }
                run.move(i, row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            }
        }
        run.await = null;
    }

    void end(JournalCommand.End end) {
        boolean mayContinue = run.hasLevel(Levels.JOBS_AND_RETRIES) && end.state() != WorkflowState.CANCELLED;
        if (!mayContinue || !deliverLateSignal()) {
            run.fault = end.fault();
            run.rejected = end.rejected();
            if (end.then() != null) {
                enqueue(end.then(), end.failure());
            }
            close(end.state(), end.result(), end.failure());
        }
    }

    /** Enqueues the job for this failure. Its key has the round, because a job that is retried may fail again. */
    private void enqueue(JournalCommand.FailureJob job, String cause) {
        RunKey key = new RunKey(
                job.type(), Names.shown(run.key.key(), 200) + "~" + run.origin.runId() + "~" + run.extras.round());
        Bytes argument = run.origin.spec().input();
        Origin.Spec spec = new Origin.Spec(
                job.spec().version(),
                job.spec().retention(),
                argument,
                job.spec().keyWindow());
        Extras.Given failed = run.extras.given();
        SortedMap<String, String> context = new TreeMap<>(failed.context());
        context.put(Attempt.CAUSE, cause);
        var launch =
                JournalCommand.Launch.of(new Extras.Given(failed.attributes(), context, 0, "", job.admission(), null));
        run.sendTo(key, new JournalCommand.Start(key, spec, Bytes.hash64(argument.array()), null, launch));
    }

    /**
     * Delivers a signal that arrived after the code's last wait for it had timed out, and returns whether it did. The
     * journal is truncated to that wait. This is possible only if the code has since done nothing but poll for signals
     * without waiting.
     */
    private boolean deliverLateSignal() {
        List<String> unread = run.signals.names();
        if (unread.isEmpty()) {
            return false;
        }
        Set<String> lookedLater = new HashSet<>();
        int look = -1;
        for (int i = run.length - 1; i >= 0; i--) {
            Slot row = run.slot(i);
            if (row == null || row.kind() != HistoryEntry.Kind.SIGNAL || row.phase() == Slot.Phase.CANCELLED) {
                break;
            }
            if (lookedLater.add(row.name()) && row.phase() == Slot.Phase.TIMED_OUT && unread.contains(row.name())) {
                look = i;
            }
            if (row.mark() != Slot.Mark.IMMEDIATE) {
                break;
            }
        }
        if (look < 0 || cancelledSince(look)) {
            return false;
        }
        for (int i = run.length - 1; i > look; i--) {
            Slot row = run.tables.slots.require(run.at(i));
            if (row.phase() == Slot.Phase.OK) {
                run.signals.putBack(row.name(), row.value());
            }
        }
        run.truncate(look + 1);
        Slot row = run.tables.slots.require(run.at(look));
        run.move(look, row, Slot.Phase.OK, Objects.requireNonNull(run.signals.take(row.name())), null);
        run.compensating = false;
        run.extras = run.extras.with(null, null);
        run.lastWait = look + 1;
        run.wake = true;
        return true;
    }

    /**
     * Returns whether a step was cancelled since the wait at {@code look}. A cancellation has no position of its own,
     * so truncating the journal cannot undo it.
     */
    private boolean cancelledSince(int look) {
        long time = run.tables.slots.require(run.at(look)).time();
        return IntStream.range(0, look)
                .mapToObj(run::slot)
                .anyMatch(row -> row != null
                        && row.time() >= time
                        && (row.phase() == Slot.Phase.CANCELLED || row.mark() == Slot.Mark.CANCEL_SENT));
    }

    /** Keeps the first input, because a repeated start is compared with it and a restart uses it. */
    private void keepFirstInput() {
        if (run.hasLevel(Levels.JOBS_AND_RETRIES) && run.origin.generation() == 0) {
            run.firstInput = run.origin.spec().input();
        }
    }

    private boolean skipsCompensations() {
        Execution.Cut cut = run.cut;
        return cut != null
                && IntStream.range(cut.from(), cut.slot())
                        .mapToObj(run::slot)
                        .anyMatch(row -> row != null && row.hasEffect());
    }

    void close(WorkflowState end, Bytes value, String reason) {
        if (run.context.level() >= Levels.KEPT_FAILURES && skipsCompensations()) {
            run.tables.losses.add(run.key, LossTable.Kind.UNCOMPENSATED, run.logTime());
        }
        endOpenSteps();
        keepFirstInput();
        List<String> unread = run.signals.names();
        run.unreadAtEnd = run.hasLevel(Levels.JOBS_AND_RETRIES) && !unread.isEmpty()
                ? run.signals.oldest(UNREAD_BYTES_MAX)
                : List.of();
        if (!unread.isEmpty()) {
            run.signals.clear();
        }
        endRun(run.hasLevel(Levels.EVICTION) && end != WorkflowState.COMPLETED);
        run.state = end;
        run.result = value;
        long deadline = run.extras.given().deadline();
        boolean late = end == WorkflowState.CANCELLED && deadline != 0 && deadline <= run.now;
        run.failure = late ? reason + ", at its deadline " + Instant.ofEpochMilli(deadline) : reason;
        run.tables.followUps.ended(run, late);
        Origin.Parent parent = run.origin.parent();
        if (parent != null) {
            run.context.send(parent.shard(), run.row().endFor(parent, run.key, run.hasLevel(Levels.JOBS_AND_RETRIES)));
        }
        ScheduleRef schedule = run.extras.given().schedule();
        if (schedule != null) {
            run.tables.schedules.ended(schedule, run.key, run.context);
        }
        run.stall = run.hasLevel(Levels.JOBS_AND_RETRIES) ? WorkflowMonitor.describeUnread(unread) : "";
        run.origin = run.origin.withInput(
                run.hasLevel(Levels.JOBS_AND_RETRIES) && run.origin.generation() > 0
                        ? run.origin.spec().input()
                        : Bytes.EMPTY,
                null);
        run.context.wakeCallers(run.key);
        run.context.wakeWorker(new Notice.Closed(run.key, end, reason, run.fault, unread, run.rejected));
    }

    /** Removes the run's timers. Unless it is retriable, also removes its checkpoints and former steps. */
    private void endRun(boolean retriable) {
        run.tables.timers.cancel(run.at(JournalTables.DELAY));
        run.tables.timers.cancel(run.at(JournalTables.DEADLINE));
        if (!retriable) {
            run.tables.attachments.removeCheckpoints(run.origin.serial());
            run.tables.attachments.former.clear(run.key);
        }
    }

    void continueAsNew(Origin.Spec spec) {
        endOpenSteps();
        keepFirstInput();
        run.truncate(0);
        boolean fixed = run.tables.timers.isTimeOfDay(run.at(JournalTables.DEADLINE));
        endRun(false);
        run.origin = new Origin(
                run.tables.serials.next(),
                run.origin.runId(),
                run.origin.generation() + 1,
                spec.atLevel(run.context.level()),
                run.origin.inputHash(),
                run.origin.started(),
                run.now,
                run.context.token(),
                run.origin.parent(),
                Origin.secretOf(run.origin.runId(), run.extras.given(), run.context),
                run.origin.first());
        run.scheduleDeadline(fixed);
        run.extras = run.extras.with(null, null);
        run.lastWait = 0;
        run.failure = "";
        run.cancel = run.cancel == Execution.Cancel.DELIVERED ? Execution.Cancel.NONE : run.cancel;
        run.state = WorkflowState.RUNNING;
        run.wake = true;
    }
}
