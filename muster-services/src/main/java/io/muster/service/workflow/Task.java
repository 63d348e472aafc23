package io.muster.service.workflow;

import org.jspecify.annotations.Nullable;

/**
 * An activity, timer or child that runs beside the workflow's code.
 *
 * @param <T> the result type
 */
public interface Task<T extends @Nullable Object> {
    /**
     * Waits for the outcome.
     *
     * @return the result
     * @throws ActivityFailedException if the last attempt at the activity failed
     * @throws ChildFailedException if the child did not complete
     * @throws CancelledException if the execution was cancelled meanwhile
     * @throws TaskCancelledException if {@link #cancel} has ended this task
     */
    T join();

    /**
     * Gives up this task, without waiting. A timer ends, an activity starts no further attempt, and a child is asked to
     * cancel. An attempt that has begun is not interrupted, so {@link #join} may still return a result. A task that has
     * ended is unchanged.
     */
    void cancel();
}
