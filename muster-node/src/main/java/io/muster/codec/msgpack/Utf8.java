package io.muster.codec.msgpack;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Converts between strings and UTF-8, and rejects what would not convert back. */
final class Utf8 {
    private Utf8() {}

    /** Encodes a string that {@link #length} has accepted, and returns the offset after its last byte. */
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
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, from, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedValueException(position, "string is not UTF-8", e, false);
        }
    }

    /** Returns the number of bytes of a string. Rejects a lone surrogate and a string that is too long. */
    static int length(String value) {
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
                throw new NotEncodableException(
                        "", "a string with a lone surrogate at index " + i, "Send only well-formed strings");
            }
        }
        if (bytes > Packer.BYTES_MAX) {
            throw Packer.tooLong();
        }
        return (int) bytes;
    }
}
