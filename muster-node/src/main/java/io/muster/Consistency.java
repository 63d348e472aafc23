package io.muster;

/**
 * The consistency level of a read. Every level is served by the node on which the read is made, and none blocks writes
 * while it waits.
 */
public enum Consistency {
    /**
     * Sees every write acknowledged before the read began. Costs one quorum round trip, shared by all waiting reads.
     */
    LINEARIZABLE,
    /**
     * Gives the guarantee of {@link #LINEARIZABLE} as long as clock drift stays below {@code muster.clock.max-drift}.
     * The leader serves the read without a round trip while it holds a lease; a follower asks the leader. Without a
     * lease, the read is performed as {@code LINEARIZABLE}.
     */
    LEASE,
    /**
     * Guarantees read-your-writes and monotonic reads across nodes. A read waits only if this node has not yet applied
     * everything that the client's session has seen.
     */
    SESSION,
    /**
     * Sees a state no older than a given bound. Costs a round trip only if this node's state is not known to be that
     * recent. The node measures the age on its own clock from the time at which it asked the leader, so a delayed
     * message can only make the state appear older.
     */
    BOUNDED,
    /** Sees the state currently applied on this node. Works without a quorum. */
    LOCAL
}
