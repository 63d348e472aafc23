package io.muster.apply;

/** Tells the services how much heap the idempotency keys of a group take. A node's telemetry implements it. */
public interface KeySizes {
    /** Returns the bytes of a group's keys on this node, or 0 without a replica. It does not block. */
    long keyBytes(String group);
}
