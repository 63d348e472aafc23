package io.muster.bench;

import io.muster.Group;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.node.state.GroupStateMachine;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Enumeration;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.LongUnaryOperator;

/**
 * Gives a running group the receipts of many keys, which is far quicker than writing them. It encodes the section
 * {@code receipts} of a snapshot, and lets the group's table read it.
 */
@SuppressWarnings("JdkObsolete") // SequenceInputStream needs an Enumeration
final class DayReceipts implements Enumeration<InputStream> {
    private static final int BLOCK_MAX = 1_000_000;
    private static final int CHUNK = 4096;

    private final MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    private final long count;
    private final long block;
    private final LongUnaryOperator expiry;
    private long done;

    private DayReceipts(long count, long block, LongUnaryOperator expiry) throws NoSuchAlgorithmException {
        this.count = count;
        this.block = block;
        this.expiry = expiry;
    }

    /** Returns the key of a write, which is a UUID. */
    static String key(long number) {
        SplittableRandom random = new SplittableRandom(number);
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    /** Loads the receipts of the first {@code count} keys into an idle group that has no other replica. */
    static void load(Group group, long count, long perHour, LongUnaryOperator expiry) {
        long block = Math.min(BLOCK_MAX, perHour);
        InputStream head = new ByteArrayInputStream(Packer.pack(out -> {
            out.integer(0);
            out.integer(Math.ceilDiv(count, block));
        }));
        try {
            Field state = group.getClass().getDeclaredField("state");
            Method read = IdempotencyKeys.class.getDeclaredMethod("readReceipts", Unpacker.class, long.class);
            state.setAccessible(true);
            read.setAccessible(true);
            InputStream blocks = new SequenceInputStream(new DayReceipts(count, block, expiry));
            read.invoke(
                    ((GroupStateMachine) state.get(group)).keys(),
                    new Unpacker(new SequenceInputStream(head, blocks)),
                    0);
        } catch (ReflectiveOperationException | NoSuchAlgorithmException e) {
            throw new IllegalStateException("the receipts were not loaded: " + e.getCause(), e);
        }
    }

    @Override
    public boolean hasMoreElements() {
        return done < count;
    }

    @Override
    public InputStream nextElement() {
        long first = done;
        long[] hashes = new long[(int) Math.min(block, count - first)];
        done += hashes.length;
        Arrays.setAll(
                hashes,
                i -> ByteBuffer.wrap(sha256.digest(key(first + i).getBytes(StandardCharsets.UTF_8)))
                        .getLong());
        Arrays.sort(hashes);
        return new ByteArrayInputStream(Packer.pack(out -> {
            // The indexes of a block matter only to a switch of releases.
            out.integer(1);
            out.integer(1);
            out.integer(expiry.applyAsLong(first));
            out.integer(expiry.applyAsLong(done - 1));
            out.integer(hashes.length);
            out.integer(Arrays.stream(hashes).sum());
            out.bool(true);
            for (int from = 0; from < hashes.length; from += CHUNK) {
                int length = Math.min(CHUNK, hashes.length - from);
                ByteBuffer chunk = ByteBuffer.allocate(length * Long.BYTES);
                chunk.asLongBuffer().put(hashes, from, length);
                out.binary(chunk.array());
            }
        }));
    }
}
