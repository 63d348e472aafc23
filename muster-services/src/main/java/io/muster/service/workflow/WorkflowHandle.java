package io.muster.service.workflow;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * An execution with its result type.
 *
 * <p>A handle from a start or an enqueue follows that work through retries, {@code continueAsNew}, restarts,
 * rescheduling and merged refreshes. Once an unrelated start has the key, its methods throw {@link
 * io.muster.ServiceException} with {@code NOT_FOUND}. A handle that was obtained by key reaches whatever has the key.
 *
 * @param <O> the result type
 */
public interface WorkflowHandle<O extends @Nullable Object> extends WorkflowExecution {
    /** {@return the unique id of the execution; a handle from {@code start} knows it without a read} */
    String runId();

    /**
     * {@return the result, or empty while the execution is open or if its result is null}
     *
     * @throws WorkflowFailedException if it ended without a result
     */
    Optional<@NonNull O> poll();

    /**
     * Waits for the result.
     *
     * @param limit the maximum time to wait
     * @return the result
     * @throws InterruptedException if the thread is interrupted
     * @throws TimeoutException if the execution is still open; it continues
     * @throws WorkflowFailedException if it ended without a result
     */
    O join(Duration limit) throws InterruptedException, TimeoutException;

    /** {@return whether the call that returned this handle has created the execution} */
    boolean created();
}
