package io.muster.wire;

import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;

/**
 * Encodes messages and calls as frames, and decodes them. It is stateless and shared by the transport and the
 * simulator.
 *
 * <p>A frame is a big-endian u32 length of the rest, followed by one MessagePack array of fixed-width elements: kind,
 * group, term, the fields listed at each {@link FrameKind}, the checksum, and an optional body. The connection implies
 * the sender and receiver. An append has 72 bytes before its records:
 *
 * <pre>
 * 0      4  5     7        12      21        30         39         48       57        62      67       72
 * +------+--+-----+--------+-------+---------+----------+----------+--------+---------+-------+--------+---------
 * |length|9A|CC 10|CE group|CF term|CF reqst.|CF p.index|CF p.term |CF comm.|CE count |CE crc |C6 bytes| records
 * +------+--+-----+--------+-------+---------+----------+----------+--------+---------+-------+--------+---------
 * </pre>
 *
 * <p>A vote has no body. The body of a call has its own checksum, placed before the header's:
 *
 * <pre>
 * 0      4  5     7        12      21       30       39       48      53
 * |length|97|CC 21|CE group|CF term|CF round|CF index|CF term |CE crc |
 * 0      4  5     7        12      21       30         35     37        42      47       52
 * |length|99|CC 40|CE group|CF 0   |CF token|CE timeout|CC kind|CE bodycrc|CE crc|C6 bytes| payload
 * </pre>
 *
 * <p>{@code crc} is the CRC32C of the bytes from the array marker up to it. Records use {@link RecordFormat}, as on
 * disk, and have their own checksums.
 *
 * <p>Before allocating, the decoder checks in this order: length, kind, every type byte, header checksum, body length
 * and term. It then checks the body: checksums, group, type and order of the records. An invalid frame changes no
 * state.
 */
public final class FrameCodec {
    private static final int KIND_AT = Integer.BYTES + 2;
    private static final int TERM_AT = 13;
    private static final int FIELDS_AT = 21;

    private FrameCodec() {}

    /** Returns the size of a message's frame with its length prefix, capped at {@code Integer.MAX_VALUE}. */
    public static int sizeOf(Message message) {
        return MessageFrames.sizeOf(message);
    }

    /** Returns the size in bytes of the frame for a non-Raft message, including the length prefix. */
    public static int sizeOf(Call call) {
        return CallFrames.sizeOf(call);
    }

    /**
     * Writes a message at the position of a buffer and advances it.
     *
     * @param target big-endian buffer with {@link #sizeOf(Message)} bytes left
     */
    public static void encode(Message message, ByteBuffer target) {
        MessageFrames.encode(message, target);
    }

    /**
     * Encodes a non-Raft message, such as a forwarded write, as a frame at the buffer's position, and advances the
     * position.
     *
     * @param target big-endian buffer with {@link #sizeOf(Call)} bytes left
     */
    public static void encode(Call call, ByteBuffer target) {
        CallFrames.encode(call, target);
    }

    /**
     * Writes a frame's body after the space for its header, and returns the body's checksum. The buffer stays
     * positioned at the start of the frame, so that the caller can write the header next.
     */
    static int placeBody(FrameKind kind, Payload payload, ByteBuffer target) {
        int start = target.position();
        target.position(start + kind.headerBytes());
        payload.putInto(target);
        target.position(start);
        return RecordFormat.crc(target, start + kind.headerBytes(), payload.size());
    }

    /**
     * Ends a frame header with the body checksum, the header checksum and the body length. Then advances the buffer
     * past the body, which {@link #placeBody} has already written.
     */
    static void endWithBody(ByteBuffer target, int start, int bodySum, int bytes) {
        FixedPack.u32(target, bodySum);
        FixedPack.seal(target, start);
        FixedPack.bin(target, bytes);
        target.position(target.position() + bytes);
    }

