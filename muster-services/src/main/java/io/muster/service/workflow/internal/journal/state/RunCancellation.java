package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowState;

/** Cancels an execution or one of its steps, and delivers the cancellation to its code, during apply. */
record RunCancellation(RunEdit run) {
    void cancel() {
        if (run.extras.given().isJob()) {
            // A job closes at once: it has nothing to compensate, and its key must be free for a new enqueue.
            run.cancel = Execution.Cancel.DELIVERED;
            run.survived();
            run.wake = run.state == WorkflowState.RUNNING;
            new RunEnding(run).close(WorkflowState.CANCELLED, Bytes.EMPTY, "cancelled");
        } else if (run.tables.timers.due(run.at(JournalTables.DELAY)).isPresent()
                || run.tickets().awaitsFirstPermit()) {
            run.cancel = Execution.Cancel.DELIVERED;
            new RunEnding(run).close(WorkflowState.CANCELLED, Bytes.EMPTY, "cancelled before it began");
        } else if (run.hasLevel(Levels.JOBS_AND_RETRIES)
                && run.state == WorkflowState.PARKED
                && !run.compensating
                && run.retry < 0) {
            run.cancel = Execution.Cancel.REQUESTED;
            run.resume();
        } else if (run.hasLevel(Levels.EVICTION)
                && run.state == WorkflowState.PARKED
                && run.compensating
                && run.retry < 0) {
            // Forces the cancellation, as the replay may stop again before it reaches the unfinished compensations.
            run.cancel = Execution.Cancel.FORCED;
            run.resume();
        } else if (run.cancel == Execution.Cancel.NONE) {
            run.cancel = Execution.Cancel.REQUESTED;
            cancelWait();
        } else if (run.hasLevel(Levels.JOBS_AND_RETRIES)
                && run.cancel == Execution.Cancel.DELIVERED
                && !run.compensating) {
            run.context.wakeWorker(new Notice.CancelledAgain(run.key));
            run.cancel = Execution.Cancel.REQUESTED;
            cancelWait();
        }
    }

    void cancelOnce() {
        if (run.cancel == Execution.Cancel.NONE || run.state == WorkflowState.PARKED) {
            cancel();
        }
    }

    void cancelParked(int from) {
        if (run.cut == null) {
            new RunEnding(run).endOpenSteps();
            run.cut = new Execution.Cut(from, Math.max(run.length, from));
            Slot row = run.pending(HistoryEntry.Kind.CANCEL, "", Bytes.EMPTY, null, 0);
            run.move(run.cut.slot(), row, Slot.Phase.CANCELLED, Bytes.EMPTY, null);
            run.cancel = Execution.Cancel.DELIVERED;
        }
    }

    void withdraw(int slot) {
        Slot row = run.slot(slot);
        if (row == null || row.done() || row.mark() == Slot.Mark.CANCEL_SENT || row.inDoubt()) {
            return;
        }
        if (row.kind() == HistoryEntry.Kind.CHILD) {
            run.cancelChild(slot, row);
        } else {
            Extras.Compensations undoing = run.extras.compensations();
            boolean abandoned = undoing != null && slot < undoing.firstSlot();
            run.fill(
                    slot,
                    row.marked(abandoned ? Slot.Mark.ABANDONED : Slot.Mark.WITHDRAWN),
                    Slot.Phase.CANCELLED,
                    Bytes.EMPTY,
                    row.fault());
        }
    }

    boolean cancels(Execution.Mode mode) {
        return mode == Execution.Mode.CANCELLABLE && run.cancel.pending();
    }

    /** Ends the current wait if a cancellation applies to it. A recorded wait is never for a running attempt. */
    void cancelWait() {
        Execution.Await current = run.await;
        if (current == null) {
            return;
        }
        Slot row = run.tables.slots.require(run.at(current.slot()));
        if (cancels(current.mode()) && !row.inDoubt()) {
            // Cleared first, so that an ANY is cancelled, and not won by an activity whose back-off also ends now.
            run.await = null;
            deliverCancellation();
            run.move(current.slot(), row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            run.proceed();
        } else if (current.mode() == Execution.Mode.DRAINING
                && run.cancel != Execution.Cancel.NONE
                && row.waitsIdly()) {
            run.fill(current.slot(), row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
        }
    }

    void deliverCancellation() {
        run.cancel = Execution.Cancel.DELIVERED;
        for (int i = 0; i < run.length; i++) {
            Slot row = run.slot(i);
            if (row != null && row.waitsIdly()) {
                run.move(i, row, Slot.Phase.CANCELLED, Bytes.EMPTY, row.fault());
            } else if (row != null) {
                run.cancelChild(i, row);
            }
        }
    }
}
