package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.util.List;
import java.util.Set;

/**
 * Checks S22: in-flight counters are never negative, and are 0 when the cluster is idle. They count a replica's bytes,
 * reads, messages and writes, and what a leader has sent to working followers.
 */
final class CountersReturn extends Checker {
    @Override
    public String id() {
        return "S22";
    }

    @Override
    public void stepped(NodeView node) {
        Status.Backlog now = node.status().backlog();
        if ((now.uncommitted() | now.reads() | now.held() | now.writes() | now.applying()) < 0) {
            throw negativeCounter(node);
        }
    }

    @Override
    public void leading(NodeView leader) {
        List<Status.PeerStatus> peers = leader.status().peers();
        for (int i = 0; i < peers.size(); i++) {
            if (peers.get(i).inflight() < 0) {
                throw negativeCounter(leader);
            }
        }
    }

    private InvariantViolation negativeCounter(NodeView node) {
        return new InvariantViolation(id(), node.name() + " has a negative in-flight counter: " + node.status());
    }

    @Override
    public void resting(NodeView node, Set<Long> working) {
        Status status = node.status();
        boolean idle = status.backlog().equals(Status.Backlog.NONE);
        for (Status.PeerStatus peer : status.peers()) {
            boolean reached = peer.inflight() == 0 && peer.next() == peer.match() + 1;
            idle &= status.role() != Role.LEADER || reached || !working.contains(peer.peer());
        }
        if (!idle) {
            throw new InvariantViolation(id(), node.name() + " is idle, but has work in flight: " + status);
        }
    }
}
