package io.muster.node.backup.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.BackupException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupKeysTest {
    private static final String TEXT = "0123456789abcdef".repeat(2);

    /** What 465c704d derived from the text in each encoding. Another key could not decrypt its backups. */
    private static final String RELEASED = "5d011dc957825a6d1fefe0bcfd4361cd3ceb71fc5e0e58f7b22005b925964308";

    @TempDir
    Path directory;

    private String keyOf(String text, String charset) throws IOException {
        Path file = Files.writeString(directory.resolve("keys"), text, Charset.forName(charset));
        return HexFormat.of()
                .formatHex(
                        BackupKeys.read(file).derive(new byte[] {1}).getFirst().getEncoded());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileWithAMarkKeepsItsKey(String charset) throws IOException {
        assertEquals(RELEASED, keyOf("\uFEFF" + TEXT + "\r\n", charset));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void utf16WithoutAMarkIsRefusedAndItsRemedyKeepsTheKey(String charset) throws IOException {
        String message =
                assertThrows(BackupException.class, () -> keyOf(TEXT, charset)).getMessage();
        assertTrue(message.contains("without a byte order mark") && message.contains("Save it as UTF-8"), message);
        assertEquals(RELEASED, keyOf(TEXT, "UTF-8"));
    }
}
