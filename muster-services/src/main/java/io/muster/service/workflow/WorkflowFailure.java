package io.muster.service.workflow;

import org.jspecify.annotations.Nullable;

/**
 * An expected failure. Thrown by workflow code, it fails the execution after its compensations. That is a business
 * outcome, which is not listed as a problem. Thrown by an activity or a job, it fails the step without a retry.
 */
public class WorkflowFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates a failure.
     *
     * @param message the reason, which the execution keeps
     */
    public WorkflowFailure(String message) {
        super(message);
    }

    /**
     * Creates a failure with a cause. The execution keeps its type, its message and a part of its stack trace.
     *
     * @param message the reason, which the execution keeps
     * @param cause the cause
     */
    public WorkflowFailure(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
