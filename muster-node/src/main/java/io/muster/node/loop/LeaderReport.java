package io.muster.node.loop;

import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Status;

/**
 * What the leader of a placed shard tells all nodes of the cluster.
 *
 * @param leader its node key, or 0 in {@link #NONE}
 * @param commit its last committed entry, which is of its own term
 * @param members its newest configuration
 * @param settled whether that configuration is committed and not joint
 */
public record LeaderReport(long leader, EntryId commit, Membership members, boolean settled) {
    /** The state before the first report. */
    public static final LeaderReport NONE = new LeaderReport(0, EntryId.ZERO, Membership.NONE, false);

    /** Returns the report of a leader that has committed an entry of its term. */
    public static LeaderReport of(Status leading) {
        return new LeaderReport(
                leading.leader(),
                new EntryId(leading.commit(), leading.term()),
                leading.membership(),
                leading.membershipIndex() <= leading.commit()
                        && !leading.membership().electorate().joint()
                        // Until its next heartbeat, the leader would refill the log of a removed node that drops it.
                        && leading.peers().stream()
                                .allMatch(peer -> leading.membership().member(peer.peer()) != null));
    }

    /** Returns whether a node is certainly no member as of {@link #commit}. */
    public boolean excludes(long node) {
        return settled && members.member(node) == null;
    }
}