    /**
     * Decodes and consumes the Raft message frame that fills a buffer. The node keys of the sender and receiver are
     * passed in, because frames do not contain them.
     *
     * @throws FrameException if it is not exactly one valid message frame
     */
    public static Message decodeMessage(ByteBuffer frame, long from, long to, FrameLimits limits) {
        FrameKind kind = checkWhole(frame, limits, FrameKind.Family.MESSAGE);
        return MessageFrames.decode(kind, frame, from, to, limits);
    }

    /**
     * Decodes a non-Raft message, such as a forwarded write, from a buffer that holds exactly one frame. Consumes the
     * frame.
     *
     * @throws FrameException if it is not exactly one valid call frame
     */
    public static Call decodeCall(ByteBuffer frame, FrameLimits limits) {
        FrameKind kind = checkWhole(frame, limits, FrameKind.Family.CALL);
        return CallFrames.decode(kind, frame);
    }

    /**
     * Returns the length of the next frame, including its 4-byte prefix, without consuming any bytes.
     *
     * @throws FrameException if the length is impossible or above the limit
     */
    public static int frameBytes(ByteBuffer source, int frameBytesMax) {
        int length = source.getInt(source.position());
        if (length < 0 || length > frameBytesMax - Integer.BYTES) {
            throw new FrameException(
                    FrameException.Reason.TOO_LARGE,
                    "frame of " + Integer.toUnsignedLong(length) + " bytes, at most " + frameBytesMax + " are allowed");
        }
        if (length < FrameKind.HELLO.headerBytes() - Integer.BYTES) {
            throw new FrameException(
                    FrameException.Reason.WRONG_LENGTH, "frame of " + length + " bytes is shorter than any header");
        }
        return length + Integer.BYTES;
    }

    /**
     * Returns the kind of the next frame without consuming it or verifying its checksum. At least 7 bytes must remain.
     *
     * @throws FrameException if there is no such kind
     */
    public static FrameKind kindOf(ByteBuffer source) {
        int at = source.position();
        if (source.get(at + KIND_AT - 1) != FixedPack.U8) {
            throw new FrameException(
                    FrameException.Reason.NOT_A_FRAME, "a frame must start with an array and its kind");
        }
        return FrameKind.of(source.get(at + KIND_AT));
    }

    /**
     * Validates the lengths, field types, checksum and term in a frame header, and returns its kind. It consumes
     * nothing and needs only the header, so it can run before memory is allocated for the body.
     *
     * @throws FrameException if the header is invalid
     */
    public static FrameKind checkHeader(ByteBuffer source, FrameLimits limits) {
        int at = source.position();
        int total = frameBytes(source, limits.frameBytes());
        FrameKind kind = kindOf(source);
        boolean body = kind.body() != FrameKind.Body.NONE;
        if (body ? total < kind.headerBytes() : total != kind.headerBytes()) {
            throw new FrameException(FrameException.Reason.WRONG_LENGTH, kind + " of " + total + " bytes");
        }
        if (source.remaining() < kind.headerBytes()) {
            throw new FrameException(FrameException.Reason.WRONG_LENGTH, kind + " ends inside its header");
        }
        int crcAt = checkTypes(source, kind);
        if (kind.body() == FrameKind.Body.MAP) {
            return kind;
        }
        int from = at + Integer.BYTES;
        if (source.getInt(crcAt) != RecordFormat.crc(source, from, crcAt - 1 - from)) {
            throw new FrameException(FrameException.Reason.CHECKSUM, kind + " with a wrong header checksum");
        }
        if (body) {
            int binAt = crcAt + Integer.BYTES;
            if (source.get(binAt) != FixedPack.BIN32 || source.getInt(binAt + 1) != total - kind.headerBytes()) {
                throw new FrameException(
                        FrameException.Reason.WRONG_LENGTH, kind + " and its body do not agree on the length");
            }
        }
        checkTerm(kind, source.getLong(at + TERM_AT), limits);
        checkBody(kind, total - kind.headerBytes(), limits);
        checkValue(kind.family() != FrameKind.Family.LINK || groupOf(source) == 0, "link frames must not have a group");
        return kind;
    }

