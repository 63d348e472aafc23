package io.muster.node.client;

import io.muster.Member;
import io.muster.node.env.NodeEnvironment;
import io.muster.node.loop.GroupDriver;
import io.muster.node.state.GroupStateMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link GroupView} of a group on a running node. */
public record RunningGroupView(
        GroupDriver driver, GroupStateMachine state, StatusView view, NodeEnvironment environment)
        implements GroupView {
    @Override
    public @Nullable String leader() {
        return view.leader(driver.snapshot(), environment.nanoTime());
    }

    @Override
    public long leadingTerm() {
        return view.leadingTerm(driver.snapshot(), environment.nanoTime());
    }

    @Override
    public @Nullable String reason() {
        return view.reason(driver.snapshot(), state, environment.nanoTime());
    }

    @Override
    public boolean reached(long member) {
        return view.reached(driver.snapshot(), member);
    }

    @Override
    public List<Member> members() {
        return view.inContact(driver.snapshot(), environment.nanoTime());
    }

    @Override
    public long committed() {
        return Math.max(driver.snapshot().status().commit(), state.applied());
    }

    @Override
    public long applied() {
        return state.applied();
    }
}
