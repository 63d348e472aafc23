package io.muster.codec.msgpack;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Converts between well-formed strings and UTF-8. {@link MarkedText} has the other strings. */
final class Utf8 {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final long LOW_BITS = 0x0101010101010101L;

    private Utf8() {}

    static boolean isAscii(byte[] bytes, int from, int to) {
        long bits = 0;
        int i = from;
        for (; i <= to - Long.BYTES; i += Long.BYTES) {
            bits |= (long) LONG.get(bytes, i);
        }
        for (; i < to; i++) {
            bits |= bytes[i];
        }
        return (bits & HIGH_BITS) == 0;
    }

    /**
     * Encodes a string of at least eight characters with the JDK, which takes many in a step. Returns null if the
     * result has a question mark, which may stand for a lone surrogate.
     */
    static byte @Nullable [] encodeInBulk(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        long zeros = 0;
        for (int i = 0; i < bytes.length; i += Long.BYTES) {
            long word = (long) LONG.get(bytes, Math.min(i, bytes.length - Long.BYTES)) ^ ('?' * LOW_BITS);
            zeros |= (word - LOW_BITS) & ~word;
        }
        return (zeros & HIGH_BITS) == 0 ? bytes : null;
    }

    /** Encodes a string without a lone surrogate, and returns the offset after its last byte. */
    static int encode(String value, byte[] buffer, int offset) {
        int at = offset;
        for (int i = 0; i < value.length(); i++) {
            int c = value.charAt(i);
            if (c < 0x80) {
                buffer[at++] = (byte) c;
                continue;
            }
            if (c < 0x800) {
                buffer[at++] = (byte) (0xc0 | (c >> 6));
            } else {
                if (Character.isHighSurrogate((char) c)) {
                    c = Character.toCodePoint((char) c, value.charAt(++i));
                    buffer[at++] = (byte) (0xf0 | (c >> 18));
                    buffer[at++] = (byte) (0x80 | ((c >> 12) & 0x3f));
                } else {
                    buffer[at++] = (byte) (0xe0 | (c >> 12));
                }
                buffer[at++] = (byte) (0x80 | ((c >> 6) & 0x3f));
            }
            buffer[at++] = (byte) (0x80 | (c & 0x3f));
        }
        return at;
    }

    /** Decodes a string strictly. {@code position} is its place in the input, for the error message. */
    static String decode(byte[] bytes, int from, int length, long position) {
        String marked = MarkedText.decode(bytes, from, length);
        if (marked != null) {
            return marked;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, from, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedValueException(position, "string is not UTF-8", e, false);
        }
    }

    /** Returns the number of bytes of a string, or the complement of the index of its first lone surrogate. */
    static long length(String value) {
        int chars = value.length();
        long bytes = chars;
        for (int i = 0; i < chars; i++) {
            char c = value.charAt(i);
            if (c < 0x80) {
                continue;
            }
            if (c < 0x800) {
                bytes++;
            } else if (!Character.isSurrogate(c)) {
                bytes += 2;
            } else if (Character.isHighSurrogate(c) && i + 1 < chars && Character.isLowSurrogate(value.charAt(i + 1))) {
                bytes += 2;
                i++;
            } else {
                return ~i;
            }
        }
        return bytes;
    }
}
