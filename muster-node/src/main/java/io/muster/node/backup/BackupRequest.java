package io.muster.node.backup;

import java.nio.ByteBuffer;

/**
 * A request from the node that writes a backup to another member.
 *
 * @param operation one of the constants, which also give the meaning of {@code number}
 * @param attempt identifies one attempt at one backup
 * @param group the id of the shard whose snapshot is requested
 */
public record BackupRequest(byte operation, long attempt, int group, long number) {
    public static final String TOPIC = "muster.backup";

    /**
     * The operation code that asks a node to take a snapshot of a shard and reply with its index, term and size. The
     * request's {@code number} field is the timeout in milliseconds.
     */
    static final byte OPEN = 0;

    /**
     * The operation code that asks a node for a chunk of the snapshot that it took for a backup. The request's {@code
     * number} field is the chunk's offset.
     */
    public static final byte READ = 1;

    public static final byte CLOSE = 2;

    /**
     * The operation code that asks a node to pause writes in all groups for a backup. The request's {@code number}
     * field is the length of the pause in milliseconds; 0 ends the pause.
     */
    static final byte PAUSE = 3;

    /**
     * The operation code that asks a node to prepare its replica of a shard for a backup snapshot. The request's {@code
     * number} field is the time limit for the whole snapshot, in milliseconds.
     */
    public static final byte PREPARE = 4;

    /**
     * The operation code that asks a node for a group's commit index. The request's {@code number} field is the timeout
     * in milliseconds.
     */
    public static final byte COMMIT_INDEX = 5;

    /**
     * The operation code that asks a node to start a snapshot for a backup. The request's {@code number} field is the
     * snapshot's log index.
     */
    public static final byte CAPTURE = 6;

    /**
     * Operation that waits until the snapshot requested earlier for this backup is stored, and returns its index, term
     * and size. The reply is empty if the snapshot could not be taken at the requested index.
     */
    public static final byte DESCRIBE = 7;

    static final int CHUNK_BYTES = 256 << 10;

    private static final int BYTES = 21;

    static BackupRequest decode(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        return new BackupRequest(in.get(), in.getLong(), in.getInt(), in.getLong());
    }

    public byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put(operation)
                .putLong(attempt)
                .putInt(group)
                .putLong(number)
                .array();
    }
}
