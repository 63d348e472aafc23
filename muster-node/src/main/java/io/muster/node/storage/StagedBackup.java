package io.muster.node.storage;

import io.muster.Backup;
import io.muster.BackupException;
import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.config.StorageKeys;
import io.muster.log.FileDevice;
import io.muster.log.IdentityFile;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.log.LogFullException;
import io.muster.log.LogIdentity;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.node.backup.format.BackupFormat;
import io.muster.node.backup.format.BackupKeys;
import io.muster.node.peer.NodeMetadata;
import io.muster.node.peer.NodeMetadataFile;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import io.muster.platform.FileRetries;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import io.muster.spi.Storage;
import io.muster.wire.ClusterId;
import io.muster.wire.ClusterTraits;
import io.muster.wire.NodeKey;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A verified backup to restore at the first start of a node. It is either a file in the empty data directory or the
 * file that {@code muster.restore.from} names.
 *
 * <p>The backup is unpacked only at that start, when the node id, the peers and the storage are known. It becomes a new
 * cluster with this node as the only voter. A marker file exists from before the first write until after the last, and
 * every step in between can be repeated, so the next start completes an interrupted restore.
 */
public final class StagedBackup {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final String KEY = StorageKeys.RESTORE_FROM.name();
    private static final String STAGED = "restore.backup";

    /**
     * The name to which the backup file in the data directory is renamed while it is being restored. The next start
     * recognizes an interrupted restore by this name.
     */
    private static final String UNPACKING = "restore.unpacking";

    /**
     * The name of an empty marker file that exists while the backup in {@code muster.restore.from} is being restored.
     * The next start recognizes an interrupted restore by this file.
     */
    private static final String INCOMPLETE = "restore.incomplete";

    private final MusterConfig config;
    private final Path directory;
    private final NodeEnvironment environment;
    private final Storage storage;
    private final Collection<Integer> groups;
    private final Source source;
    private final BackupKeys keys;
    private final Backup backup;

    private record Source(Path file, boolean configured, boolean interrupted) {}

    private StagedBackup(
            MusterConfig config,
            Path directory,
            NodeEnvironment environment,
            Storage storage,
            Collection<Integer> groups,
            Source source,
            BackupKeys keys) {
        this.config = config;
        this.directory = directory;
        this.environment = environment;
        this.storage = storage;
        this.groups = groups;
        this.source = source;
        this.keys = keys;
        this.backup = verify(source, groups, keys);
    }

    /**
     * Verifies a backup and copies it into an empty data directory, from which the node restores it at its first start.
     * On failure, deletes the files and directories that this call created.
     */
    static Backup stage(Path directory, InputStream in) {
        for (String name :
                List.of(IdentityFile.NAME, NodeMetadataFile.NAME, "log", "snap", STAGED, UNPACKING, INCOMPLETE)) {
            if (Files.exists(directory.resolve(name))) {
                throw refused(directory + " is not empty, it contains " + name
                        + ": stop the node and move its data away, or name another directory");
            }
        }
        Deque<Path> created = new ArrayDeque<>();
        for (Path each = directory.toAbsolutePath();
                each != null && Files.notExists(each, LinkOption.NOFOLLOW_LINKS);
                each = each.getParent()) {
            created.addLast(each);
        }
        try {
            LogDevice device = new FileDevice(directory);
            Path temp = Files.createTempFile(directory, "restore-", ".tmp");
            created.addFirst(temp);
            Backup backup;
            try (FileChannel channel = FileChannel.open(temp, StandardOpenOption.WRITE)) {
                backup = BackupFormat.verify(in, Channels.newOutputStream(channel));
                channel.force(true);
            }
            created.addFirst(FileRetries.move(temp, directory.resolve(STAGED)));
            device.forceDirectory("");
            created.clear();
            return backup;
        } catch (IOException | UncheckedIOException e) {
            throw new BackupException(BackupException.Reason.FAILED, "cannot restore into " + directory + ": " + e, e);
        } finally {
            created.forEach(StagedBackup::discard);
        }
    }

    private static void discard(Path path) {
        try {
            FileRetries.delete(path);
        } catch (IOException e) {
            LOG.log(Level.WARNING, NodeCodes.BACKUP_FAILED + " the restore leaves " + path + " behind", e);
        }
    }

