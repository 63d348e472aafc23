package io.muster.apply;

import org.jspecify.annotations.Nullable;

/** Tells the services how much heap the idempotency keys of a group take. A node's telemetry implements it. */
public interface KeySizes {
    /** Returns the heap bytes of a group's idempotency keys on this node, or 0 without a replica. It never blocks. */
    long keyBytes(String group);

    /** Returns whether this node's replica of a group has stored an idempotency key. */
    boolean holdsKey(String group, String key);

    /** Returns the result under an idempotency key in this node's replica, no bytes for a receipt, or null. */
    byte @Nullable [] resultOf(String group, String key);
}
