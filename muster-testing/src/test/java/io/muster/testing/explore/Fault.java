package io.muster.testing.explore;

import io.muster.raft.Message;

/** A deliberate bug in the driver of a replica, which shows that the search detects violations. */
interface Fault {
    /** The correct driver. */
    Fault NONE = new Fault() {};

    /** Alters an incoming message. */
    default Message arriving(Message message) {
        return message;
    }

    /** Alters an outgoing message, given the last index of the sender's log. */
    default Message leaving(Message message, long lastIndex) {
        return message;
    }

    /** Returns whether the disk reports writes as durable before they are. */
    default boolean lies() {
        return false;
    }

    /** Returns whether the single-node invariants are checked in addition to those between nodes. */
    default boolean looksInside() {
        return true;
    }
}
