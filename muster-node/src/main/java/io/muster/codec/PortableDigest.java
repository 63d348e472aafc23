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
            for (int i = from, to = bytes.length - in.remaining(); i < to; i++) {
                sum = (sum + bytes[i] + 256) * 0x100000001b3L;
            }
        }
        return Digests.mix(sum);
    }
}
