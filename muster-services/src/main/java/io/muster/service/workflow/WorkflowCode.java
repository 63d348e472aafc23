package io.muster.service.workflow;

import org.jspecify.annotations.Nullable;

/**
 * The code of a workflow. It runs again from the top after every interruption, and recorded steps then return their
 * recorded outcomes. It must therefore be deterministic, and leave all I/O to activities. Its fields are not state.
 *
 * @param <I> the input type, or {@link Void}
 * @param <O> the result type, or {@link Void}
 */
public interface WorkflowCode<I extends @Nullable Object, O extends @Nullable Object> {
    /**
     * Runs the workflow.
     *
     * @param input the input of the execution
     * @param wf the durable operations
     * @return the result
     * @throws Exception a {@link WorkflowFailure} or a checked exception fails the execution after its compensations;
     *     any other exception parks it
     */
    O run(I input, WorkflowContext wf) throws Exception;
}
