package io.muster.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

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
        long key = ByteBuffer.wrap(sha256(nodeId)).getLong() & Long.MAX_VALUE;
        if (key == 0) {
            throw new IllegalArgumentException("node id '" + nodeId + "' maps to the reserved key 0; choose another");
        }
        return key;
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must have SHA-256", e);
        }
    }
}
