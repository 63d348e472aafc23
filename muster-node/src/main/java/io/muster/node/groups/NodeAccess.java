package io.muster.node.groups;

import io.muster.ClusterStatus;
import io.muster.Requests;
import io.muster.node.events.EventHub;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.NodeContext;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.threads.NodeEnvironment;
import io.muster.snapshot.SnapshotStore;
import java.util.function.Consumer;

/**
 * The parts of a running node that its groups' background components use from their own threads.
 *
 * @param halt halts the node
 */
public record NodeAccess(
        NodeContext ports,
        NodeLoop loop,
        Requests requests,
        NodeHost host,
        SnapshotStore snapshots,
        EventHub events,
        Consumer<Throwable> halt) {

    public NodeHealth health() {
        return ports.health();
    }

    public NodeEnvironment environment() {
        return host.environment();
    }

    /** Returns whether the node has stopped or halted. */
    public boolean hasEnded() {
        return health().failure() != null || health().phase() == ClusterStatus.Phase.STOPPED;
    }
}
