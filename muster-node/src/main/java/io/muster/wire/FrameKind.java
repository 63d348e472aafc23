package io.muster.wire;

import org.jspecify.annotations.Nullable;

/**
 * The frame kinds, each with its fixed fields in order. Codes are never reused. 0x11-0x14 (multi-group heartbeats and
 * acknowledgements, fence) and 0x60 (administration) are reserved.
 */
public enum FrameKind {
    /** Opens the handshake, from the side that dialled. {@link HelloCodec} describes its content. */
    HELLO(0x01, Family.HANDSHAKE, Body.MAP),
    /** Accepts a {@link #HELLO}, and describes the accepting node in the same format. */
    HELLO_OK(0x02, Family.HANDSHAKE, Body.MAP),
    /** Announces that the connection is closing. Header: reason code. Body: a message. */
    GOODBYE(0x03, Family.LINK, Body.BYTES, 4),
    /** Keeps an idle connection alive. Header: the sender's clock in nanoseconds. */
    PING(0x04, Family.LINK, Body.NONE, 8),
    /** Answers {@link #PING}. Header: the timestamp of the ping. */
    PONG(0x05, Family.LINK, Body.NONE, 8),
    /**
     * Carries a node's credentials, such as JWTs, before its handshake message and whenever they are renewed. Sent only
     * if both nodes agreed to it during the TLS handshake.
     */
    TICKETS(0x06, Family.HANDSHAKE, Body.BYTES),
    /** Replicates entries. Header: request id, previous index, previous term, commit index, count. Body: records. */
    APPEND(0x10, Family.MESSAGE, Body.RECORDS, 8, 8, 8, 8, 4),
    /**
     * Answers {@link #APPEND}. Header: request id, whether the entries were accepted, match index, and an index and
     * term that tell the leader where to retry after a rejection.
     */
    APPEND_REPLY(0x15, Family.MESSAGE, Body.NONE, 8, 1, 8, 8, 8),
    /** A leader's heartbeat. Header: heartbeat round, commit index, last index sent to the follower. */
    HEARTBEAT(0x16, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /**
     * Answers {@link #HEARTBEAT}. Header: the round number and last sent index, both echoed from the heartbeat, and the
     * follower's last index known to match the leader's log.
     */
    HEARTBEAT_REPLY(0x17, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** A {@link #HEARTBEAT} that also requests a leader lease. It has the same header. */
    BINDING_HEARTBEAT(0x18, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** A {@link #HEARTBEAT} that also proposes to stop heartbeats while the group is idle. It has the same header. */
    RESTING_HEARTBEAT(0x19, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** A {@link #HEARTBEAT_REPLY} that agrees to stop heartbeats while the group is idle. It has the same header. */
    RESTING_REPLY(0x1A, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /**
     * Requests a pre-vote. Header: a request id that the reply echoes, and the index and term of the candidate's last
     * log entry.
     */
    PRE_VOTE(0x20, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /**
     * Requests a vote. Header: a request id that the reply echoes, and the index and term of the candidate's last log
     * entry.
     */
    VOTE(0x21, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** Answers {@link #PRE_VOTE}. Header: the id of the request, and whether the pre-vote is granted. */
    PRE_VOTE_REPLY(0x22, Family.MESSAGE, Body.NONE, 8, 1),
    /** Answers {@link #VOTE}. Header: the id of the request, and whether the vote is granted. */
    VOTE_REPLY(0x23, Family.MESSAGE, Body.NONE, 8, 1),
    /** Requests a vote during a leadership transfer. It has the same header as {@link #VOTE}. */
    ASKED_VOTE(0x24, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /**
     * Tells the target of a leadership transfer to start an election. Header: the index and term of the leader's last
     * log entry.
     */
    TIMEOUT_NOW(0x25, Family.MESSAGE, Body.NONE, 8, 8),
    /** Requests a read index from the leader. Header: read id. */
    READ_INDEX(0x30, Family.MESSAGE, Body.NONE, 8),
    /** Answers {@link #READ_INDEX}. Header: the id of the read, whether the request is granted, and the read index. */
    READ_INDEX_REPLY(0x31, Family.MESSAGE, Body.NONE, 8, 1, 8),
    /** A {@link #READ_INDEX} that the leader may answer from its lease. Header: read id. */
    LEASE_INDEX(0x32, Family.MESSAGE, Body.NONE, 8),
    /** Forwards a write to the leader. Header: request id, timeout, entry kind. Body: the entry's payload. */
    PROPOSE(0x40, Family.CALL, Body.BYTES, 8, 4, 1),
    /** Answers {@link #PROPOSE}. Header: request id, outcome, log index. Body: the result or an error message. */
    REPLY(0x41, Family.CALL, Body.BYTES, 8, 1, 8),
    /**
     * Requests a snapshot chunk. Header: download id, index and term of the snapshot's last entry, chunk offset, chunk
     * length.
     */
    SNAPSHOT_ASK(0x50, Family.CALL, Body.NONE, 8, 8, 8, 8, 4),
    /**
     * Carries a snapshot chunk. Header: download id, whether the snapshot exists, its total length and checksum, chunk
     * offset. Body: the chunk.
     */
    SNAPSHOT_PIECE(0x51, Family.CALL, Body.BYTES, 8, 1, 8, 4, 8),
    /**
     * Tells a follower that a snapshot is available for download. Header: request id, and the index and term of the
     * snapshot's last entry. Body: the group's membership at that entry.
     */
    SNAPSHOT_OFFER(0x52, Family.MESSAGE, Body.BYTES, 8, 8, 8),
    /**
     * Reports which snapshot the sender can serve. Header: request id, index and term of the snapshot's last entry.
     * Body: the group's membership at that entry.
     */
    SNAPSHOT_HELD(0x53, Family.CALL, Body.BYTES, 8, 8, 8),
    /**
     * Carries a direct node-to-node request, which bypasses the Raft log. Sent only to peers that support it. Header:
     * request id, timeout, topic length. Body: the topic, then the request bytes.
     */
    REQUEST(0x70, Family.CALL, Body.BYTES, 8, 4, 1),
    /** Answers {@link #REQUEST}. Header: request id, status. Body: the result or an error message. */
    RESPONSE(0x71, Family.CALL, Body.BYTES, 8, 1),
    /**
     * Asks for or reports a node's wall-clock time. Sent only to peers that support it. Header: request id, response
     * flag, time.
     */
    CLOCK(0x72, Family.CALL, Body.NONE, 8, 1, 8);

    /**
     * The categories of frames. A frame's category determines on which connection, and at which stage, it may be sent.
     */
    public enum Family {
        /** The frames that open a connection. */
        HANDSHAKE,
        /** Ping, pong and goodbye frames, which are allowed on every connection. */
        LINK,
        /** Raft messages, which use the control connection. */
        MESSAGE,
        /** Frames such as forwarded writes and snapshot chunks, which use a separate connection from Raft messages. */
        CALL
    }

    /** The format of the body that follows a frame's header. */
    enum Body {
        NONE,
        /** The frame's body is a MessagePack map. */
        MAP,
        /** The frame's body is opaque bytes, whose checksum is in the frame header. */
        BYTES,
        /** The frame's body is a sequence of log entries, each encoded as a record with its own checksum. */
        RECORDS
    }

    /** An upper bound on the header size of all frame kinds. */
    public static final int HEADER_BYTES_MAX = 96;

    private static final @Nullable FrameKind[] BY_CODE = new FrameKind[256];

    static {
        for (FrameKind kind : values()) {
            BY_CODE[kind.code] = kind;
        }
    }

    private final int code;
    private final Family family;
    private final Body body;
    /** The MessagePack type byte of each header field, one per character. A string is used because it is immutable. */
    private final String types;

    private final int headerBytes;
    private final int elements;

    FrameKind(int code, Family family, Body body, int... widths) {
        this.code = code;
        this.family = family;
        this.body = body;
        this.types = body == Body.MAP ? "" + (char) FixedPack.U8 + (char) FixedPack.U32 : types(body, widths);
        this.elements = types.length() + (body == Body.NONE ? 0 : 1);
        int bytes = Integer.BYTES + 1;
        for (int i = 0; i < types.length(); i++) {
            bytes += 1 + FixedPack.width(type(i));
        }
        this.headerBytes = bytes + (body == Body.BYTES || body == Body.RECORDS ? 1 + Integer.BYTES : 0);
    }

    /**
     * Returns the MessagePack type byte of each field of a frame header, one per character. The fields are the frame
     * kind, group, term, integers of the given byte widths, and checksums.
     */
    private static String types(Body body, int[] widths) {
        StringBuilder types = new StringBuilder();
        types.append((char) FixedPack.U8).append((char) FixedPack.U32).append((char) FixedPack.U64);
        for (int width : widths) {
            types.append((char) FixedPack.typeOf(width));
        }
        if (body == Body.BYTES) {
            types.append((char) FixedPack.U32);
        }
        return types.append((char) FixedPack.U32).toString();
    }

    /**
     * Returns the frame kind with the given wire code.
     *
     * @throws FrameException if this build does not know it
     */
    static FrameKind of(int code) {
        FrameKind kind = BY_CODE[code & 0xFF];
        if (kind == null) {
            throw new FrameException(
                    FrameException.Reason.UNKNOWN_KIND, "unknown frame kind 0x" + Integer.toHexString(code & 0xFF));
        }
        return kind;
    }

    /** Returns the number that identifies this kind on the wire, from 1 to 255. */
    public int code() {
        return code;
    }

    /** Returns whether frames of this kind belong to the handshake, connection upkeep, Raft messages or calls. */
    public Family family() {
        return family;
    }

    /** Returns the size of this kind's header, including the length prefix. */
    public int headerBytes() {
        return headerBytes;
    }

    Body body() {
        return body;
    }

    byte arrayByte() {
        return (byte) (FixedPack.ARRAY | elements);
    }

    int typeCount() {
        return types.length();
    }

    byte type(int position) {
        return (byte) types.charAt(position);
    }

    /** Throws a {@link FrameException} unless the state of a connection allows a frame of this kind. */
    public void checkPlace(boolean allowed) {
        if (!allowed) {
            throw new FrameException(FrameException.Reason.MISPLACED_KIND, this + " is not allowed in this state");
        }
    }
}
