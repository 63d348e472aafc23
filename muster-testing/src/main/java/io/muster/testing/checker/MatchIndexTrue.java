package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks S15: the entries up to a leader's match index for a follower are durable on that follower and equal to the
 * leader's. A leader that has not yet learned of a later term is exempt, because the follower may since have truncated
 * its log.
 */
final class MatchIndexTrue extends Checker {
    private final List<? extends NodeView> nodes;
    private final PerNode<long[]> cuts = new PerNode<>(() -> new long[] {-1});

    MatchIndexTrue(List<? extends NodeView> nodes) {
        this.nodes = nodes;
    }

    @Override
    public String id() {
        return "S15";
    }

    @Override
    public void leading(NodeView node) {
        List<Status.PeerStatus> now = node.status().peers();
        List<Status.PeerStatus> old = node.before().peers();
        for (int i = 0; i < now.size(); i++) {
            Status.PeerStatus peer = now.get(i);
            boolean same = old.size() == now.size()
                    && old.get(i).peer() == peer.peer()
                    && old.get(i).match() == peer.match();
            if (peer.match() > 0 && !same) {
                check(node, peer);
            }
        }
    }

    @Override
    public void forced(NodeView node) {
        long[] known = cuts.of(node);
        if (known[0] == node.journal().cuts()) {
            return;
        }
        known[0] = node.journal().cuts();
        for (NodeView leader : nodes) {
            if (leader.running() && leader.status().role() == Role.LEADER) {
                for (Status.PeerStatus peer : leader.status().peers()) {
                    if (peer.peer() == node.key()) {
                        check(leader, peer);
                    }
                }
            }
        }
    }

    private @Nullable NodeView find(long key) {
        for (NodeView node : nodes) {
            if (node.key() == key) {
                return node;
            }
        }
        return null;
    }

    private void check(NodeView leader, Status.PeerStatus peer) {
        NodeView follower = find(peer.peer());
        if (follower == null) {
            throw new InvariantViolation(id(), leader.name() + " replicates to unknown node " + peer.peer());
        }
        Journal journal = follower.journal();
        boolean current = journal.durableState().term() <= leader.status().term();
        if (current && !journal.held(leader.journal().issued(), peer.match())) {
            throw new InvariantViolation(
                    id(),
                    leader.name() + " leads term " + leader.status().term() + " and believes that " + follower.name()
                            + " holds " + leader.journal().issued().idAt(peer.match()) + ", but the disk there ends at "
                            + journal.durable().idAt(journal.durable().last()) + " and holds "
                            + journal.durable()
                                    .idAt(Math.min(
                                            peer.match(), journal.durable().last())));
        }
    }
}
