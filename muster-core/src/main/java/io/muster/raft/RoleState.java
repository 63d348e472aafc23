package io.muster.raft;

import java.util.List;

/**
 * The state and input handlers of one Raft role. An instance is created on each role transition and dropped on the
 * next, so state from an earlier leadership or election cannot be reused. Each handler returns the replica's next role
 * state, either itself or a new one. Messages that reach a handler carry the current term.
 */
sealed interface RoleState permits Follower, Candidate, Leader {
    /** What to call it. */
    Role role();

    /** Time has passed. */
    RoleState onTick();

    /** The first tick at which {@link #onTick} may do something, unless something else happens before. */
    long due();

    /** A leader of this term speaks. */
    RoleState onAppend(Message.Append message);

    /** A leader of this term speaks. */
    RoleState onHeartbeat(Message.Heartbeat message);

    /** A leader of this term speaks. */
    RoleState onSnapshotOffer(Message.SnapshotOffer message);

    /** The leader of this term wants this replica to lead. */
    RoleState onTimeoutNow(Message.TimeoutNow message);

    /** A follower answers. */
    RoleState onAppendReply(Message.AppendReply message);

    /** A follower answers. */
    RoleState onHeartbeatReply(Message.HeartbeatReply message);

    /** A voter answers. */
    RoleState onVoteReply(Message.VoteReply message);

    /** A follower wants a read index. */
    RoleState onReadIndex(Message.ReadIndex message);

    /** Callers want entries appended. */
    RoleState onProposed(List<Proposal> proposals);

    /** A caller wants a read index; a lease of the leader may be good enough. */
    RoleState onReadAsked(long read, boolean lease);

    /** Somebody wants other members. */
    RoleState onMembershipAsked(long request, List<Membership.Change> changes);

    /** Somebody wants another leader. */
    RoleState onTransferAsked(long request, long target);

    /** More writes are durable. */
    RoleState onPersisted();

    /** Old entries for a follower have been read. */
    RoleState onFetched(long reader, List<Entry> entries);

    /** A connection broke. */
    RoleState onUnreachable(long peer);

    /** A connection was made. */
    RoleState onReachable(long peer);

    /** The node of a peer has fallen silent, or speaks again. */
    void onSilent(long peer, boolean silent);

    /** The node had no turn since a tick, and heard nobody. A group that is not silent notices that anyway. */
    default RoleState onStoodStill(long since) {
        return this;
    }

    /** Somebody wants a vote of a group that is silent. */
    void onDisturbed(long by);

    /** The part ends: answer whoever still waits for it. */
    void leave();
}
