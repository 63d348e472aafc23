package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import java.util.List;

/**
 * Checks E4: the target of a leadership transfer is told to campaign only when it holds the leader's whole log durably.
 */
final class TransferToComplete extends Checker {
    private final List<? extends NodeView> nodes;

    TransferToComplete(List<? extends NodeView> nodes) {
        this.nodes = nodes;
    }

    @Override
    public String id() {
        return "E4";
    }

    @Override
    @Only(Message.TimeoutNow.class)
    public void sending(NodeView leader, Message message) {
        if (!(message instanceof Message.TimeoutNow now)
                || now.term() != leader.status().term()) {
            return;
        }
        Ledger log = leader.journal().issued();
        for (NodeView node : nodes) {
            // A later leader may have truncated the target's log. The target then ignores this message.
            boolean cut = node.journal().durableState().term() > now.term()
                    && node.journal().gaveUp(log, now.last().index());
            if (node.key() == now.to()
                    && !cut
                    && !node.journal().held(log, now.last().index())) {
                throw new InvariantViolation(
                        id(),
                        leader.name() + " tells " + node.name() + " to lead after " + now.last()
                                + ", but the disk there ends at "
                                + node.journal()
                                        .durable()
                                        .idAt(node.journal().durable().last()));
            }
        }
    }
}
