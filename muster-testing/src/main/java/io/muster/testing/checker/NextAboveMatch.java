package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Status;
import java.util.List;

/** Checks S16: a follower's next index is above its match index and not beyond the leader's log. */
final class NextAboveMatch extends Checker {
    @Override
    public String id() {
        return "S16";
    }

    @Override
    public void leading(NodeView node) {
        List<Status.PeerStatus> peers = node.status().peers();
        for (int i = 0; i < peers.size(); i++) {
            Status.PeerStatus peer = peers.get(i);
            if (peer.next() <= peer.match() || peer.next() > node.status().last() + 1) {
                throw new InvariantViolation(
                        id(),
                        node.name() + " has peer state " + peer + ", but its log ends at "
                                + node.status().last());
            }
        }
    }
}
