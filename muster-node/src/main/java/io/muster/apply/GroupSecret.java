package io.muster.apply;

import io.muster.apply.entry.Envelope;
import io.muster.codec.msgpack.Unpacker;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The secret from which the random values of a group's writes derive. It is part of the replicated state.
 *
 * @param term the term of the entry that has set it, or 0 if the group has none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record GroupSecret(long term, byte[] bytes) {
    static final GroupSecret NONE = new GroupSecret(0, new byte[0]);

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    static boolean allowsWork(byte[] secret) {
        return secret.length >= Long.BYTES && (long) LONG.get(secret, secret.length - Long.BYTES) == Envelope.WORK_MARK;
    }

    static boolean allowsAllValues(byte[] secret) {
        return allowsWork(secret)
                && secret.length >= 2 * Long.BYTES
                && (long) LONG.get(secret, secret.length - 2 * Long.BYTES) == Envelope.VALUES_MARK;
    }

    static GroupSecret read(Unpacker in) {
        return new GroupSecret(in.integer(), in.binary());
    }

    /** Writes the section of a snapshot. A group without a secret has none. */
    void write(StateFormat.Writer out) throws IOException {
        if (term > 0) {
            out.section("secret", section -> {
                section.integer(term);
                section.binary(bytes);
            });
        }
    }
}
