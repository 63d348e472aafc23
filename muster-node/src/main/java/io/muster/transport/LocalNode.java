package io.muster.transport;

import io.muster.config.ClientIds;
import io.muster.wire.ClusterId;
import io.muster.wire.NodeKey;
import java.util.List;

/**
 * The identity that this node sends in every handshake.
 *
 * @param nodeId its id
 * @param cluster its cluster; {@link ClusterId#UNKNOWN} connects only with others that do not know theirs either
 * @param givenUp the clusters that were abandoned by forced recovery from this node's data, oldest first
 * @param clusterName {@code muster.cluster.name}
 * @param incarnation a number that changes with every restart
 * @param schema fingerprint of its replicated commands, 0 if there is nothing to compare
 */
public record LocalNode(
        String nodeId, ClusterId cluster, List<ClusterId> givenUp, String clusterName, long incarnation, long schema) {
    /** Copies the list of former cluster ids, and checks that the node id and the cluster name are not blank. */
    public LocalNode {
        givenUp = List.copyOf(givenUp);
        if (nodeId.isBlank() || clusterName.isBlank()) {
            throw new IllegalArgumentException(
                    "node id '" + nodeId + "' and cluster name '" + clusterName + "' must not be blank");
        }
    }

    /** Returns the 64-bit hash of this node's id; see {@link NodeKey}. */
    public long key() {
        return NodeKey.of(nodeId);
    }

    /** Returns whether this node is a client, which only dials. */
    public boolean isClient() {
        return ClientIds.isClient(nodeId);
    }
}
