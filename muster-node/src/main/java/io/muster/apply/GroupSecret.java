package io.muster.apply;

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

    /** Ends a secret under which writes can start work. Entries under a secret without it replay as they ran. */
    static final long WORK_MARK = 0x6D75_7374_6572_0005L;

    /** Precedes {@link #WORK_MARK} in a secret under which writes can also encode all values. */
    static final long VALUES_MARK = 0x6D75_7374_6572_0006L;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    static boolean allowsWork(byte[] secret) {
        return secret.length >= Long.BYTES && (long) LONG.get(secret, secret.length - Long.BYTES) == WORK_MARK;
    }

    static boolean allowsAllValues(byte[] secret) {
        return allowsWork(secret)
                && secret.length >= 2 * Long.BYTES
                && (long) LONG.get(secret, secret.length - 2 * Long.BYTES) == VALUES_MARK;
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
