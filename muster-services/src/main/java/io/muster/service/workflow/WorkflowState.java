package io.muster.service.workflow;

/** The state of an execution. */
public enum WorkflowState {
    /** Its code or an activity runs, or is about to. */
    RUNNING,
    /** It waits for a timer, a signal, a child or a retry. */
    WAITING,
    /** It was stopped by a bug, a replay mismatch or a limit, and continues only when it is resumed. */
    PARKED,
    /** It returned a result. */
    COMPLETED,
    /** It failed, and its compensations have run. */
    FAILED,
    /** It was cancelled, and its compensations have run. */
    CANCELLED,
    /** It was ended without running any code. */
    TERMINATED;

    /** {@return whether the execution has ended} */
    public boolean closed() {
        return this != RUNNING && this != WAITING && this != PARKED;
    }
}
