package io.muster.node.groups;

import io.muster.node.client.GroupHandle;
import io.muster.node.client.Watches;
import io.muster.node.loop.GroupDriver;
import io.muster.node.membership.LeaderBalancer;
import io.muster.node.peer.NodeContext;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.storage.GroupIds;
import io.muster.raft.Input;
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

    public boolean isCatalog() {
        return driver.id() == GroupIds.CATALOG;
    }

    /** Tells a new replica which peers this node reaches, because those events are not repeated. */
    void meetPeers(NodeContext node) {
        for (long peer : node.knownMembers().members().keySet()) {
            if (node.connected(peer)) {
                driver.onPeerChange(new Input.PeerReachable(peer));
            }
            if (node.alive(peer)) {
                driver.onPeerChange(new Input.PeerSilent(peer, false));
            }
        }
    }
}
