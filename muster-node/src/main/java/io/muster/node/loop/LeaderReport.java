package io.muster.node.loop;

import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Status;

/**
 * The leader and members of a shard, which its leader sends to all nodes, including those without a replica.
 *
 * @param leader the leader's node key, or 0 in {@link #NONE}
 * @param commit the last committed entry, which belongs to the leader's term
 * @param members the shard's newest configuration
 * @param settled whether that configuration is committed and not joint
 * @param quorumContact on a client, the tick at which the leader last heard from its quorum; otherwise negative
 */
public record LeaderReport(long leader, EntryId commit, Membership members, boolean settled, long quorumContact) {
    /** An empty report, which means that this node does not know the Raft group's leader and members yet. */
    public static final LeaderReport NONE = new LeaderReport(0, EntryId.ZERO, Membership.NONE, false);

    public LeaderReport(long leader, EntryId commit, Membership members, boolean settled) {
        this(leader, commit, members, settled, -1);
    }

    /**
     * Creates the message in which a shard's leader tells all nodes who leads the shard and who its members are. {@code
     * leading} is the leader's Raft status. The leader must have committed an entry of its current term.
     */
    public static LeaderReport of(Status leading) {
        return new LeaderReport(
                leading.leader(),
                new EntryId(leading.commit(), leading.term()),
                leading.membership(),
                leading.membershipIndex() <= leading.commit()
                        && !leading.membership().electorate().joint()
                        // A removal is not settled while the leader still lists the node as a peer. Until its next
                        // heartbeat, the leader would refill the log that the removed node has dropped.
                        && leading.peers().stream()
                                .allMatch(peer -> leading.membership().member(peer.peer()) != null));
    }

    /**
     * Returns whether this report from a group's leader proves that {@code node} was not a member as of the report's
     * commit index.
     */
    public boolean excludes(long node) {
        return settled && members.member(node) == null;
    }
}
