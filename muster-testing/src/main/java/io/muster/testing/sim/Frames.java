package io.muster.testing.sim;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.wire.Call;
import io.muster.wire.FrameCodec;
import io.muster.wire.FrameException;
import io.muster.wire.FrameKind;
import io.muster.wire.FrameLimits;
import java.nio.ByteBuffer;

/** Encodes and decodes production frames as byte arrays, which the simulated network can hold indefinitely. */
public final class Frames {
    private Frames() {}

    static byte[] encode(Message message) {
        byte[] frame = new byte[FrameCodec.sizeOf(message)];
        FrameCodec.encode(message, ByteBuffer.wrap(frame));
        return frame;
    }

    static byte[] encode(Call call) {
        byte[] frame = new byte[FrameCodec.sizeOf(call)];
        FrameCodec.encode(call, ByteBuffer.wrap(frame));
        return frame;
    }

    /** Returns whether a frame holds a Raft message rather than a call, such as a forwarded write. */
    public static boolean isMessage(byte[] frame) {
        return FrameCodec.kindOf(ByteBuffer.wrap(frame)).family() == FrameKind.Family.MESSAGE;
    }

    /**
     * Decodes the Raft message in a frame. {@code from} and {@code to} are the numeric identifiers of the sender and
     * the receiver, and {@code ownTerm} is the receiver's current term.
     */
    public static Message message(byte[] frame, long from, long to, long ownTerm) {
        return message(frame, from, to, FrameLimits.DEFAULT.withOwnTerm(ownTerm));
    }

    static Message message(byte[] frame, long from, long to, FrameLimits limits) {
        return FrameCodec.decodeMessage(ByteBuffer.wrap(frame), from, to, limits);
    }

    static Call call(byte[] frame, FrameLimits limits) {
        return FrameCodec.decodeCall(ByteBuffer.wrap(frame), limits);
    }

    /**
     * Fails the simulation if the given bytes, which are only the beginning of a frame, can be decoded as a complete
     * frame.
     */
    static void refuse(String node, byte[] bytes, boolean message) {
        if (readable(bytes, message)) {
            throw new InvariantViolation("F52", node + " accepted a truncated frame as complete");
        }
    }

    private static boolean readable(byte[] bytes, boolean message) {
        try {
            if (message) {
                message(bytes, 1, 2, FrameLimits.DEFAULT);
            } else {
                call(bytes, FrameLimits.DEFAULT);
            }
            return true;
        } catch (FrameException refused) {
            return false;
        }
    }
}
