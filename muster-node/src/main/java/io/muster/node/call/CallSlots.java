package io.muster.node.call;

import io.muster.CommandId;
import io.muster.MusterException;
import org.jspecify.annotations.Nullable;

/** The capacity for open calls: that of a node, or a view of it with a reserve. Thread-safe. */
public sealed interface CallSlots permits CallLimiter, ReservedSlots {
    /** Takes capacity without waiting. Returns the refusal, or null if the caller must later {@link #leave}. */
    @Nullable
    MusterException enter(int size, @Nullable CommandId id);

    /** Takes capacity, and may wait for it until the monotonic time {@code deadline}. */
    @Nullable
    MusterException enter(int size, @Nullable CommandId id, long deadline);

    void leave(int size);

    /** Returns whether half of the node's calls or bytes are taken. */
    boolean isHalfFull();
}
