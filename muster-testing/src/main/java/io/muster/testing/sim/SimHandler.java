package io.muster.testing.sim;

import io.muster.ApplyContext;
import io.muster.apply.handler.ForwardingHandler;
import io.muster.raft.InvariantViolation;
import io.muster.testing.checker.Checkers;
import io.muster.testing.checker.NodeView;

/** Adapts the simulated state machine of one node incarnation to the applier. */
final class SimHandler extends ForwardingHandler {
    private final SimNode node;
    private final NodeView view;
    private final Checkers checkers;
    private final SimState state;

    SimHandler(SimNode node, int group, SimState state) {
        super(state);
        this.node = node;
        this.view = node.view(group);
        this.checkers = node.world().groups().get(group).checkers();
        this.state = state;
    }

    @Override
    public byte[] apply(byte[] command, ApplyContext context) {
        node.pass(Failpoint.APPLY_COMMAND);
        node.count("applied: RESULT");
        try {
            byte[] result = state.apply(command, context);
            checkers.executed(view, context.index(), state.digest());
            return result;
        } catch (InvariantViolation broken) {
            node.scheduler().fail(broken);
            throw broken;
        }
    }
}
