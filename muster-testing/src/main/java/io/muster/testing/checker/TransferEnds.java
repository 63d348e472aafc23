package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;

/**
 * Checks E5: a leadership transfer that does not complete within one election timeout is aborted, and the leader
 * accepts writes again.
 */
final class TransferEnds extends Checker {
    private static final class Transfer {
        private long successor;
        private long since;
        private long now;
    }

    private final PerNode<Transfer> transfers = new PerNode<>(Transfer::new);

    @Override
    public String id() {
        return "E5";
    }

    @Override
    public void started(NodeView node) {
        transfers.reset(node);
    }

    @Override
    @Only(Input.Tick.class)
    public void stepping(NodeView node, Input input) {
        if (input instanceof Input.Tick tick) {
            transfers.of(node).now = tick.now();
        }
    }

    @Override
    public void stepped(NodeView node) {
        Transfer transfer = transfers.of(node);
        long successor = node.status().successor();
        if (successor != transfer.successor) {
            transfer.successor = successor;
            transfer.since = transfer.now;
        }
        int timeoutTicks = node.config().timing().electionTicks();
        if (successor != 0 && transfer.now - transfer.since > timeoutTicks) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " has been transferring leadership to " + successor + " for "
                            + (transfer.now - transfer.since) + " ticks and accepts no writes");
        }
    }
}
