package io.muster.testing.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.log.LogDamagedException;
import io.muster.log.LogFailedException;
import io.muster.log.LogStore;
import io.muster.raft.HardState;
import io.muster.raft.Write;
import io.muster.testing.files.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Damages copies of a log, one flipped bit or truncated file each, and checks that every copy is either refused or has
 * all fsynced data.
 */
final class LogDamageCheck {
    private static final int ENTRIES = 12;
    private static final int PAYLOAD = 700;
    private static final int BLOCK = 4096;
    private static final int FLIPS_PER_FILE = 48;

    private final Path original;
    private final Path copy;
    private final Function<Path, LogStore> opener;

    private LogDamageCheck(Path temp, Function<Path, LogStore> opener) {
        this.original = temp.resolve("killed");
        this.copy = temp.resolve("damaged");
        this.opener = opener;
    }

    /**
     * Writes a sample log under {@code temp}, and returns a check that damages copies of it and reopens them with
     * {@code opener}.
     */
    static LogDamageCheck of(Path temp, Function<Path, LogStore> opener) {
        LogDamageCheck check = new LogDamageCheck(temp, opener);
        Path live = Directories.make(temp.resolve("live"));
        try (LogStore log = opener.apply(live)) {
            for (int i = 1; i <= ENTRIES; i++) {
                log.write(List.of(
                        new Write.Append(1, 2L * i, Entries.of(i, i, 1, PAYLOAD)), Entries.vote(1, 2L * i + 1, i, 5)));
                log.force();
            }
            // Without this, damage to the last write is indistinguishable from a torn write.
            log.mark();
            Directories.copy(live, check.original);
        }
        return check;
    }

    void flipBits() throws IOException {
        for (Path file : files()) {
            for (long at : usedBlocks(file)) {
                try (RandomAccessFile data = freshCopy(file)) {
                    data.seek(at);
                    int flipped = data.read() ^ 1;
                    data.seek(at);
                    data.write(flipped);
                }
                requireRefusedOrComplete("a bit was flipped at offset " + at + " of " + file);
            }
        }
    }

    void truncateFiles() throws IOException {
        for (Path file : files()) {
            List<Long> used = usedBlocks(file);
            long length = used.isEmpty() ? 0 : used.get(used.size() / 2);
            try (RandomAccessFile data = freshCopy(file)) {
                data.setLength(length);
            }
            requireRefusedOrComplete(file + " was truncated to " + length + " bytes");
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(original)) {
            return all.filter(Files::isRegularFile).map(original::relativize).toList();
        }
    }

    /**
     * Returns the offsets of the file's blocks that contain a non-zero byte, up to the first {@code FLIPS_PER_FILE} of
     * them.
     */
    private List<Long> usedBlocks(Path file) throws IOException {
        List<Long> used = new ArrayList<>();
        byte[] blank = new byte[BLOCK];
        try (InputStream in = Files.newInputStream(original.resolve(file))) {
            for (long at = 0; used.size() < FLIPS_PER_FILE; at += BLOCK) {
                byte[] block = in.readNBytes(BLOCK);
                if (block.length == 0) {
                    break;
                }
                if (!Arrays.equals(Arrays.copyOf(block, BLOCK), blank)) {
                    used.add(at);
                }
            }
        }
        return used;
    }

    private RandomAccessFile freshCopy(Path file) throws IOException {
        Directories.delete(Directories.make(copy));
        return new RandomAccessFile(
                Directories.copy(original, copy).resolve(file).toFile(), "rw");
    }

    private void requireRefusedOrComplete(String damage) {
        try (LogStore log = opener.apply(copy)) {
            String message = "the log opened without fsynced data after " + damage;
            assertEquals(ENTRIES, log.restored(1).terms().lastIndex(), message);
            assertEquals(new HardState(ENTRIES, 5, 0), log.restored(1).hardState(), message);
            assertEquals(Entries.of(1, ENTRIES, 1, PAYLOAD), log.read(1, 1, ENTRIES, Long.MAX_VALUE), message);
        } catch (LogDamagedException | LogFailedException refused) {
            return;
        }
    }
}
