package io.muster.service.workflow;

import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import org.jspecify.annotations.Nullable;

/** Thrown to a caller that asks for the result of an execution that ended without one. */
public final class WorkflowFailedException extends ServiceException {
    private static final long serialVersionUID = 1L;

    /** How the execution ended. */
    private final WorkflowState state;

    /**
     * Creates the exception.
     *
     * @param info the closed execution
     */
    public WorkflowFailedException(WorkflowInfo info) {
        this(info, null);
    }

    /**
     * Creates the exception with a cause.
     *
     * @param info the closed execution
     * @param cause stands for the exception that has failed the execution, or null
     */
    public WorkflowFailedException(WorkflowInfo info, @Nullable Throwable cause) {
        super(
                ServiceCodes.WORKFLOW_FAILED,
                Reason.CLOSED,
                "workflow " + info.type() + "/" + info.key() + " ended as " + info.state() + ": " + info.failure());
        if (cause != null) {
            initCause(cause);
        }
        this.state = info.state();
    }

    /** {@return {@link Outcome#APPLIED}, because the execution has run} */
    @Override
    public Outcome outcome() {
        return Outcome.APPLIED;
    }

    /** {@return how the execution ended} */
    public WorkflowState state() {
        return state;
    }
}
