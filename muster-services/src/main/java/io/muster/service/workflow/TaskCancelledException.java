package io.muster.service.workflow;

/** Thrown by {@link Task#join} if {@link Task#cancel} has ended the task before it had an outcome. */
public final class TaskCancelledException extends WorkflowFailure {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    public TaskCancelledException() {
        super("the task was cancelled");
    }
}
