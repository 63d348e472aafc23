package io.muster.node;

import java.nio.ByteBuffer;

/**
 * A request from the node that writes a backup to another member.
 *
 * @param operation one of the constants, which also give the meaning of {@code number}
 * @param attempt identifies one attempt at one backup
 * @param group the id of a placed shard
 */
record BackupRequest(byte operation, long attempt, int group, long number) {
    static final String TOPIC = "muster.backup";

    /** The topic of the previous release, which sends {@link #OPEN}, {@link #READ} and {@link #CLOSE}. */
    static final String OLD_TOPIC = "muster.placement.snapshot";

    /** Takes a snapshot within a time in milliseconds, and answers like {@link #DESCRIBE}. */
    static final byte OPEN = 0;

    /** Answers with the chunk at an offset. */
    static final byte READ = 1;

    static final byte CLOSE = 2;

    /** Pauses the writes of all groups for a time in milliseconds; 0 ends the pause. */
    static final byte PAUSE = 3;

    /** Prepares a snapshot that must be complete within a time in milliseconds. */
    static final byte PREPARE = 4;

    /** Answers with the commit index within a time in milliseconds. */
    static final byte COMMIT_INDEX = 5;

    /** Captures the state at an index. */
    static final byte CAPTURE = 6;

    /** Answers with the index, term and size of the snapshot when it is open, or with nothing if it was missed. */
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
