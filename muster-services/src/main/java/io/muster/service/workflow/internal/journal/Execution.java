package io.muster.service.workflow.internal.journal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.WorkflowState;
import org.jspecify.annotations.Nullable;

/**
 * The replicated row of an execution.
 *
 * @param origin the current run
 * @param state the state
 * @param cancel how far a cancellation has come
 * @param await what the code waits for, or null
 * @param length the highest recorded slot, plus one
 * @param bytes the estimated size of the journal
 * @param token the shard's token at the latest progress; under another token the run is inherited
 * @param updated the log time of the latest change
 * @param status the code's status text
 * @param stall why a running execution makes no progress, or empty
 * @param failure the latest failure, or empty
 * @param retry the slot that a resumption tries again, or -1
 * @param result the result of a completed execution
 */
record Execution(
        Origin origin,
        WorkflowState state,
        Cancel cancel,
        @Nullable Await await,
        int length,
        long bytes,
        long token,
        long updated,
        String status,
        String stall,
        String failure,
        int retry,
        Bytes result) {
    enum Cancel {
        NONE,
        REQUESTED,
        DELIVERED
    }

    /** What a cancellation does to a wait. */
    enum Mode {
        /** It ends the wait, unless it was delivered before. */
        CANCELLABLE,
        /** The code awaits an activity before it compensates: only a back-off ends. */
        DRAINING,
        /** Nothing. */
        SHIELDED
    }

    record Await(int slot, Mode mode) {}

    long serial() {
        return origin.serial();
    }

    /** Includes the indexes. */
    long weight(RunKey key) {
        return 600L
                + key.key().length()
                + origin.spec().input().size()
                + status.length()
                + stall.length()
                + failure.length()
                + result.size();
    }
}
