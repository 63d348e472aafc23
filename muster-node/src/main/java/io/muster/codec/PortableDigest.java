package io.muster.codec;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Format;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Losses;

/**
 * Hashes an encoded value so that builds with different classes agree. The order of members does not count, and
 * neither does a member that is zero, null or empty.
 */
public final class PortableDigest {
    // The powers of the FNV prime, and 256 times their sum, all modulo 2^64.
    private static final long P1 = 0x100000001b3L;
    private static final long P2 = 0x366000002e329L;
    private static final long P3 = 0x8a97b0004e7feabL;
    private static final long P4 = 0x9ffaac085635bc91L;
    private static final long OFFSETS = 0xa78e085b20a01800L;

    private PortableDigest() {}

    /** Returns the hash of a result, which is one tag byte and a value. Other bytes are hashed as they are. */
    public static long ofResult(byte[] result) {
        Format format = result.length < 2 ? Format.OTHER : Format.of(result[1] & 0xff);
        if (format != Format.MAP && format != Format.ARRAY) {
            return Digests.of(result);
        }
        try {
            Unpacker in = new Unpacker(result, 1, result.length - 1);
            long sum = result[0];
            while (in.remaining() > 0) {
                sum = Digests.then(sum, next(in, result));
            }
            return sum;
        } catch (MalformedValueException e) {
            return Digests.of(result);
        }
    }

    private static long next(Unpacker in, byte[] bytes) {
        Format format = in.peek(0);
        long sum = 0;
        if (format == Format.MAP) {
            for (int left = in.map(); left > 0; left--) {
                long key = next(in, bytes);
                sum += Losses.skipsEmpty(in) ? 0 : Digests.then(key, next(in, bytes));
            }
            in.end();
        } else if (format == Format.ARRAY) {
            for (int left = in.array(); left > 0; left--) {
                sum = Digests.then(sum + 1, next(in, bytes));
            }
            in.end();
        } else {
            int from = bytes.length - in.remaining();
            in.skip();
            sum = polynomial(bytes, from, bytes.length - in.remaining());
        }
        return Digests.mix(sum);
    }

    /**
     * Takes four bytes in a step, because their products do not wait for each other. The result is that of single
     * steps.
     */
    static long polynomial(byte[] bytes, int from, int to) {
        long sum = 0;
        int i = from;
        for (; i < to - 3; i += 4) {
            sum = sum * P4 + (bytes[i] * P4 + bytes[i + 1] * P3 + bytes[i + 2] * P2 + bytes[i + 3] * P1 + OFFSETS);
        }
        for (; i < to; i++) {
            sum = (sum + bytes[i] + 256) * P1;
        }
        return sum;
    }
}
