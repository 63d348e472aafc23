package io.muster.node.bootstrap;

import io.muster.node.storage.NodeStorage;
import java.util.Optional;

/** A phase of startup in which a node waits for answers from its peers before it opens its log. Not thread-safe. */
public sealed interface StartupPhase extends ProbeReceiver permits ClusterFormation, RestoreFormation, AutoRepair {
    /**
     * Checks whether the peers' answers allow this node to bootstrap or join a cluster, and asks the peers again when
     * that is due.
     *
     * @param now monotonic time in nanoseconds
     * @return the cluster to bootstrap or join, or empty while the node must keep waiting
     */
    Optional<NodeStorage.Origin> poll(long now);

    /** Returns a message for the operator that says what the node is waiting for before its startup can continue. */
    String waitReason();

    /** Returns whether the phase ends as soon as all nodes of a fixed list have started. */
    default boolean formsListedPeers() {
        return false;
    }
}
