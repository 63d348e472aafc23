package io.muster.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
    private static final String TEXT = "{\n\"Mühle\": \"a\uFEFFb\"}";

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aMarkSelectsTheEncoding(String name) {
        assertEquals(TEXT, TextFiles.decode(("\uFEFF" + TEXT).getBytes(Charset.forName(name))));
        assertEquals("Mühle", TextFiles.decodeList("\uFEFFMühle".getBytes(Charset.forName(name))));
    }

    @Test
    void textWithoutAMarkIsUtf8() {
        assertEquals(TEXT, TextFiles.decode(TEXT.getBytes(StandardCharsets.UTF_8)));
        assertEquals("Mühle", TextFiles.decodeList("Mühle".getBytes(StandardCharsets.UTF_8)));
    }

    @ParameterizedTest
    @CsvSource({
        "windows-1252,line 2",
        "IBM850,line 2",
        "UTF-16LE,without a byte order mark",
        "UTF-16BE,without a byte order mark",
        "UTF-32LE,UTF-32",
        "UTF-32BE,UTF-32",
        "X-UTF-32LE-BOM,UTF-32"
    })
    void anotherEncodingIsRefused(String name, String cause) {
        byte[] bytes = TEXT.getBytes(Charset.forName(name));
        String message = assertThrows(IllegalArgumentException.class, () -> TextFiles.decode(bytes))
                .getMessage();
        assertTrue(message.contains(cause) && message.contains("Save it as UTF-8"), message);
        assertThrows(IllegalArgumentException.class, () -> TextFiles.decodeList(bytes));
    }

    @Test
    void aCommentMayHaveAnyEncoding() {
        assertTrue(TextFiles.decodeList("# Köln\na:1 # Zürich\nb:1".getBytes(StandardCharsets.ISO_8859_1))
                .endsWith("\nb:1"));
    }
}
