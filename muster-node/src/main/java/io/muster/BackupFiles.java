package io.muster;

import io.muster.codes.NodeCodes;
import io.muster.platform.FileRetries;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes backups into a directory atomically, and deletes the oldest. */
final class BackupFiles {
    private static final Logger LOG = System.getLogger("io.muster");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern COMPLETE = Pattern.compile("muster-\\d{8}T\\d{6}\\.\\d{3}Z\\.backup");
    private static final Pattern PARTIAL = Pattern.compile("muster-\\d+\\.backup\\.tmp");

    /** The backup id of the cluster, which follows the node id. */
    private static final Pattern BACKUP_ID = Pattern.compile(" \\(backup id [0-9a-f]+\\)");

    /**
     * How much older than the newest backup a partial backup file must be before it is deleted as the leftover of a
     * crash.
     */
    private static final Duration ABANDONED = Duration.ofDays(1);

    /** The bytes before the cluster name in each format: the magic number, the version and the time. */
    private static final int HEAD_BYTES = 20;

    private BackupFiles() {}

    static Path write(Path directory, int keep, Function<OutputStream, Backup> source) {
        if (keep < 1) {
            throw new IllegalArgumentException("keep is " + keep + ": at least 1 backup must remain");
        }
        try {
            Path file = publish(Files.createDirectories(directory), source);
            prune(directory, keep, file);
            return file;
        } catch (IOException e) {
            throw new BackupException(
                    BackupException.Reason.FAILED, "cannot write a backup into " + directory + ": " + e, e);
        }
    }

    /**
     * Returns the backup id in a file, or null if there is none. The name and the id of a cluster would not do, because
     * a cluster that has lost its data and starts again has the same ones.
     */
    private static @Nullable String backupIdOf(Path file) {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            byte[] head = in.readNBytes(HEAD_BYTES);
            if (!new String(head, StandardCharsets.ISO_8859_1).startsWith("MUSTRBAK")) {
                return null;
            }
            in.skipNBytes(in.readUnsignedShort());
            Matcher id = BACKUP_ID.matcher(in.readUTF());
            return id.find() ? id.group() : null;
        } catch (IOException damagedOrForeign) {
            // Only its owner can read a backup.
            return null;
        }
    }

    private static Path publish(Path directory, Function<OutputStream, Backup> source) throws IOException {
        Path temp = Files.createTempFile(directory, "muster-", ".backup.tmp");
        try {
            Instant time;
            try (FileChannel channel = FileChannel.open(temp, StandardOpenOption.WRITE)) {
                time = source.apply(Channels.newOutputStream(channel)).time();
                channel.force(true);
            }
            Path file = directory.resolve("muster-" + TIME.format(time) + ".backup");
            // A copy of a cluster has the same schedule, and may have taken this name.
            while (Files.exists(file)) {
                time = time.plusMillis(1);
                file = directory.resolve("muster-" + TIME.format(time) + ".backup");
            }
            FileRetries.move(temp, file, StandardCopyOption.ATOMIC_MOVE);
            // Only POSIX systems can fsync a directory.
            if (FileRetries.isPosix(directory)) {
                try (FileChannel names = FileChannel.open(directory)) {
                    names.force(true);
                }
            }
            return file;
        } finally {
            FileRetries.delete(temp);
        }
    }

    /**
     * Deletes all but the newest {@code keep} backups with the backup id of {@code fresh}, and partial files left by a
     * crash. {@code fresh} is always kept, even if clock skew has put a later timestamp in an older file's name.
     */
    private static void prune(Path directory, int keep, Path fresh) {
        try (Stream<Path> listing = Files.list(directory)) {
            Instant abandoned = Files.getLastModifiedTime(fresh).toInstant().minus(ABANDONED);
            String own = backupIdOf(fresh);
            int kept = 1;
            for (Path file : listing.filter(each -> !each.equals(fresh))
                    .sorted(Comparator.reverseOrder())
                    .toList()) {
                String name = String.valueOf(file.getFileName());
                boolean surplus = COMPLETE.matcher(name).matches()
                        && own != null
                        && own.equals(backupIdOf(file))
                        && ++kept > keep;
                if (surplus
                        || (PARTIAL.matcher(name).matches()
                                && Files.getLastModifiedTime(file).toInstant().isBefore(abandoned))) {
                    FileRetries.delete(file);
                }
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.BACKUP_FAILED + " wrote " + fresh + ", but cannot delete the old backups beside it",
                    e);
        }
    }
}
