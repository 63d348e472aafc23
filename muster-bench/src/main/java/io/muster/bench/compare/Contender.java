package io.muster.bench.compare;

import java.util.concurrent.CompletableFuture;

/** One node of a system under comparison. It replicates the {@link Workload}, and counts the writes. */
interface Contender {
    /** The time limit of each call, in seconds. */
    int TIMEOUT_SECONDS = Integer.getInteger("bench.timeout", 30);

    /** Returns whether this node is the leader and accepts writes. */
    boolean leads();

    /** Returns the number of writes that this node has applied. */
    long applied();

    /** Starts a write, which completes when a majority has synced it and the leader has applied it. */
    CompletableFuture<?> writeAsync(byte[] command) throws Exception;

    /** Starts a linearizable read of a random row, or of the counter if there are no rows. */
    CompletableFuture<?> readAsync() throws Exception;

    /** Returns whether a follower can serve {@link #readAsync}. */
    default boolean readsOnFollowers() {
        return true;
    }

    /** Returns the number of snapshots that this node has taken. */
    default long snapshots() {
        return 0;
    }

    /** Returns how often this node has become the leader. */
    default long leaderships() {
        return 0;
    }

    /** Lets a system that polls use less of the processor while another one is measured. */
    default void rest(boolean resting) {}

    /**
     * Makes a write, with a payment in place of the command if the workload has rows. Waits without a time
     * limit: a timer for each call would be a cost of the harness.
     */
    default void write(byte[] command) throws Exception {
        writeAsync(Workload.HAS_ROWS ? Payments.encode(Payments.next()) : command)
                .get();
    }

    default void read() throws Exception {
        readAsync().get();
    }
}
