package io.muster.service.workflow.internal.journal;

import io.muster.service.workflow.WorkflowState;

/** What apply tells the leader's worker. */
sealed interface Notice {
    /** A run can go on, or was terminated. */
    record Ready(long serial) implements Notice {}

    record Started(String type) implements Notice {}

    record Closed(String type, WorkflowState state) implements Notice {}

    /** A journal has reached half of a limit. */
    record Large(RunKey key) implements Notice {}
}