    /**
     * Returns the backup that a starting node may have to restore: a file placed in its data directory, or the one
     * named by {@code muster.restore.from}. Returns null if there is none.
     *
     * @param groups the ids of the application's static groups
     * @throws BackupException if the backup is missing, damaged, or of another application
     */
    public static @Nullable StagedBackup find(
            MusterConfig config, NodeEnvironment environment, Storage storage, Collection<Integer> groups) {
        // Reads the backup keys at every start, so that a wrong key file is noticed before the first backup.
        BackupKeys keys = BackupKeys.of(config);
        Path directory = config.storage().dataDirectory();
        Path configured = config.get(StorageKeys.RESTORE_FROM).orElse(null);
        if (directory == null) {
            if (configured != null) {
                throw refused(KEY + " needs a directory in muster.data.dir: set one, or remove the key");
            }
            return null;
        }
        Source source = source(directory, configured, environment.device(directory), storage);
        return source == null ? null : new StagedBackup(config, directory, environment, storage, groups, source, keys);
    }

    private static @Nullable Source source(Path directory, @Nullable Path configured, LogDevice disk, Storage storage) {
        if (disk.exists(STAGED)) {
            return new Source(directory.resolve(STAGED), false, false);
        }
        if (disk.exists(UNPACKING)) {
            return new Source(directory.resolve(UNPACKING), false, true);
        }
        boolean interrupted = disk.exists(INCOMPLETE);
        if (configured == null) {
            if (interrupted) {
                throw refused(directory + " holds an interrupted restore: set " + KEY + " again, or empty it");
            }
            return null;
        }
        boolean hasData = Stream.of(IdentityFile.NAME, "log", "snap").anyMatch(storage.files(disk)::exists);
        return hasData && !interrupted ? null : new Source(configured, true, interrupted);
    }

    private static Backup verify(Source source, Collection<Integer> groups, BackupKeys keys) {
        String where = (source.configured ? KEY + ": " : "") + source.file;
        Backup backup;
        try (InputStream in = Files.newInputStream(source.file)) {
            backup = BackupFormat.verify(in, keys);
        } catch (IOException e) {
            throw new BackupException(
                    BackupException.Reason.FAILED,
                    where + " cannot be read (" + e + "), and this node has no data. Provide the backup"
                            + (source.configured ? ", or remove the key to start without it" : ""),
                    e);
        } catch (BackupException e) {
            throw new BackupException(
                    e.reason(), where + ": " + String.valueOf(e.getMessage()).replace(e.code() + " ", ""), e);
        }
        if (backup.groups().stream().noneMatch(part -> groups.contains(part.id()))) {
            throw refused("the application has none of the groups in the " + backup
                    + ": restore a backup of this application");
        }
        return backup;
    }

    /**
     * Deletes the backup file that was placed in the data directory for a restore, if the file is still there. The file
     * remains unused when another node has restored the backup and this node has joined that node's cluster.
     */
    public static void discardUnused(MusterConfig config) {
        Path directory = config.storage().dataDirectory();
        if (directory != null && Files.exists(directory.resolve(STAGED))) {
            discard(directory.resolve(STAGED));
        }
    }

    public Backup description() {
        return backup;
    }

    public Path file() {
        return source.file;
    }

    /**
     * Returns true if the backup comes from {@code muster.restore.from}, and false if it is a file in the data
     * directory.
     */
    public boolean isConfigured() {
        return source.configured;
    }

    /** Returns whether an earlier start of the node began to restore this backup but did not finish. */
    public boolean isInterrupted() {
        return source.interrupted;
    }

    /**
     * Restores the backup into this node's data directory, as the initial state of a new cluster.
     *
     * @param cluster the id of the new cluster
     * @param progress called after each chunk of snapshot data
     */
    public void unpack(ClusterId cluster, Runnable progress) {
        Runnable release;
        try {
            release = environment.lock(directory);
        } catch (LogFailedException e) {
            throw NodeStorage.foreign(e);
        }
        try {
            LogDevice disk = environment.device(directory);
            LogDevice device = storage.files(disk);
            if (!source.interrupted) {
                if (source.configured) {
                    disk.create(INCOMPLETE, 0).close();
                } else {
                    disk.rename(STAGED, UNPACKING);
                }
                disk.forceDirectory("");
            }
            write(device, new UUID(cluster.high(), cluster.low()), progress);
            disk.delete(source.configured ? INCOMPLETE : UNPACKING);
            disk.forceDirectory("");
            LOG.log(Level.INFO, () -> "node " + config.node().id() + " bootstraps a new cluster from the " + backup);
            warnOfUnused(backup, groups);
        } catch (IOException | UncheckedIOException | LogFailedException | LogFullException e) {
            throw new BackupException(
                    BackupException.Reason.FAILED,
                    "cannot unpack the backup in " + directory + ": " + e + ". Correct this and start the node again",
                    e);
        } finally {
            release.run();
        }
    }

