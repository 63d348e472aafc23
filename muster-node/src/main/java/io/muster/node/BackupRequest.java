package io.muster.node;

import java.nio.ByteBuffer;

/**
 * A request from the node that writes a backup to another member.
 *
 * @param operation one of the constants, which also give the meaning of {@code number}
 * @param attempt identifies one attempt at one backup
 * @param group the id of the shard whose snapshot is requested
 */
record BackupRequest(byte operation, long attempt, int group, long number) {
    static final String TOPIC = "muster.backup";

    /**
     * The request topic that nodes of the previous Muster release use to fetch a snapshot for a backup. They send only
     * the operations {@link #OPEN}, {@link #READ} and {@link #CLOSE}.
     */
    static final String OLD_TOPIC = "muster.placement.snapshot";

    /**
     * Operation that takes a snapshot of a shard's current state and returns the snapshot's index, term and size.
     * {@code number} is the timeout in milliseconds.
     */
    static final byte OPEN = 0;

    /** Operation that returns the snapshot chunk at offset {@code number}. */
    static final byte READ = 1;

    static final byte CLOSE = 2;

    /** Operation that pauses the writes of all groups for {@code number} milliseconds; 0 ends the pause. */
    static final byte PAUSE = 3;

    /**
     * Operation that asks the receiving node to get a shard's replica ready to take a snapshot for a backup. {@code
     * number} is the time limit for the whole snapshot, in milliseconds.
     */
    static final byte PREPARE = 4;

    /** Operation that returns the group's commit index, with a timeout of {@code number} milliseconds. */
    static final byte COMMIT_INDEX = 5;

    /** Operation that starts a snapshot of the state at log index {@code number}. */
    static final byte CAPTURE = 6;

    /**
     * Operation that waits until the snapshot requested earlier for this backup is stored, and returns its index, term
     * and size. The reply is empty if the snapshot could not be taken at the requested index.
     */
    static final byte DESCRIBE = 7;

    static final int CHUNK_BYTES = 256 << 10;

    private static final int BYTES = 21;

    static BackupRequest decode(byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        return new BackupRequest(in.get(), in.getLong(), in.getInt(), in.getLong());
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put(operation)
                .putLong(attempt)
                .putInt(group)
                .putLong(number)
                .array();
    }
}
