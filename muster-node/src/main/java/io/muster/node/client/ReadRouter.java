package io.muster.node.client;

import io.muster.NotReadyException;
import io.muster.read.ReadOptions;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the reads of a group while this node does not serve its state, as on a standby. Thread-safe. */
public interface ReadRouter {

    /** Returns whether a read should not try the local state first. */
    boolean isRemote();

    /** Returns whether this node never serves the state, as on a client. */
    boolean isAlwaysRemote();

    /**
     * Runs a read on another node's replica, or on this node if it starts to serve the state meanwhile.
     *
     * @param seen the highest index that the client's session has seen, or a negative number without a session
     * @param onIndex receives the log index of the state that answered; it is not called if {@code local} answered
     * @param local runs the read on this node's state
     * @throws NotReadyException if no replica answers in time
     */
    <T extends @Nullable Object> T read(
            ReadOptions options, long seen, Supplier<T> query, LongConsumer onIndex, Supplier<T> local);

    /** Runs a blocking read on another thread, and completes {@code result} with its outcome. */
    <T extends @Nullable Object> void async(Supplier<T> read, CompletableFuture<T> result);
}
