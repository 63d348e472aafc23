package io.muster.node.groups;

import io.muster.node.client.GroupHandle;
import io.muster.node.client.Watches;
import io.muster.node.loop.GroupDriver;
import io.muster.node.membership.LeaderBalancer;
import io.muster.node.state.GroupStateMachine;
import io.muster.raft.Status;

/**
 * The components of one group that runs on this node.
 *
 * @param driver runs on the event loop
 * @param state is changed by the applier
 * @param handle is used by callers
 * @param watches conditions that callers wait for
 */
public record LocalGroup(GroupDriver driver, GroupStateMachine state, GroupHandle handle, Watches watches)
        implements LeaderBalancer.Movable {
    @Override
    public Status status() {
        return driver.published().status();
    }

    @Override
    public void transferTo(long node) {
        driver.coordinator().placement().yieldTo(node);
    }
}
