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
     * A read was answered.
     *
     * @param client who read
     * @param demanded index that its level promises to see at least
     * @param forward whether its level promises that the client never goes back
     * @param key what it read
     * @param value serial that it saw, 0 if the key was absent
     * @param position index that the state had reached
     */
    record Observation(int client, long demanded, boolean forward, int key, long value, long position) {
        @Override
        public String toString() {
            return "client " + client + " read " + value + " from key " + key + " at " + position;
        }
    }

    /** A client asks for a write. */
    default void invoked(long serial, int client, int key) {}

    /**
     * Called when a node applies a write, except for a deduplicated retry.
     *
     * @param known the effect of the same write on another node or incarnation, or null
     */
    default void executed(NodeView node, Effect effect, @Nullable Effect known) {}

    /** A write was acknowledged, with its position and the predecessor of its value. */
    default void acknowledged(long serial, long index, long before) {}

    /** A caller was told that a write will never take effect: DEFINITE. */
    default void failed(long serial) {}

    /** Called when a write fails with outcome UNKNOWN. */
    default void unknown(long serial) {}

    /** A read was answered. */
    default void read(Observation seen) {}

    /** A node that has caught up is compared with the history; {@code scan} tells the value of a key, 0 if absent. */
    default void scanned(NodeView node, IntToLongFunction scan) {}
}
