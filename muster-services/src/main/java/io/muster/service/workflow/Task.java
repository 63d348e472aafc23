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
     */
    T join();
}
