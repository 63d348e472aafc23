package io.muster.platform;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes the text that people write: JSON, tokens, certificates and lists of peers. */
public final class TextFiles {
    private static final String MARK = "\uFEFF";

    private TextFiles() {}

    /**
     * Decodes UTF-8, or UTF-16 that begins with a byte order mark. The result has no leading mark.
     *
     * @throws IllegalArgumentException if the bytes have another encoding; the message shows none of them
     */
    public static String decode(byte[] content) {
        Charset charset = charsetOf(content);
        CharBuffer out = CharBuffer.allocate(content.length);
        boolean invalid =
                charset.newDecoder().decode(ByteBuffer.wrap(content), out, true).isError();
        String text = out.flip().toString();
        if (text.indexOf(0) >= 0) {
            throw refusal("it has zero characters, as binary data, UTF-32 and UTF-16 without a byte order mark do");
        }
        if (invalid) {
            long line = 1 + text.chars().filter(each -> each == '\n').count();
            throw refusal("line " + line + " is not valid " + charset
                    + ", and may be in an ANSI code page such as windows-1252");
        }
        return text.startsWith(MARK) ? text.substring(1) : text;
    }

    /**
     * Like {@link #decode}, for a list that may be joined from several files. Its comments, and the text around PEM
     * blocks, may have any encoding, because nothing reads them.
     */
    public static String decodeList(byte[] content) {
        String text = decodeCredentials(content);
        boolean intact =
                text.replaceAll("(?m)(^|[\\s,])#.*", "").chars().noneMatch(each -> each == 0 || each == 0xFFFD);
        return intact || text.contains("-----BEGIN ") ? text : decode(content).replace(MARK, "");
    }

    /**
     * Decodes a key store or a secret, and replaces invalid bytes. Such a file may be binary, and a running cluster has
     * derived its keys from this text.
     */
    public static String decodeCredentials(byte[] content) {
        return new String(content, charsetOf(content)).replace(MARK, "");
    }

    /** Returns UTF-16 if the bytes begin with its byte order mark, and otherwise UTF-8. */
    public static Charset charsetOf(byte[] content) {
        int head = content.length < 2 ? -1 : ((content[0] & 0xFF) << 8) | (content[1] & 0xFF);
        return head == 0xFFFE || head == 0xFEFF ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }

    private static IllegalArgumentException refusal(String why) {
        return new IllegalArgumentException(
                "the text has an unknown encoding: " + why + ". Save it as UTF-8, or as UTF-16 with a byte order mark");
    }
}
