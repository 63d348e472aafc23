package io.muster.testing.checker;

import io.muster.testing.checker.WriteHistory.Effect;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An invariant on client-visible behaviour. It is notified of requests, applied commands and responses, and throws
 * {@link io.muster.raft.InvariantViolation} when a guarantee is violated.
 */
interface CallChecker extends Invariant {
    /**
     * The result of a read.
     *
     * @param client the number of the reading client
     * @param demanded the lowest log index that the consistency level allows the read to see
     * @param forward whether the consistency level guarantees monotonic reads
     * @param value the serial number of the write that was read, or 0 if the key was absent
     * @param position the applied index at which the read ran
     */
    record Observation(int client, long demanded, boolean forward, int key, long value, long position) {
        @Override
        public String toString() {
            return "client " + client + " read " + value + " from key " + key + " at " + position;
        }
    }

    /** Called when a client starts a write. */
    default void invoked(long serial, int client, int key) {}

    /**
     * Called when a node applies a client's write. It is not called for a retry that the node recognizes as a
     * duplicate.
     *
     * @param known the outcome recorded when the same write was applied on another node or before a restart, or null if
     *     this is the first time
     */
    default void executed(NodeView node, Effect effect, @Nullable Effect known) {}

    /** Called when a write is acknowledged, with its log index and the value that it replaced. */
    default void acknowledged(long serial, long index, long before) {}

    /** Called when a write fails with outcome DEFINITE, which promises that it never takes effect. */
    default void failed(long serial) {}

    /**
     * Called when the client's write with the given serial number ends without the client learning whether it took
     * effect.
     */
    default void unknown(long serial) {}

    /** Called when a read is answered. */
    default void read(Observation seen) {}

    /**
     * Checks the key-value state of a node that has caught up against the recorded client writes. {@code scan} returns
     * the node's value for a key, or 0 if the key is absent.
     */
    default void scanned(NodeView node, IntToLongFunction scan) {}
}
