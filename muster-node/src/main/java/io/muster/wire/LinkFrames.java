package io.muster.wire;

import io.muster.raft.Payload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encodes and decodes connection control frames: keep-alives and the goodbye that gives the reason for a close. */
public final class LinkFrames {
    /** The size of a ping or pong frame. */
    public static final int PING_BYTES = FrameKind.PING.headerBytes();
    /** The maximum size in bytes of the text that tells a peer why its connection is closing. */
    public static final int GOODBYE_TEXT_MAX = 512;
    /** The maximum size in bytes of a goodbye frame, which tells the peer why a connection is closing. */
    public static final int GOODBYE_BYTES_MAX = FrameKind.GOODBYE.headerBytes() + GOODBYE_TEXT_MAX;

    private LinkFrames() {}

    /**
     * Writes a ping at the position of a buffer.
     *
     * @param nanos the sender's clock, which the pong echoes
     * @param target big-endian buffer with {@link #PING_BYTES} left
     */
    public static void putPing(long nanos, ByteBuffer target) {
        put(FrameKind.PING, nanos, target);
    }

    /**
     * Writes the answer to a ping at the position of a buffer.
     *
     * @param nanos copied from the ping
     * @param target big-endian buffer with {@link #PING_BYTES} left
     */
    public static void putPong(long nanos, ByteBuffer target) {
        put(FrameKind.PONG, nanos, target);
    }

    private static void put(FrameKind kind, long nanos, ByteBuffer target) {
        int start = target.position();
        FixedPack.begin(target, kind, 0, 0, kind.headerBytes());
        FixedPack.u64(target, nanos);
        FixedPack.seal(target, start);
    }

    /**
     * Consumes a ping or pong frame, and returns its timestamp.
     *
     * @throws FrameException if the frame is invalid
     */
    public static long nanos(ByteBuffer frame, FrameLimits limits) {
        FrameCodec.checkWhole(frame, limits, FrameKind.Family.LINK);
        FrameCodec.skipToFields(frame);
        long nanos = FixedPack.u64(frame);
        frame.position(frame.limit());
        return nanos;
    }

    /**
     * The peer's reason for closing a connection.
     *
     * @param code the numeric code of the disconnect reason
     * @param text a printable message for the operator, of at most {@link #GOODBYE_TEXT_MAX} bytes
     */
    public record Goodbye(int code, String text) {}

    /**
     * Writes a goodbye frame, which tells the peer why the connection is closing, at the buffer's position.
     *
     * @param goodbye the reason; its text is truncated to {@code GOODBYE_TEXT_MAX} bytes
     * @param target big-endian buffer with {@link #GOODBYE_BYTES_MAX} left
     */
    public static void putGoodbye(Goodbye goodbye, ByteBuffer target) {
        byte[] text = goodbye.text().getBytes(StandardCharsets.UTF_8);
        Payload body = Payload.wrap(text.length <= GOODBYE_TEXT_MAX ? text : Arrays.copyOf(text, GOODBYE_TEXT_MAX));
        int start = target.position();
        int bodySum = FrameCodec.placeBody(FrameKind.GOODBYE, body, target);
        FixedPack.begin(target, FrameKind.GOODBYE, 0, 0, FrameKind.GOODBYE.headerBytes() + body.size());
        FixedPack.u32(target, goodbye.code());
        FrameCodec.endWithBody(target, start, bodySum, body.size());
    }

    /**
     * Decodes and consumes a goodbye frame. Control characters in its message are replaced, because it will be logged.
     *
     * @throws FrameException if the frame is not a valid goodbye
     */
    public static Goodbye goodbye(ByteBuffer frame, FrameLimits limits) {
        FrameKind kind = FrameCodec.checkWhole(frame, limits, FrameKind.Family.LINK);
        FrameCodec.checkValue(kind == FrameKind.GOODBYE, kind + " is not a goodbye");
        FrameCodec.skipToFields(frame);
        int code = FixedPack.u32(frame);
        byte[] text = FrameCodec.body(frame).toArray();
        return new Goodbye(code, printable(new String(text, StandardCharsets.UTF_8)));
    }

    /** Replaces each control character of an untrusted text with a question mark, so that it can be logged. */
    public static String printable(String text) {
        StringBuilder result = new StringBuilder(text.length());
        text.codePoints()
                .map(c -> Character.isISOControl(c) || c == 0x2028 || c == 0x2029 ? '?' : c)
                .forEach(result::appendCodePoint);
        return result.toString();
    }
}
