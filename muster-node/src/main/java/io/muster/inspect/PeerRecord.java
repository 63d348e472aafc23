package io.muster.inspect;

import java.nio.ByteBuffer;

/**
 * What a node stored about a peer when it last met it. The record survives restarts of both nodes.
 *
 * @param directoryId the id of the peer's data directory, or 0 if the node has never met the peer
 * @param starts how often the peer had started with that directory
 * @param sharedServices a hash of the commands of Muster's services that both knew, or 0 if that is unknown
 * @param ownServices the same hash of all such commands that the node knows now
 */
public record PeerRecord(long directoryId, long starts, int sharedServices, int ownServices) {
    /** The topic of the request for a record. Its body is the peer's id in UTF-8. */
    public static final String TOPIC = "muster.peer-record";

    private static final int BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

    /** Decodes the reply to a {@code TOPIC} request. Ignores any bytes that a later version appends. */
    public static PeerRecord decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new PeerRecord(in.getLong(), in.getLong(), in.getInt(), in.getInt());
    }

    /** Encodes this record as the reply to a {@code TOPIC} request. */
    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .putLong(directoryId)
                .putLong(starts)
                .putInt(sharedServices)
                .putInt(ownServices)
                .array();
    }

    /** Returns whether two records describe the same start of a peer. */
    public boolean isSameStart(PeerRecord other) {
        return directoryId == other.directoryId && starts == other.starts;
    }
}
