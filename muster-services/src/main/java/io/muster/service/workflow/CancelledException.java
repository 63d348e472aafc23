package io.muster.service.workflow;

/**
 * Thrown in workflow code, once for each {@link WorkflowExecution#cancel}. Unless the code catches it, the
 * compensations run and the execution ends as cancelled. It is no {@link WorkflowFailure}, so a handler of failed steps
 * lets it pass.
 */
public final class CancelledException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    public CancelledException() {
        super("the execution was cancelled");
    }
}
