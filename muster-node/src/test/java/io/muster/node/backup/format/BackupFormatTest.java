package io.muster.node.backup.format;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Preset;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class BackupFormatTest {
    private static final String KEY = "k".repeat(32);
    private static final String OTHER = "o".repeat(32);
    private static final byte[] CARD = "card 4111-1111; ".getBytes(StandardCharsets.UTF_8);
    private static final Map<String, String> SETTINGS = Map.of("muster.node.id", "n1", "muster.cluster.name", "c");
    private static final MusterConfig.Node NODE =
            MusterConfig.read(SETTINGS::get, SETTINGS.keySet()).orThrow().node();

    @TempDir
    Path directory;

    private BackupKeys keys(String text) throws IOException {
        return BackupKeys.read(Files.writeString(directory.resolve("keys"), text));
    }

    private static byte[] write(BackupOptions options, byte[]... contents) throws IOException {
        List<Backup.Part> parts = IntStream.range(0, contents.length)
                .mapToObj(i -> new Backup.Part("g" + i, i, 5, 2, contents[i].length))
                .toList();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Backup written = BackupFormat.write(
                out, Instant.ofEpochMilli(9), NODE, parts, options, (part, to) -> to.write(contents[part.id()]));
        assertEquals(written, Backup.verify(new ByteArrayInputStream(out.toByteArray())));
        return out.toByteArray();
    }

    private static byte[] read(byte[] backup, BackupKeys keys) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        BackupFormat.read(
                new ByteArrayInputStream(backup),
                OutputStream.nullOutputStream(),
                keys,
                (part, chunk, last) -> content.writeBytes(chunk));
        return content.toByteArray();
    }

    private static void assertRefused(String text, Executable call) {
        BackupException failure = assertThrows(BackupException.class, call);
        assertEquals(BackupException.Reason.REFUSED, failure.reason());
        assertTrue(failure.getMessage().contains(text) && !failure.getMessage().contains("kkk"), failure::getMessage);
    }

    @Test
    void backupWithoutOptionsIsWrittenInFormatVersionOne() throws IOException {
        byte[] backup = write(new BackupOptions("", 0, BackupKeys.NONE), new byte[] {7});
        assertEquals(
                "4d5553545242414b" + "00000001" + "0000000000000009" + "000163" + "00026e31" + "00000001" + "00026730"
                        + "00000000" + "0000000000000005" + "0000000000000002" + "0000000000000001" + "07",
                HexFormat.of().formatHex(backup, 0, backup.length - 32));
    }

    @Test
    void checkedInBackupFileOfFormatVersionTwoIsStillReadable() throws IOException {

        assertArrayEquals(
                CARD, read(Files.readAllBytes(Path.of("src/test/resources/backups/format-2.backup")), keys(KEY)));
    }

    @ParameterizedTest
    @CsvSource({"0,false", "3,false", "0,true", "9,true"})
    void contentRoundTripsWithAndWithoutCompressionAndEncryption(int level, boolean encrypted) throws IOException {
        byte[] whole = Arrays.copyOf(CARD, 2 * BackupChunks.BYTES);
        byte[] random = new byte[BackupChunks.BYTES + 1];
        new SplittableRandom(1).nextBytes(random);
        byte[] backup = write(
                new BackupOptions(" vor Änderung\n", level, encrypted ? keys(KEY) : BackupKeys.NONE), whole, random);
        assertArrayEquals(
                ByteBuffer.allocate(whole.length + random.length)
                        .put(whole)
                        .put(random)
                        .array(),
                read(backup, keys(KEY)));
        assertEquals(level > 0, backup.length < whole.length);
        assertEquals(level == 0 && !encrypted, new String(backup, StandardCharsets.ISO_8859_1).contains("4111-1111"));
        Backup manifest = Backup.verify(new ByteArrayInputStream(backup));
        assertEquals(
                List.of("vor Änderung", level > 0, encrypted),
                List.of(manifest.description(), manifest.compressed(), manifest.encrypted()));
    }

    @Test
    void backupIsEncryptedWithTheFirstKeyAndReadableWithAnyKeyFileContainingIt() throws IOException {
        BackupOptions options = new BackupOptions("", 0, keys(KEY + "\n" + OTHER));
        byte[] backup = write(options, CARD);
        assertFalse(Arrays.equals(backup, write(options, CARD)), "the salt is reused");
        assertArrayEquals(CARD, read(backup, keys("\uFEFF# rotated\r\n" + OTHER + "\r\n\r\n " + KEY + " \r\n")));
        assertRefused("no key in the key file", () -> read(backup, keys(OTHER)));
        assertRefused("set muster.backup.key-file", () -> read(backup, BackupKeys.NONE));
    }

    @Test
    void damagedBackupIsNotReportedAsAWrongEncryptionKey() throws IOException {
        BackupKeys keys = keys(KEY);
        byte[] intact = write(new BackupOptions("text", 3, keys), CARD, CARD);
        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= 1;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, at))) {
                assertEquals(
                        BackupException.Reason.DAMAGED,
                        assertThrows(BackupException.class, () -> read(damaged, keys))
                                .reason());
            }
        }
    }

    @Test
    void tamperedEncryptedBackupIsRefusedDespiteARecomputedChecksum() throws Exception {
        byte[] intact = write(new BackupOptions("", 0, keys(KEY)), CARD, CARD);
        int end = intact.length - 32;
        int chunk = 4 + CARD.length + 16;
        byte[] otherTime = intact.clone();
        otherTime[19]++;
        byte[] repeatedChunk = intact.clone();
        System.arraycopy(intact, end - 2 * chunk, repeatedChunk, end - chunk, chunk);
        for (byte[] edited : List.of(otherTime, repeatedChunk)) {
            ByteBuffer.wrap(edited)
                    .put(end, MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(edited, end)));
            assertRefused("altered", () -> read(edited, keys(KEY)));
        }
    }

    @Test
    void invalidEncryptionKeysAndBackupDescriptionsAreRefused() {
        assertRefused("at least 32", () -> keys(KEY.substring(1)));
        assertRefused("at least 32", () -> keys("# none\n"));
        assertRefused(
                "not its content",
                () -> MusterNode.builder()
                        .preset(Preset.TESTING)
                        .memory()
                        .port(0)
                        .property(BackupKeys.KEY, KEY)
                        .start());
        for (String description : List.of("two\nlines", "x".repeat(1001))) {
            assertThrows(IllegalArgumentException.class, () -> new BackupOptions(description, 0, BackupKeys.NONE));
        }
    }
}
