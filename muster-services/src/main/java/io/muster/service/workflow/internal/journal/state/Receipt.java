package io.muster.service.workflow.internal.journal.state;

import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowState;
import java.time.Instant;
import java.util.UUID;

/**
 * What a repeated start must know of an execution. After eviction, only this remains.
 *
 * @param runId the id of the execution
 * @param state its state
 * @param inputHash the hash of its first input
 * @param updated the log time of its latest change; of an evicted execution only to the second
 */
record Receipt(UUID runId, WorkflowState state, long inputHash, long updated) {
    static Receipt of(Execution run) {
        return new Receipt(run.origin().runId(), run.state(), run.origin().inputHash(), run.updated());
    }

    /** Returns whether this is a child that was started with the input {@code hash}. A hash of 0 matches any. */
    boolean isChild(RunKey key, long hash) {
        return runId.equals(key.childRunId()) && (inputHash == 0 || hash == 0 || inputHash == hash);
    }

    /** Returns the description of an evicted execution. */
    WorkflowInfo info(RunKey key) {
        Instant time = Instant.ofEpochMilli(updated);
        return new WorkflowInfo(key.type(), key.key(), runId.toString(), state, 0, "", "", "", false, 0, time, time);
    }
}
