package io.muster.codec.msgpack;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The content of a MessagePack string that UTF-8 cannot express, such as one with half of a surrogate pair.
 *
 * <pre>
 *  content = ff "utf16" fe ff, then two bytes for each char, the high one first
 * </pre>
 *
 * <p>The mark is not UTF-8, so no other string begins with it.
 */
public final class MarkedText {
    private static final byte[] MARK = {(byte) 0xff, 'u', 't', 'f', '1', '6', (byte) 0xfe, (byte) 0xff};

    private MarkedText() {}

    private static boolean hasMark(byte[] bytes, int from, int length) {
        return length >= MARK.length && Arrays.equals(bytes, from, from + MARK.length, MARK, 0, MARK.length);
    }

    static long length(String value) {
        return MARK.length + 2L * value.length();
    }

    static void encode(String value, byte[] buffer, int offset) {
        ByteBuffer.wrap(buffer).position(offset).put(MARK).asCharBuffer().put(value);
    }

    /** Decodes the content of a string, or returns null if it has another form. */
    public static @Nullable String decode(byte[] bytes, int from, int length) {
        return hasMark(bytes, from, length) && length % 2 == 0
                ? ByteBuffer.wrap(bytes, from + MARK.length, length - MARK.length)
                        .asCharBuffer()
                        .toString()
                : null;
    }
}
