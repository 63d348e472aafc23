package io.muster.node.client;

import io.muster.read.ReadOptions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Non-blocking reads, for callers that share one thread, as in a simulation.
 *
 * <p>Every {@link io.muster.Group} of this runtime implements it.
 */
public interface AsyncReads {
    /**
     * Reads like {@link io.muster.Group#read}; the query runs apart from caller and loop.
     *
     * @param <T> type of the answer
     * @param options how fresh the state must be, and the deadline of the wait
     * @param query reads the state
     * @return completes with the answer, or with a {@link io.muster.MusterException} as its cause
     */
    <T extends @Nullable Object> CompletableFuture<T> readLater(ReadOptions options, Supplier<T> query);
}