    /** Checks the size of a frame's body against the limit for its kind. */
    private static void checkBody(FrameKind kind, int bytes, FrameLimits limits) {
        int max = switch (kind) {
            case GOODBYE -> LinkFrames.GOODBYE_TEXT_MAX;
            case TICKETS -> Tickets.BODY_BYTES_MAX;
            case PROPOSE -> limits.entryBytes();
            case REQUEST -> DirectCall.TOPIC_BYTES_MAX + DirectCall.BODY_BYTES_MAX;
            case RESPONSE -> DirectCall.BODY_BYTES_MAX;
            case SNAPSHOT_PIECE -> Math.min(limits.frameBytes(), Call.SnapshotPiece.BYTES_MAX);
            default -> limits.frameBytes();
        };
        if (bytes > max) {
            throw new FrameException(
                    FrameException.Reason.TOO_LARGE, kind + " of " + bytes + " bytes, at most " + max + " are allowed");
        }
    }

    /** Checks the MessagePack type bytes of a frame header, and returns the buffer index of the header checksum. */
    private static int checkTypes(ByteBuffer source, FrameKind kind) {
        int at = source.position() + Integer.BYTES;
        boolean ours = source.get(at) == kind.arrayByte();
        at++;
        int value = at;
        for (int i = 0; ours && i < kind.typeCount(); i++) {
            ours = source.get(at) == kind.type(i);
            value = at + 1;
            at = value + FixedPack.width(kind.type(i));
        }
        if (!ours) {
            throw new FrameException(FrameException.Reason.NOT_A_FRAME, kind + " with a field of the wrong type");
        }
        return value;
    }

    private static void checkTerm(FrameKind kind, long term, FrameLimits limits) {
        if (kind.family() != FrameKind.Family.MESSAGE) {
            checkValue(term == 0, "only Raft messages may have a term");
        } else if (!limits.acceptsTerm(term)) {
            throw new FrameException(
                    FrameException.Reason.ABSURD_TERM,
                    kind + " of term " + Long.toUnsignedString(term) + ", the local term is " + limits.ownTerm());
        }
    }

    /** Checks that the buffer holds exactly one frame, whose kind belongs to {@code family}, and returns that kind. */
    static FrameKind checkWhole(ByteBuffer frame, FrameLimits limits, FrameKind.Family family) {
        if (frame.remaining() < FrameKind.HELLO.headerBytes()
                || frame.remaining() != frameBytes(frame, limits.frameBytes())) {
            throw new FrameException(
                    FrameException.Reason.WRONG_LENGTH, frame.remaining() + " bytes are not one whole frame");
        }
        FrameKind kind = checkHeader(frame, limits);
        if (kind.family() != family) {
            throw new FrameException(
                    FrameException.Reason.MISPLACED_KIND, kind + " where a " + family + " is expected");
        }
        return kind;
    }

    static int groupOf(ByteBuffer frame) {
        return frame.getInt(frame.position() + KIND_AT + 2);
    }

    static long termOf(ByteBuffer frame) {
        return frame.getLong(frame.position() + TERM_AT);
    }

    static void skipToFields(ByteBuffer frame) {
        frame.position(frame.position() + FIELDS_AT);
    }

    /**
     * Reads a frame's body and verifies its checksum. The buffer must be positioned at the body checksum field, and
     * {@link #checkHeader} must have checked the size of the body.
     */
    static Payload body(ByteBuffer frame) {
        int bodySum = FixedPack.u32(frame);
        FixedPack.u32(frame);
        frame.get();
        int bytes = frame.getInt();
        if (RecordFormat.crc(frame, frame.position(), bytes) != bodySum) {
            throw new FrameException(FrameException.Reason.CHECKSUM, "body with a wrong checksum");
        }
        byte[] content = new byte[bytes];
        frame.get(content);
        return Payload.wrap(content);
    }

    static void checkValue(boolean valid, String otherwise) {
        if (!valid) {
            throw new FrameException(FrameException.Reason.BAD_VALUE, otherwise);
        }
    }
}
