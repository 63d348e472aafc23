package io.muster.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SharedSecretTest {
    /** Computed with Python's hashlib and OpenSSL. A different key would lock out the nodes of earlier versions. */
    @Test
    void thePublicKeyDerivedFromAKnownSecretDoesNotChange() throws GeneralSecurityException {
        SharedSecret secret = SharedSecret.of(List.of("0123456789abcdef".repeat(2) + "\u00e9"));
        assertEquals(
                "MCowBQYDK2VwAyEAymk6SS/XBpSQDM1pRvP5jZb53QWp1YREDg/jTV0iNJ8=",
                Base64.getEncoder()
                        .encodeToString(secret.chain().getFirst().getPublicKey().getEncoded()));
    }

    @Test
    void aSecretThatPowerShellHasSavedIsTheSameSecret(@TempDir Path directory) throws Exception {
        String secret = "0123456789abcdef".repeat(4);
        Object expected = SharedSecret.of(List.of(secret)).chain().getFirst().getPublicKey();
        for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE, StandardCharsets.UTF_8)) {
            Path file = Files.writeString(directory.resolve("secret"), "\uFEFF" + secret + "\r\n", charset);
            assertEquals(
                    expected,
                    SharedSecret.read(CredentialFile.read("key", file.toString()))
                            .chain()
                            .getFirst()
                            .getPublicKey(),
                    charset.name());
        }
    }

    /** The keys are those of 465c704d, which read a file without a mark as UTF-8, including its zero bytes. */
    @ParameterizedTest
    @CsvSource({
        "UTF-8, false, MCowBQYDK2VwAyEAX6oQ3YTzDE5vEla/2YRCfY7ZJ5xtK89ZNthBJZMJYcs=",
        "UTF-16LE, true, MCowBQYDK2VwAyEAX6oQ3YTzDE5vEla/2YRCfY7ZJ5xtK89ZNthBJZMJYcs=",
        "UTF-16LE, false, MCowBQYDK2VwAyEA1VqvZWZCWTGMx/V9z0kb8Wyhw2tUF0LuWcL69CR2oPM=",
        "UTF-16BE, false, MCowBQYDK2VwAyEAn69eXhKaXh85+wNF50bXl5niMya+ErgUKMo+SgupN8o="
    })
    void aFileKeepsItsKeyInEachEncoding(String charset, boolean marked, String key, @TempDir Path directory)
            throws Exception {
        String text = (marked ? "\uFEFF" : "") + "0123456789abcdef".repeat(2);
        Path file = Files.writeString(directory.resolve("secret"), text, Charset.forName(charset));
        SharedSecret secret = SharedSecret.read(CredentialFile.read("key", file.toString()));
        assertEquals(
                key,
                Base64.getEncoder()
                        .encodeToString(secret.chain().getFirst().getPublicKey().getEncoded()));
    }
}
