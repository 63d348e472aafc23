package io.muster.wire;

import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;

/** A node-to-node message other than a Raft message: a forwarded write, its reply, or part of a snapshot transfer. */
public sealed interface Call
        permits Call.Propose, Call.Reply, Call.SnapshotAsk, Call.SnapshotHeld, Call.SnapshotPiece, DirectCall {
    /** Returns the id of the Raft group that this message concerns. */
    int group();

    /** Returns the id of the call, which is unique on the requesting node until that node restarts. */
    long token();

    /**
     * A write forwarded to the leader.
     *
     * <p>A write that is resent after a lost connection keeps its command id, so it is not applied twice. Each attempt
     * is delivered at most once, so a rejection means that the attempt had no effect.
     *
     * @param timeoutMillis how much longer the forwarding node will wait for the reply; not negative
     * @param entryKind code of {@link io.muster.raft.EntryKind}
     * @param payload the complete payload of the entry
     */
    record Propose(int group, long token, int timeoutMillis, int entryKind, Payload payload) implements Call {
        /** Checks that the timeout is not negative and that the entry kind fits in an unsigned byte. */
        public Propose {
            if (timeoutMillis < 0 || entryKind < 0 || entryKind > 0xFF) {
                throw new IllegalArgumentException(
                        "propose with timeoutMillis=" + timeoutMillis + " entryKind=" + entryKind);
            }
        }
    }

    /**
     * The outcome of a forwarded write.
     *
     * @param token copied from the request
     * @param outcome {@link #APPLIED}, {@link #REFUSED} or {@link #UNKNOWN}
     * @param index the log index of an applied write, or the number of the refusal code; 0 if there is none
     * @param payload the encoded result, or the message of the failure
     */
    record Reply(int group, long token, int outcome, long index, Payload payload) implements Call {
        /** The outcome code of a forwarded write that was applied. The reply's payload is the write's result. */
        public static final int APPLIED = 0;
        /** The outcome code of a forwarded write that was rejected and will never be applied. */
        public static final int REFUSED = 1;
        /**
         * The outcome code of a forwarded write that may or may not take effect, because it may have been appended to
         * the log.
         */
        public static final int UNKNOWN = 2;

        /** Checks that the outcome is one of this record's constants and that the log index is not negative. */
        public Reply {
            if (outcome < APPLIED || outcome > UNKNOWN || index < 0) {
                throw new IllegalArgumentException("reply with outcome=" + outcome + " index=" + index);
            }
        }
    }

    /**
     * A request for one chunk of a snapshot. Snapshots are pulled rather than pushed, so that the downloading node
     * controls the pace and can resume from another node or after a restart.
     *
     * @param token the download id, shared by all requests of one download
     * @param last the last entry that the snapshot covers; a term of 0 instead asks which snapshot is the {@link
     *     #newest}
     * @param offset the byte offset of the chunk in the snapshot
     * @param bytes the chunk length, at most {@link SnapshotPiece#BYTES_MAX}; only the last chunk is shorter
     */
    record SnapshotAsk(int group, long token, EntryId last, long offset, int bytes) implements Call {
        /** Checks that the snapshot index, the offset and the length are in range. */
        public SnapshotAsk {
            if (last.index() == 0 || offset < 0 || bytes < 1 || bytes > SnapshotPiece.BYTES_MAX) {
                throw new IllegalArgumentException(
                        "request for " + bytes + " bytes at " + offset + " of the snapshot at " + last);
            }
        }

        /**
         * Creates a query for a node's newest snapshot, which {@link SnapshotHeld} answers. The query is encoded as a
         * chunk request with term 0, which no entry has. A version of Muster that does not know the query therefore
         * answers that it has no such snapshot.
         *
         * @param least the index that the snapshot must cover
         */
        public static SnapshotAsk newest(int group, long token, long least) {
            return new SnapshotAsk(group, token, new EntryId(least, 0), 0, 1);
        }

        /**
         * Returns true if this request asks a node to identify its newest snapshot, and false if it asks for a snapshot
         * chunk.
         */
        public boolean seeks() {
            return last.term() == 0;
        }
    }

    /**
     * The response to a query for a node's newest snapshot. It identifies the snapshot that can be downloaded from that
     * node now.
     *
     * @param token copied from the request
     * @param mark the last log entry that the snapshot covers, and the group's members at that entry
     */
    record SnapshotHeld(int group, long token, SnapshotMark mark) implements Call {}

    /**
     * A snapshot chunk, or a notice that the sender does not have the snapshot.
     *
     * @param token copied from the request
     * @param found whether the sender has the snapshot; if not, the remaining fields are zero or empty
     * @param total the size of the whole snapshot in bytes
     * @param checksum the CRC32C of the whole snapshot; with {@code total}, it tells whether two nodes hold the same
     *     bytes
     * @param offset copied from the request
     * @param payload the chunk's bytes; empty if the offset is at or beyond the end of the snapshot
     */
    record SnapshotPiece(int group, long token, boolean found, long total, int checksum, long offset, Payload payload)
            implements Call {
        /**
         * The maximum size of a snapshot chunk. It limits how long a chunk can delay other messages on the same
         * connection.
         */
        public static final int BYTES_MAX = 1 << 20;

        /** Checks that the chunk lies within the snapshot. */
        public SnapshotPiece {
            if (!isWithin(total, offset, payload.size()) || (!found && (total | checksum | offset) != 0)) {
                throw new IllegalArgumentException("chunk of " + payload.size() + " bytes at " + offset + " of " + total
                        + (found ? "" : " of a missing snapshot"));
            }
        }

        static boolean isWithin(long total, long offset, int bytes) {
            return total >= 0 && offset >= 0 && bytes <= BYTES_MAX && (bytes == 0 || offset <= total - bytes);
        }

        /** Creates the response of a node that does not have the snapshot. */
        public static SnapshotPiece gone(SnapshotAsk ask) {
            return new SnapshotPiece(ask.group(), ask.token(), false, 0, 0, 0, Payload.EMPTY);
        }
    }
}
