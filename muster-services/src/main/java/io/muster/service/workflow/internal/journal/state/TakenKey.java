package io.muster.service.workflow.internal.journal.state;

import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import org.jspecify.annotations.Nullable;

/**
 * The execution that already has the key of a start. The reply to the start is the same whether that execution still
 * exists or only its receipt remains.
 *
 * @param owner that execution
 * @param sameSignal whether it was started with the signal that the start brings
 * @param schedule the stored schedule that has started it; null if there is none, or if it was evicted
 */
record TakenKey(Receipt owner, boolean sameSignal, @Nullable ScheduleRef schedule) {
    /** Returns what has the key of a start, or null if the key is free. */
    static @Nullable TakenKey find(JournalTables tables, JournalCommand.Start start) {
        String signalKey = start.launch() == null ? "" : start.launch().given().firstSignalKey();
        Execution run = tables.find(start.key());
        if (run != null) {
            Extras.Given given = run.extras().given();
            return new TakenKey(
                    Receipt.of(run),
                    !signalKey.isEmpty() && signalKey.equals(given.firstSignalKey()),
                    given.schedule());
        }
        Receipt receipt = tables.receipts.find(start.key());
        return receipt == null
                ? null
                : new TakenKey(
                        receipt,
                        !signalKey.isEmpty() && tables.receipts.startedWith(start.key(), receipt.runId(), signalKey),
                        null);
    }

    /** Returns the reply to the start, or null if it replaces the execution. */
    @Nullable
    JournalReply reply(JournalCommand.Start start) {
        JournalReply found = new JournalReply(JournalReply.Status.OK, owner.runId(), false, null);
        JournalCommand.Launch launch = start.launch();
        boolean signals = launch != null && launch.signal() != null;
        if (launch != null && owner.state().closed()) {
            if (sameSignal) {
                return found;
            }
            boolean completed = owner.state() == WorkflowState.COMPLETED;
            if (launch.ifClosed() == StartOptions.IfClosed.REPLACE
                    || (launch.ifClosed() == StartOptions.IfClosed.REPLACE_UNLESS_COMPLETED && !completed)) {
                return null;
            }
            if (signals || launch.ifClosed() == StartOptions.IfClosed.REFUSE) {
                return JournalReply.CLOSED;
            }
            // A cancelled or terminated job is replaced: applications reschedule by cancelling and enqueuing again.
            if (launch.given().isJob()
                    && launch.given().schedule() == null
                    && !completed
                    && owner.state() != WorkflowState.FAILED) {
                return null;
            }
        }
        return signals || owner.inputHash() == start.inputHash() ? found : JournalReply.CONFLICT;
    }
}
