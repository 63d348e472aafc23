package io.muster.node.loop;

import io.muster.NoQuorumException;
import io.muster.node.peer.NodePorts;
import io.muster.node.write.WriteRouter;
import io.muster.raft.Membership;

/** Fails a group's pending calls early if the node is about to stop and cannot reach the group's quorum. */
public final class Abandonment {
    private Abandonment() {}

    /**
     * Returns true if the group's pending calls should fail now instead of waiting. That is the case if this node is
     * about to stop and can reach neither a leader on another node nor a quorum. Thread-safe.
     */
    public static boolean applies(NodePorts node, PublishedStatus seen) {
        if (!node.stopAnnounced()) {
            return false;
        }
        LeaderReport remote = seen.remote();
        long leader = remote == null ? seen.status().leader() : remote.leader();
        Membership members = remote == null ? seen.status().membership() : remote.members();
        return (leader == node.self() || !node.alive(leader))
                && members.electorate().blockedBy(voter -> !node.alive(voter));
    }

    /**
     * Fails the group's pending writes and reads if the node is about to stop and cannot reach a quorum. Runs on the
     * event loop.
     */
    static void endCalls(NodePorts node, PublishedStatus seen, WriteRouter writes, PendingReads reads, long now) {
        if (applies(node, seen)) {
            writes.expireAll(now);
            reads.close(new NoQuorumException(
                    "this node is stopping and reaches no majority",
                    node.config().timing().electionTimeout(),
                    null));
        }
    }
}
