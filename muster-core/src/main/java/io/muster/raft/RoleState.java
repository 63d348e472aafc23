package io.muster.raft;

import java.util.List;

/**
 * The state and input handlers of one Raft role. An instance is created on each role transition and dropped on the
 * next, so state from an earlier leadership or election cannot be reused. Each handler returns the replica's next role
 * state, either itself or a new one. Messages that reach a handler carry the current term.
 */
sealed interface RoleState permits Follower, Candidate, Leader {
    Role role();

    RoleState onTick();

    /** The first tick at which {@link #onTick} may do something, unless something else happens before. */
    long due();

    RoleState onAppend(Message.Append message);

    RoleState onHeartbeat(Message.Heartbeat message);

    RoleState onSnapshotOffer(Message.SnapshotOffer message);

    /** The leader of this term wants this replica to lead. */
    RoleState onTimeoutNow(Message.TimeoutNow message);

    RoleState onAppendReply(Message.AppendReply message);

    RoleState onHeartbeatReply(Message.HeartbeatReply message);

    RoleState onVoteReply(Message.VoteReply message);

    /** A follower wants a read index. */
    RoleState onReadIndex(Message.ReadIndex message);

    /** Callers want entries appended. */
    RoleState onProposed(List<Proposal> proposals);

    /** A caller wants a read index; a lease of the leader may be good enough. */
    RoleState onReadAsked(long read, boolean lease);

    RoleState onMembershipAsked(long request, List<Membership.Change> changes);

    RoleState onTransferAsked(long request, long target);

    /** More writes are durable. */
    RoleState onPersisted();

    /** Old entries for a follower have been read. */
    RoleState onFetched(long reader, List<Entry> entries);

    /** A connection broke. */
    RoleState onUnreachable(long peer);

    /** A connection was made. */
    RoleState onReachable(long peer);

    /** Handles {@link Input.PeerSilent}. */
    void onSilent(long peer, boolean silent);

    /** Handles a pause of this node since the given tick. Only a quiescent group must react; others time out. */
    default RoleState onStoodStill(long since) {
        return this;
    }

    /** Handles a vote request that arrives while the group is quiescent. */
    void onDisturbed(long by);

    /** Answers all pending requests when this role ends. */
    void leave();
}
