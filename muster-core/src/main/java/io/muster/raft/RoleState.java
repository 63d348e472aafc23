package io.muster.raft;

import java.util.List;

/**
 * The state and input handlers of one Raft role. An instance is created on each role transition and dropped on the
 * next, so state from an earlier leadership or election cannot be reused. Each handler returns the replica's next role
 * state, either itself or a new one. Messages that reach a handler carry the current term. The default
 * handlers ignore their input.
 */
sealed interface RoleState permits NonLeader, Leader {
    Role role();

    RoleState onTick();

    /** Returns the first tick at which {@link #onTick} has work, provided that no other input arrives earlier. */
    long due();

    RoleState onAppend(Message.Append message);

    RoleState onHeartbeat(Message.Heartbeat message);

    RoleState onSnapshotOffer(Message.SnapshotOffer message);

    /** Handles the leader's request that this replica campaign immediately. */
    RoleState onTimeoutNow(Message.TimeoutNow message);

    default RoleState onAppendReply(Message.AppendReply message) {
        return this;
    }

    RoleState onHeartbeatReply(Message.HeartbeatReply message);

    default RoleState onVoteReply(Message.VoteReply message) {
        return this;
    }

    /** Handles a follower's request for a read index. */
    RoleState onReadIndex(Message.ReadIndex message);

    /** Handles a request to append entries. */
    RoleState onProposed(List<Proposal> proposals);

    /** Handles a local request for a read index. If {@code lease} is true, the leader's lease may confirm it. */
    RoleState onReadAsked(long read, boolean lease);

    RoleState onMembershipAsked(long request, List<Membership.Change> changes);

    RoleState onTransferAsked(long request, long target);

    /** Called when more writes have become durable. */
    RoleState onPersisted();

    /**
     * Handles log entries that were read back from storage so that they can be sent to a lagging follower. {@code
     * reader} is the node key of that follower.
     */
    default RoleState onFetched(long reader, List<Entry> entries) {
        return this;
    }

    /** Called when the connection to a peer breaks. */
    RoleState onUnreachable(long peer);

    /** Called when a connection to a peer is established. */
    RoleState onReachable(long peer);

    /** Called when a peer's node stops sending or starts sending again; see {@link Input.PeerSilent}. */
    void onSilent(long peer, boolean silent);

    /**
     * Called when this node's process resumes from a pause that began at the tick {@code since}. The default does
     * nothing, because an active group notices the pause when its election timeouts expire. An idle group has suspended
     * its heartbeats and those timeouts, so its replicas must react here.
     */
    default RoleState onPaused(long since) {
        return this;
    }

    /** Called when the node {@code by} requests a vote while heartbeats are suspended because the group is idle. */
    void onVoteWhileQuiescent(long by);

    /**
     * Called when the replica leaves this Raft role. Answers any requests that are still waiting in the role, such as a
     * leader's unconfirmed reads. The other roles have none.
     */
    default void leave() {}
}
