package io.muster.node.client;

import io.muster.Member;
import io.muster.node.loop.GroupDriver;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.threads.NodeEnvironment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link GroupView} of a group on a running node. */
public record RunningGroupView(
        GroupDriver driver, GroupStateMachine state, StatusView view, NodeEnvironment environment)
        implements GroupView {
    @Override
    public @Nullable String leader() {
        return view.leader(driver.published(), environment.nanoTime());
    }

    @Override
    public long leadingTerm() {
        return view.leadingTerm(driver.published(), environment.nanoTime());
    }

    @Override
    public @Nullable String reason() {
        return view.reason(driver.published(), state, environment.nanoTime());
    }

    @Override
    public boolean reached(long member) {
        return view.reached(driver.published(), member);
    }

    @Override
    public List<Member> members() {
        return view.inContact(driver.published(), environment.nanoTime());
    }

    @Override
    public long committed() {
        return Math.max(driver.published().status().commit(), state.applied());
    }

    @Override
    public long applied() {
        return state.applied();
    }
}
