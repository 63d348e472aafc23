package io.muster.node.loop;

import io.muster.NoQuorumException;
import io.muster.node.peer.NodePorts;
import io.muster.node.write.WriteRouter;
import io.muster.raft.Membership;

/** Ends the waits of a node that is about to stop for a group whose quorum it cannot reach. */
public final class Abandonment {
    private Abandonment() {}

    /** Returns whether the node has given up the group; on any thread. */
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

    /** Fails the group's writes and reads if the node has given it up; on the loop. */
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
