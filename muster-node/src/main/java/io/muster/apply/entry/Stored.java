package io.muster.apply.entry;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;

/**
 * The result that is stored for retries of a command.
 *
 * @param kind {@link Applied.Kind#RESULT}, or the reason why there is none
 * @param index the log index that produced it
 * @param result bytes of the result, never changed
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Stored(Applied.Kind kind, long index, byte[] result) {
    /** The estimated heap bytes that a stored command result needs in addition to its content. */
    private static final int OVERHEAD = 96;

    public int bytes() {
        return OVERHEAD + result.length;
    }

    public void write(Packer out) {
        out.integer(kind.code());
        out.integer(index);
        out.binary(result);
    }

    public static Stored read(Unpacker in) {
        long code = in.integer();
        for (Applied.Kind kind : new Applied.Kind[] {
            Applied.Kind.RESULT,
            Applied.Kind.KEY_CONFLICT,
            Applied.Kind.REJECTED,
            Applied.Kind.STALE,
            Applied.Kind.ALREADY_APPLIED
        }) {
            if (kind.code() == code) {
                return new Stored(kind, in.integer(), in.binary());
            }
        }
        throw new IllegalStateException("unknown result kind " + code + "; written by a newer version?");
    }
}
