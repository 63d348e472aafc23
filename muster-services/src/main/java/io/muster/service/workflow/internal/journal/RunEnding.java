package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.job.internal.schedule.ScheduleRef;
import io.muster.service.sharding.internal.PartContext;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.WorkflowMonitor;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/** The changes that end a run during apply: its close, and its continuation as a new one. */
abstract class RunEnding extends RunEdit {
    /** A closed execution keeps this much of its unread signals, for operators and for a retry. */
    private static final long UNREAD_BYTES_MAX = 1 << 20;

    final SignalBuffer signals;

    RunEnding(JournalTables tables, PartContext<JournalCommand> context, RunKey key, Execution before) {
        super(tables, context, key, before);
        signals = new SignalBuffer(tables, key);
    }

    final void endOpenSteps() {
        for (int i = 0; i < length; i++) {
            Slot row = slot(i);
            if (row != null && !row.done()) {
                // A second request would interrupt the child's own cleanup.
                if (row.mark() != Slot.Mark.CANCEL_SENT) {
                    cancelChild(i, row);
                }
                move(i, row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            }
        }
        await = null;
    }

    final void end(JournalCommand.End end) {
        boolean mayContinue = atLevel2() && end.state() != WorkflowState.CANCELLED;
        if (!mayContinue || !deliverLateSignal()) {
            fault = end.fault();
            close(end.state(), end.result(), end.failure());
        }
    }

    /**
     * Gives the code a signal that came after its last look had found none. The journal is cut back to that look, which
     * is possible only if the code has since done nothing but look for signals without waiting.
     */
    private boolean deliverLateSignal() {
        List<String> unread = signals.names();
        Set<String> lookedLater = new HashSet<>();
        int look = -1;
        for (int i = length - 1; i >= 0 && !unread.isEmpty(); i--) {
            Slot row = slot(i);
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
        for (int i = length - 1; i > look; i--) {
            Slot row = tables.slots.require(at(i));
            if (row.phase() == Slot.Phase.OK) {
                signals.putBack(row.name(), row.value());
            }
        }
        truncate(look + 1);
        Slot row = tables.slots.require(at(look));
        move(look, row, Slot.Phase.OK, Objects.requireNonNull(signals.take(row.name())), null);
        compensating = false;
        extras = extras.with(null, null);
        lastWait = look + 1;
        wake = true;
        return true;
    }

    /** A cancellation takes no slot of its own, and cannot be undone. */
    private boolean cancelledSince(int look) {
        long time = tables.slots.require(at(look)).time();
        return IntStream.range(0, look)
                .mapToObj(this::slot)
                .anyMatch(row -> row != null
                        && row.time() >= time
                        && (row.phase() == Slot.Phase.CANCELLED || row.mark() == Slot.Mark.CANCEL_SENT));
    }

    /** A repeated start is compared with the first input, and a restart uses it. */
    private void keepFirstInput() {
        if (atLevel2() && origin.generation() == 0) {
            firstInput = origin.spec().input();
        }
    }

    final void close(WorkflowState end, Bytes value, String reason) {
        endOpenSteps();
        keepFirstInput();
        List<String> unread = signals.names();
        unreadAtEnd = atLevel2() ? signals.oldest(UNREAD_BYTES_MAX) : List.of();
        signals.clear();
        endRun();
        state = end;
        result = value;
        long deadline = extras.given().deadline();
        boolean late = end == WorkflowState.CANCELLED && deadline != 0 && deadline <= now;
        failure = late ? reason + ", at its deadline " + Instant.ofEpochMilli(deadline) : reason;
        Origin.Parent parent = origin.parent();
        if (parent != null) {
            context.send(parent.shard(), row().endFor(parent, key, atLevel2()));
        }
        ScheduleRef schedule = extras.given().schedule();
        if (schedule != null) {
            schedule.ended(key.key(), context);
        }
        stall = atLevel2() ? WorkflowMonitor.describeUnread(unread) : "";
        origin = origin.withInput(
                atLevel2() && origin.generation() > 0 ? origin.spec().input() : Bytes.EMPTY, null);
        context.wakeCallers(key);
        context.wakeWorker(new Notice.Closed(key, end, reason, fault, unread));
    }

    /** Removes what is stored under the serial of the run, besides its slots. */
    private void endRun() {
        tables.timers.cancel(at(JournalTables.DELAY));
        tables.timers.cancel(at(JournalTables.DEADLINE));
        tables.attachments.removeCheckpoints(origin.serial());
    }

    final void continueAsNew(Origin.Spec spec) {
        endOpenSteps();
        keepFirstInput();
        truncate(0);
        endRun();
        origin = new Origin(
                tables.serials.next(),
                origin.runId(),
                origin.generation() + 1,
                spec,
                origin.inputHash(),
                origin.started(),
                now,
                context.token(),
                origin.parent());
        scheduleDeadline();
        extras = extras.with(null, null);
        lastWait = 0;
        failure = "";
        cancel = cancel == Execution.Cancel.DELIVERED ? Execution.Cancel.NONE : cancel;
        state = WorkflowState.RUNNING;
        wake = true;
    }
}
