package io.muster.log;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The node and cluster that own a data directory.
 *
 * @param clusterId the cluster id; all zero bits while it is unknown
 * @param nodeId configured id of the node, 1 to 255 bytes of UTF-8
 * @param nodeKey the positive number that represents the node id in records and messages
 */
public record LogOwner(UUID clusterId, String nodeId, long nodeKey) {
    /** Checks that the node id has 1 to 255 bytes in UTF-8, and that its numeric hash, {@code nodeKey}, is positive. */
    public LogOwner {
        int bytes = nodeId.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > 255) {
            throw new IllegalArgumentException("node id of " + bytes + " bytes: 1 to 255 are allowed");
        }
        if (nodeKey < 1) {
            throw new IllegalArgumentException("node key " + nodeKey + " of node '" + nodeId + "' is not positive");
        }
    }
}
