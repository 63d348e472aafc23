package io.muster.testing.sim;

import io.muster.ApplyContext;
import io.muster.raft.InvariantViolation;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import io.muster.testing.checker.Checkers;
import io.muster.testing.checker.NodeView;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Adapts the simulated state machine of one node incarnation to the applier. */
final class SimHandler implements CommandHandler {
    private final SimNode node;
    private final NodeView view;
    private final Checkers checkers;
    private final SimState state;

    SimHandler(SimNode node, int group, SimState state) {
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

    @Override
    public @Nullable String fault(byte[] command) {
        return state.fault(command);
    }

    @Override
    public long digest() {
        return state.digest();
    }

    @Override
    public @Nullable String unsavable() {
        return state.unsavable();
    }

    @Override
    public void save(OutputStream out) throws IOException {
        state.save(out);
    }

    @Override
    public void load(InputStream in) throws IOException {
        state.load(in);
    }

    @Override
    public @Nullable StateWriter freeze() {
        return state.freeze();
    }
}
