package io.muster.platform;

import java.nio.charset.StandardCharsets;

/** Decodes the text files that people write: secrets, tokens, certificates and lists of peers. */
public final class TextFiles {
    private TextFiles() {}

    /**
     * Returns the text without byte order marks. It is UTF-16 if it begins with such a mark, as the files of Windows
     * PowerShell do, and otherwise UTF-8.
     */
    public static String decode(byte[] content) {
        int mark = content.length < 2 ? 0 : ((content[0] & 0xFF) << 8) | (content[1] & 0xFF);
        boolean wide = mark == 0xFFFE || mark == 0xFEFF;
        return new String(content, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replace("\uFEFF", "");
    }
}
