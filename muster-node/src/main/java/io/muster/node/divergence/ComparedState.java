package io.muster.node.divergence;

import io.muster.raft.Payload;
import io.muster.spi.CommandHandler;

/** The state of one replica, as the divergence checks use it. */
public interface ComparedState {
    CommandHandler handler();

    /** Returns whether the state can be compared and sent now. A standby has none, and a switch may replace it. */
    default boolean isComparable() {
        return true;
    }

    /** Returns whether the group has an active release, so that all replicas apply an entry with the same code. */
    default boolean hasActiveRelease() {
        return false;
    }

    /** Returns the group's encoded Raft membership as of the last applied entry. */
    Payload members();

    /**
     * Returns the index of the last applied entry. The value is exact even while a batch of entries is being applied.
     */
    long lastIndex();

    /** Returns whether a member is known to be on standby, so that it applies no commands. Thread-safe. */
    default boolean isOnStandby(long member) {
        return false;
    }

    /** Sets whether other replicas must serve the reads, because this one hashes a large state. */
    default void hashing(boolean now) {}
}
