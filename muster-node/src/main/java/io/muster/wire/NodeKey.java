package io.muster.wire;

import io.muster.platform.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Derives the number that identifies a node in the Raft core, the log and the wire protocol. It depends only on the
 * node id, so it needs no registry and does not change with the address.
 */
public final class NodeKey {
    private NodeKey() {}

    /**
     * Returns the positive key of a node id: the first 8 bytes of its SHA-256 hash, with the sign bit cleared.
     *
     * @throws IllegalArgumentException if the id is blank or, with odds of one in 2^63, maps to 0
     */
    public static long of(String nodeId) {
        if (nodeId.isBlank()) {
            throw new IllegalArgumentException("a node id must not be blank");
        }
        byte[] hash = Sha256.newDigest().digest(nodeId.getBytes(StandardCharsets.UTF_8));
        long key = ByteBuffer.wrap(hash).getLong() & Long.MAX_VALUE;
        if (key == 0) {
            throw new IllegalArgumentException("node id '" + nodeId + "' maps to the reserved key 0; choose another");
        }
        return key;
    }
}
