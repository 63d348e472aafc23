package io.muster.testing.explore;

import io.muster.raft.Message;

/** A deliberate mistake between a replica and the rest of its node, to prove that the search notices. */
interface Fault {
    /** No mistake. */
    Fault NONE = new Fault() {};

    /** Alters an incoming message. */
    default Message arriving(Message message) {
        return message;
    }

    /** Alters an outgoing message, given the last index of the sender's log. */
    default Message leaving(Message message, long lastIndex) {
        return message;
    }

    /**
     * Whether the disk reports writes before they are durable.
     *
     * @return true for a disk that lies
     */
    default boolean lies() {
        return false;
    }

    /** Returns whether the single-node invariants are checked in addition to those between nodes. */
    default boolean looksInside() {
        return true;
    }
}
