package io.muster.apply.entry;

import io.muster.BulkResult;
import io.muster.CommandRejectedException;
import io.muster.CommandResult;
import io.muster.codec.PortableDigest;
import io.muster.codec.msgpack.Digests;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the commands of a bulk write, and their results, as one byte array. All numbers are big-endian.
 *
 * <pre>
 * 4  count, from 1
 * count times:  4  n, or -1 for the result of a rejected command
 *               n  bytes
 * </pre>
 */
public final class BulkFormat {
    private static final int REJECTED = -1;

    private BulkFormat() {}

    /** Returns the number of bytes that {@link #pack} produces for a list of commands or results. */
    public static long size(List<? extends byte @Nullable []> parts) {
        long size = Integer.BYTES;
        for (byte[] part : parts) {
            size += Integer.BYTES + (part == null ? 0 : part.length);
        }
        return size;
    }

    /** Encodes a list of commands or results. A null element stands for the result of a rejected command. */
    public static byte[] pack(List<? extends byte @Nullable []> parts) {
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size(parts))).putInt(parts.size());
        for (byte[] part : parts) {
            if (part == null) {
                out.putInt(REJECTED);
            } else {
                out.putInt(part.length).put(part);
            }
        }
        return out.array();
    }

    /** Decodes and validates the commands of a bulk write. */
    static List<byte[]> commands(byte[] packed) {
        List<byte[]> commands = new ArrayList<>();
        for (byte[] part : unpack(packed)) {
            if (part == null) {
                throw malformed(packed);
            }
            commands.add(part);
        }
        return commands;
    }

    /**
     * Splits the result of a bulk write, which is one log entry with several commands, into one result per command.
     *
     * @param result the result of the entry
     * @param count the number of submitted commands
     * @return the encoded result of each command
     * @throws IllegalStateException if the result does not have {@code count} parts, which means that an earlier,
     *     different write used the same command id
     */
    public static BulkResult<byte[]> results(CommandResult result, int count) {
        List<byte @Nullable []> parts;
        try {
            parts = unpack(result.bytes());
        } catch (MalformedEnvelopeException e) {
            parts = List.of();
        }
        if (parts.size() != count) {
            throw new IllegalStateException("the command id was used for another call, at index " + result.index()
                    + ": reuse an id only to retry the same commands");
        }
        List<Callable<byte[]>> outcomes = new ArrayList<>();
        for (byte[] part : parts) {
            outcomes.add(() -> {
                if (part == null) {
                    throw new CommandRejectedException(
                            CommandRejectedException.Reason.NOT_ENCODABLE,
                            "these bytes are not a command of the group",
                            null);
                }
                return part;
            });
        }
        return new BulkResult<>(result.index(), outcomes);
    }

    private static List<byte @Nullable []> unpack(byte[] packed) {
        ByteBuffer in = ByteBuffer.wrap(packed);
        int count = in.remaining() < Integer.BYTES ? 0 : in.getInt();
        List<byte @Nullable []> parts = new ArrayList<>();
        while (in.remaining() >= Integer.BYTES) {
            int length = in.getInt();
            if (length < REJECTED || length > in.remaining()) {
                throw malformed(packed);
            }
            byte[] part = length == REJECTED ? null : new byte[length];
            if (part != null) {
                in.get(part);
            }
            parts.add(part);
        }
        if (count < 1 || parts.size() != count || in.hasRemaining()) {
            throw malformed(packed);
        }
        return parts;
    }

    /** Returns a hash of the results of a bulk write that is comparable between builds. */
    public static long portableDigest(byte[] results) {
        long sum = 0;
        for (byte[] result : unpack(results)) {
            sum = Digests.then(sum, result == null ? 0 : PortableDigest.ofResult(result));
        }
        return sum;
    }

    private static MalformedEnvelopeException malformed(byte[] packed) {
        return new MalformedEnvelopeException("its " + packed.length + " bytes are not a list of commands");
    }
}
