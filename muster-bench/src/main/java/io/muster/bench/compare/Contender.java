package io.muster.bench.compare;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One node of a system under comparison. Every system replicates a counter, and a write adds one to it. */
interface Contender {
    /** The time limit of each call, in seconds. */
    int TIMEOUT_SECONDS = 30;

    /** Returns whether this node is the leader and accepts writes. */
    boolean leads();

    /** Returns the number of writes that this node has applied. */
    long applied();

    /** Starts a write, which completes when a majority has synced it and the leader has applied it. */
    CompletableFuture<?> writeAsync(byte[] command) throws Exception;

    /** Starts a linearizable read of the counter. */
    CompletableFuture<?> readAsync() throws Exception;

    default void write(byte[] command) throws Exception {
        writeAsync(command).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    default void read() throws Exception {
        readAsync().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
