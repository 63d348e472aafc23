package io.muster.wire;

import org.jspecify.annotations.Nullable;

/**
 * The frame kinds, each with its fixed fields in order. Codes are never reused. 0x11-0x14 (multi-group heartbeats and
 * acknowledgements, fence) and 0x60 (administration) are reserved.
 */
public enum FrameKind {
    /** First frame of the side that dialled; a checksum and a map follow, see {@link HelloCodec}. */
    HELLO(0x01, Family.HANDSHAKE, Body.MAP),
    /** Answer to {@link #HELLO}. */
    HELLO_OK(0x02, Family.HANDSHAKE, Body.MAP),
    /** Last frame of a connection: code; a text follows. */
    GOODBYE(0x03, Family.LINK, Body.BYTES, 4),
    /** A keep-alive of an idle connection: nanoseconds of the sender's clock. */
    PING(0x04, Family.LINK, Body.NONE, 8),
    /** Answer to {@link #PING}: its number. */
    PONG(0x05, Family.LINK, Body.NONE, 8),
    /** {@link Tickets}, before the hello and at a renewal. Only if both sides announced tickets in TLS. */
    TICKETS(0x06, Family.HANDSHAKE, Body.BYTES),
    /** Replicates entries. Header: request id, previous index, previous term, commit index, count. Body: records. */
    APPEND(0x10, Family.MESSAGE, Body.RECORDS, 8, 8, 8, 8, 4),
    /** Answers {@link #APPEND}. Header: request id, accepted, match index, hint index, hint term. */
    APPEND_REPLY(0x15, Family.MESSAGE, Body.NONE, 8, 1, 8, 8, 8),
    /** A leader's heartbeat. Header: round, commit, sent. */
    HEARTBEAT(0x16, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** Answers {@link #HEARTBEAT}. Header: round, sent, verified. */
    HEARTBEAT_REPLY(0x17, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** A {@link #HEARTBEAT} that requests a lease: round, commit, sent. */
    BINDING_HEARTBEAT(0x18, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** A {@link #HEARTBEAT} that proposes quiescence: round, commit, sent. */
    RESTING_HEARTBEAT(0x19, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** A {@link #HEARTBEAT_REPLY} that accepts quiescence: round, sent, verified. */
    RESTING_REPLY(0x1A, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** Requests a pre-vote. Header: round, last index, last term. */
    PRE_VOTE(0x20, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** Requests a vote. Header: round, last index, last term. */
    VOTE(0x21, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** Answers {@link #PRE_VOTE}. Header: round, granted. */
    PRE_VOTE_REPLY(0x22, Family.MESSAGE, Body.NONE, 8, 1),
    /** Answers {@link #VOTE}. Header: round, granted. */
    VOTE_REPLY(0x23, Family.MESSAGE, Body.NONE, 8, 1),
    /** A vote request during a leadership transfer: round, last index, last term. */
    ASKED_VOTE(0x24, Family.MESSAGE, Body.NONE, 8, 8, 8),
    /** Tells the target of a leadership transfer to campaign. Header: last index, last term. */
    TIMEOUT_NOW(0x25, Family.MESSAGE, Body.NONE, 8, 8),
    /** Requests a read index from the leader. Header: read id. */
    READ_INDEX(0x30, Family.MESSAGE, Body.NONE, 8),
    /** Answers {@link #READ_INDEX}. Header: read id, granted, index. */
    READ_INDEX_REPLY(0x31, Family.MESSAGE, Body.NONE, 8, 1, 8),
    /** A {@link #READ_INDEX} that the leader may answer from its lease. Header: read id. */
    LEASE_INDEX(0x32, Family.MESSAGE, Body.NONE, 8),
    /** Forwards a write to the leader. Header: token, timeout, entry kind. Body: the entry's payload. */
    PROPOSE(0x40, Family.CALL, Body.BYTES, 8, 4, 1),
    /** Answers {@link #PROPOSE}. Header: token, outcome, index. Body: the result or a message. */
    REPLY(0x41, Family.CALL, Body.BYTES, 8, 1, 8),
    /** Requests a snapshot chunk. Header: token, last index, last term, offset, length. */
    SNAPSHOT_ASK(0x50, Family.CALL, Body.NONE, 8, 8, 8, 8, 4),
    /** Carries a snapshot chunk. Header: token, found, total length, total checksum, offset. Body: the chunk. */
    SNAPSHOT_PIECE(0x51, Family.CALL, Body.BYTES, 8, 1, 8, 4, 8),
    /** Offers a snapshot. Header: request id, last index, last term. Body: the snapshot's membership. */
    SNAPSHOT_OFFER(0x52, Family.MESSAGE, Body.BYTES, 8, 8, 8),
    /** Names the sender's snapshot. Header: token, last index, last term. Body: the snapshot's membership. */
    SNAPSHOT_HELD(0x53, Family.CALL, Body.BYTES, 8, 8, 8),
    /** Token, timeout, length of the topic; topic and body follow. Only for a peer that announced requests. */
    REQUEST(0x70, Family.CALL, Body.BYTES, 8, 4, 1),
    /** Answers {@link #REQUEST}. Header: token, status. Body: the result or a message. */
    RESPONSE(0x71, Family.CALL, Body.BYTES, 8, 1),
    /** Token, whether it is a response, time of day. Only for a peer that announced its clock. */
    CLOCK(0x72, Family.CALL, Body.NONE, 8, 1, 8);

    /** The layer that handles a frame kind, which determines where it is allowed. */
    public enum Family {
        /** The frames that open a connection. */
        HANDSHAKE,
        /** The connection itself, on every lane. */
        LINK,
        /** Replicas, on the control lane. */
        MESSAGE,
        /** Forwarded calls and snapshots, on the bulk lane. */
        CALL
    }

    /** The kind of body that follows the fixed fields. */
    enum Body {
        NONE,
        /** A MessagePack map. */
        MAP,
        /** Bytes with a checksum of their own in the header. */
        BYTES,
        /** Records, each with its own checksum. */
        RECORDS
    }

    /** Longest header of all kinds. */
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
    /** MessagePack type bytes of all elements before the body, one per character; a string, since it never changes. */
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

    /** Kind, group and term; the fields; the checksum of a body without one of its own; the checksum of the header. */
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
     * The kind of a code.
     *
     * @param code byte after the array byte
     * @return the kind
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

    /**
     * Number on the wire.
     *
     * @return 1 to 255
     */
    public int code() {
        return code;
    }

    /** Returns the layer that handles this kind. */
    public Family family() {
        return family;
    }

    /**
     * Bytes before the body, from the length prefix on.
     *
     * @return at most {@link #HEADER_BYTES_MAX}
     */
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
}
