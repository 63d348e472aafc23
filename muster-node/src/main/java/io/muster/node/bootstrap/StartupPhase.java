package io.muster.node.bootstrap;

import io.muster.node.storage.NodeStorage;
import io.muster.transport.Transport;
import java.util.Optional;

/** What a node waits for before it can open its log. Not thread-safe. */
public sealed interface StartupPhase extends Transport.Receiver permits ClusterFormation, RestoreFormation, AutoRepair {
    /**
     * Looks at what has been answered, and asks whoever is to be asked.
     *
     * @param now monotonic time in nanoseconds
     * @return where this node belongs, as soon as it can open its data
     */
    Optional<NodeStorage.Origin> turn(long now);

    /** What is missing, in words. */
    String missing();
}
