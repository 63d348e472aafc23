package io.muster.service.workflow;

/** Thrown in workflow code when a child has failed, or was cancelled or terminated. */
public final class ChildFailedException extends WorkflowFailure {
    private static final long serialVersionUID = 1L;

    /** How the child ended. */
    private final WorkflowState state;

    /**
     * Creates the exception.
     *
     * @param type the name of the child's workflow
     * @param state how the child ended
     * @param reason its failure
     */
    public ChildFailedException(String type, WorkflowState state, String reason) {
        super("child '" + type + "' ended as " + state + ": " + reason);
        this.state = state;
    }

    /** {@return how the child ended} */
    public WorkflowState state() {
        return state;
    }
}
