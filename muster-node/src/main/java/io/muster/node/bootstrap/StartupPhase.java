package io.muster.node.bootstrap;

import io.muster.node.storage.NodeStorage;
import io.muster.transport.Transport;
import java.util.Optional;

/** A phase of startup in which a node waits for answers from its peers before it opens its log. Not thread-safe. */
public sealed interface StartupPhase extends Transport.Receiver permits ClusterFormation, RestoreFormation, AutoRepair {
    /**
     * Evaluates the answers so far and sends the probes that are due.
     *
     * @param now monotonic time in nanoseconds
     * @return how this node enters its cluster, or empty while it must wait
     */
    Optional<NodeStorage.Origin> poll(long now);

    /** Describes what the node is waiting for. */
    String waitReason();
}