    /**
     * Logs a warning that names the groups which are in the backup but not in the application. The backup stores group
     * names, whereas the data directory stores only numeric ids. The names can therefore be reported only during the
     * restore.
     */
    private static void warnOfUnused(Backup backup, Collection<Integer> groups) {
        boolean creates = groups.contains(GroupIds.CATALOG);
        List<String> unused = backup.groups().stream()
                .filter(part -> !groups.contains(part.id()) && !(creates && part.id() < 0))
                .map(Backup.Part::name)
                .toList();
        if (!unused.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.GROUP_WITHOUT_BEANS + " the backup has the groups " + unused
                            + ", which this application lacks. Their state"
                            + " stays on this node alone and is in no later backup: keep the backup file, or restore"
                            + " it with the release that wrote it");
        }
    }

    private InputStream open() throws IOException {
        return Files.newInputStream(source.configured ? source.file : directory.resolve(UNPACKING));
    }

    private void write(LogDevice device, UUID fresh, Runnable progress) throws IOException {
        String id = config.node().id();
        Optional<LogIdentity> known = IdentityFile.peek(device);
        LogOwner owner = new LogOwner(known.map(LogIdentity::clusterId).orElse(fresh), id, NodeKey.of(id));
        NodeMetadataFile file = NodeMetadataFile.open(
                device, NodeMetadata.fresh(environment.random().nextLong() | 1, false));
        NodeMetadata metadata = file.metadata().withTraits(ClusterTraits.RESTORED);
        file.write(metadata);
        Payload alone = ForcedRecovery.alone(owner, metadata.directoryId());
        LogOpener opener = new LogOpener(config, storage, directory, device, environment.random(), environment.clock());
        try (LogStore log = opener.open(owner, known.isPresent(), groups, metadata);
                SnapshotStore snapshots = NodeStorage.snapshots(storage, owner, directory, device);
                SnapshotSink sink = new SnapshotSink(snapshots, alone);
                InputStream in = open()) {
            Backup read = BackupFormat.read(in, OutputStream.nullOutputStream(), keys, (part, chunk, last) -> {
                sink.accept(part, chunk, last);
                progress.run();
            });
            if (!read.equals(backup)) {
                throw refused(source.file + " has changed since this node started: empty " + directory);
            }
            Instant now = environment.clock().instant();
            for (Backup.Part part : backup.groups()) {
                if (log.restored(part.id()).hardState().term() == 0) {
                    log.write(firstWrites(part, owner, alone, now));
                }
            }
            log.force();
        }
    }

    private static List<Write> firstWrites(Backup.Part part, LogOwner owner, Payload alone, Instant now) {
        long index = part.index() + 1;
        long term = ForcedRecovery.termAfter(part.term(), now);
        return List.of(
                new Write.CompactPrefix(part.id(), 1, new EntryId(part.index(), part.term())),
                new Write.Append(part.id(), 2, List.of(new Entry(index, term, EntryKind.CONFIG, alone))),
                new Write.SaveHardState(part.id(), 3, new HardState(term, owner.nodeKey(), index)));
    }

    private static BackupException refused(String text) {
        return new BackupException(BackupException.Reason.REFUSED, text, null);
    }

    /**
     * Writes the snapshots of a backup to the snapshot store. Skips those that an interrupted restore has already
     * stored.
     */
    private static final class SnapshotSink implements BackupFormat.Sink, AutoCloseable {
        private final SnapshotStore store;
        private final Payload members;
        private @Nullable SnapshotWriter writer;

        SnapshotSink(SnapshotStore store, Payload members) {
            this.store = store;
            this.members = members;
        }

        @Override
        public void accept(Backup.Part part, byte[] chunk, boolean last) {
            if (!store.marks(part.id()).isEmpty()) {
                return;
            }
            if (writer == null) {
                writer = store.write(part.id(), new SnapshotMark(new EntryId(part.index(), part.term()), members));
            }
            writer.write(chunk, 0, chunk.length);
            if (last) {
                writer.commit();
                writer = null;
            }
        }

        @Override
        public void close() {
            if (writer != null) {
                writer.close();
            }
        }
    }
}
