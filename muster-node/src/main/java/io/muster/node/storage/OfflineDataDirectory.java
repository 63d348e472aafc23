package io.muster.node.storage;

import io.muster.Backup;
import io.muster.DataDirectory;
import io.muster.DataDirectory.Finding;
import io.muster.DataDirectory.Meaning;
import io.muster.DataDirectory.NewCluster;
import io.muster.DataDirectory.Repair;
import io.muster.DeploymentRejectedException;
import io.muster.Outcome;
import io.muster.StorageException;
import io.muster.codes.ConfigCodes;
import io.muster.log.DirectoryLock;
import io.muster.log.FileDevice;
import io.muster.log.IdentityFile;
import io.muster.log.LogCheck;
import io.muster.log.LogDamagedException;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.log.LogIdentity;
import io.muster.log.LogStore;
import io.muster.log.ReadOnlyDevice;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodeMetadata;
import io.muster.node.peer.NodeMetadataFile;
import io.muster.node.threads.NodeEnvironment;
import io.muster.platform.FileRetries;
import io.muster.raft.Entry;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies and repairs the data directory of a stopped node.
 *
 * <p>A repair never shortens a log. Its first step durably quarantines the node, before any file is moved. Even after
 * an interrupted repair, the node cannot vote or lead until the leader readmits it.
 */
public final class OfflineDataDirectory implements DataDirectory {
    private static final String LOG = "log";
    static final String SNAPSHOTS = "snap";
    private static final String ASIDE = "damaged-";

    private final Path directory;
    private final Storage storage;
    private final NodeEnvironment environment;

    public OfflineDataDirectory(Path directory, Storage storage, NodeEnvironment environment) {
        this.directory = directory;
        this.storage = storage;
        this.environment = environment;
    }

    @Override
    public List<Finding> verify() {
        return locked(() -> DirectoryLock.takeToRead(directory), this::inspect);
    }

    @Override
    public void dump(Consumer<? super Entry> each) {
        dumpPayloads((entry, _) -> each.accept(entry));
    }

    @Override
    public void dumpPayloads(BiConsumer<? super Entry, ByteBuffer> each) {
        locked(() -> DirectoryLock.takeToRead(directory), () -> {
            LogDevice device = readOnlyDevice();
            try (LogStore custom = custom(device)) {
                if (custom == null) {
                    LogCheck.dumpPayloads(device, (record, payload) -> each.accept(shown(record), payload));
                } else {
                    new CustomLogCheck(custom, storage).dump(entry -> each.accept(entry, ByteBuffer.allocate(0)));
                }
            } catch (LogFailedException | LogDamagedException | UncheckedIOException e) {
                throw failed(StorageException.Reason.FAILED, String.valueOf(e.getMessage()), e);
            }
            return directory;
        });
    }

    @Override
    public Repair repair() {
        return repair(false);
    }

    /**
     * Locks the data directory and checks it for damage. If data has been lost, moves the log and the snapshots to a
     * subdirectory, so that the node fetches the data from its peers after its next start.
     *
     * @param others true if peers have confirmed that they hold the data. If false, the files are moved only if the
     *     node metadata shows that this node has peers
     */
    public Repair repair(boolean others) {
        return locked(() -> Optional.of(DirectoryLock.take(directory)), () -> repair(inspect(), others));
    }

    @Override
    public NewCluster unsafeNewCluster(String confirmation) {
        return locked(() -> Optional.of(DirectoryLock.take(directory)), () -> newCluster(confirmation));
    }

    @Override
    public Backup restore(InputStream in) {
        return StagedBackup.stage(directory, in);
    }

    /**
     * Returns the members in the newest stored configurations, and changes no file. The list is empty if the node has
     * never met a peer, or if its data cannot be read, which its start then reports or repairs.
     */
    public List<MemberInfo> members() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try {
            LogDevice device = readOnlyDevice();
            LogIdentity known = IdentityFile.peek(device).orElse(null);
            boolean alone = NodeMetadataFile.peek(device)
                    .filter(metadata -> metadata.peers().isEmpty())
                    .isPresent();
            return known == null || alone
                    ? List.of()
                    : locked(() -> DirectoryLock.takeToRead(directory), () -> members(device, known));
        } catch (LogFailedException | LogDamagedException | UncheckedIOException | DeploymentRejectedException e) {
            return List.of();
        }
    }

    private List<MemberInfo> members(LogDevice device, LogIdentity known) {
        Map<Integer, Restored> groups = new TreeMap<>();
        try (LogStore custom = custom(device);
                SnapshotStore snapshots = NodeStorage.snapshots(storage, known.owner(), directory, device)) {
            if (custom == null) {
                groups.putAll(LogCheck.restored(device, known));
            } else {
                custom.groups().forEach(group -> groups.put(group, custom.restored(group)));
            }
            groups.replaceAll((group, log) ->
                    log.with(snapshots.marks(group).stream().findFirst().orElse(null)));
        }
        return groups.values().stream()
                .flatMap(log -> Stream.ofNullable(InitialEntries.newest(log)))
                .flatMap(group -> group.members().stream())
                .map(MemberInfo::of)
                .distinct()
                .toList();
    }

    private NewCluster newCluster(String confirmation) {
        for (Finding finding : inspect()) {
            if (finding.meaning() == Meaning.LOST || finding.meaning() == Meaning.BLOCKED) {
                throw failed(
                        StorageException.Reason.CORRUPT,
                        "no new cluster was made, because part of the data is damaged: " + finding.file()
                                + " at offset " + finding.offset() + ": " + finding.what()
                                + ". Take the data of another node, or a backup",
                        null);
            }
        }
        LogDevice device = storage.files(new FileDevice(directory));
        LogIdentity known = IdentityFile.peek(device)
                .orElseThrow(() -> NodeStorage.rejected(directory + " holds no data of a node"));
        String wanted = ForcedRecovery.confirmation(known);
        if (!confirmation.equals(wanted)) {
            throw new IllegalArgumentException("this gives up the cluster of '"
                    + known.owner().nodeId() + "' for ever, with every write that this node has not received. If no"
                    + " majority of it can come back, confirm it by the words \"" + wanted + "\"");
        }
        try {
            return new ForcedRecovery(device, known, environment).recover(storage, directory);
        } catch (UncheckedIOException | LogFailedException e) {
            throw failed(StorageException.Reason.FAILED, "the new cluster is not complete; repeat the call: " + e, e);
        }
    }

    private <T> T locked(Supplier<Optional<DirectoryLock>> taking, Supplier<T> action) {
        if (!Files.isDirectory(directory)) {
            // Fails instead of creating the directory, which would report a mistyped path as healthy.
            throw new DeploymentRejectedException(
                    List.of(ConfigCodes.DATA_DIRECTORY + " there is no directory " + directory));
        }
        LogDevice device = readOnlyDevice();
        if (Stream.of(IdentityFile.NAME, NodeMetadataFile.NAME, LOG, SNAPSHOTS).noneMatch(device::exists)) {
            throw NodeStorage.rejected(
                    directory + " holds no data of a node: give the directory that muster.data.dir names");
        }
        Optional<DirectoryLock> lock;
        try {
            lock = taking.get();
        } catch (LogFailedException e) {
            throw NodeStorage.foreign(e);
        }
        try {
            return action.get();
        } finally {
            lock.ifPresent(DirectoryLock::close);
        }
    }

    private static StorageException failed(StorageException.Reason reason, String text, @Nullable Exception cause) {
        StorageException failure = new StorageException(reason, Outcome.DEFINITE, text, null);
        if (cause != null) {
            failure.initCause(cause);
        }
        return failure;
    }

    private static boolean any(List<Finding> findings, Meaning meaning) {
        return findings.stream().anyMatch(finding -> finding.meaning() == meaning);
    }

    private static Entry shown(LogCheck.Entry found) {
        return new Entry(
                found.file(), found.offset(), found.group(), found.kind(), found.term(), found.index(), found.bytes());
    }

    private static Finding shown(LogCheck.Finding found) {
        Meaning meaning = switch (found.meaning()) {
            case HARMLESS -> Meaning.HARMLESS;
            case LOST -> Meaning.LOST;
            case BLOCKED -> Meaning.BLOCKED;
        };
        return new Finding(meaning, found.file(), found.offset(), found.what());
    }

    /**
     * Opens the log of a custom {@link Storage}. Returns null if the node uses the built-in log, or if the data
     * directory lacks the identity file that names its node and cluster.
     */
    private @Nullable LogStore custom(LogDevice device) {
        LogIdentity known = IdentityFile.peek(device).orElse(null);
        LogStore log =
                known == null ? null : storage.log(known.owner(), directory).orElse(null);
        NodeMetadata metadata = NodeMetadataFile.peek(device).orElse(null);
        if (log == null && known != null && metadata != null && LogOpener.lacksLog(device, known, metadata)) {
            throw NodeStorage.rejected(directory + " belongs to a node with a custom log: pass that"
                    + " storage, DataDirectory.at(directory, storage)");
        }
        return log;
    }

    /**
     * Opens the node's snapshot store. A custom store must be told which node owns the directory, so the built-in store
     * is used if the identity file is missing.
     */
    private SnapshotStore snapshots(LogDevice device, UUID cluster) {
        return IdentityFile.peek(device)
                .map(known -> NodeStorage.snapshots(storage, known.owner(), directory, device))
                .orElseGet(() -> SnapshotStore.open(device, cluster, SnapshotStore.CHUNK_BYTES_MAX));
    }

    /**
     * Returns read-only access to the files of the data directory. A custom {@link Storage} receives a read-only device
     * but may return a writable device, so the returned device is made read-only as well.
     */
    private LogDevice readOnlyDevice() {
        return new ReadOnlyDevice(storage.files(new ReadOnlyDevice(directory)));
    }

    private List<Finding> inspect() {
        LogDevice device = readOnlyDevice();
        LogCheck log = new LogCheck(device);
        List<Finding> findings = new ArrayList<>();
        log.run().forEach(found -> findings.add(shown(found)));
        Map<Integer, Long> bases = log.bases();
        try (LogStore custom = log.cluster().isPresent() ? custom(device) : null) {
            if (custom != null) {
                bases.putAll(new CustomLogCheck(custom, storage).check(findings));
            }
            if (device.exists(NodeMetadataFile.NAME)
                    && NodeMetadataFile.peek(device).isEmpty()) {
                String what = "the node metadata is damaged: peers will treat this node as one that has lost its data";
                findings.add(new Finding(Meaning.HARMLESS, NodeMetadataFile.NAME, 0, what));
            }
            if (log.cluster().isPresent()) {
                try (SnapshotStore snapshots = snapshots(device, log.cluster().get())) {
                    inspectSnapshots(snapshots, bases, findings);
                }
            }
        } catch (LogDamagedException e) {
            findings.add(new Finding(Meaning.LOST, e.file(), e.offset(), e.what()));
        } catch (LogFailedException e) {
            findings.add(new Finding(Meaning.BLOCKED, e.file(), e.offset(), String.valueOf(e.getMessage())));
        } catch (UncheckedIOException e) {
            findings.add(new Finding(Meaning.BLOCKED, SNAPSHOTS, 0, "I/O error: " + e.getMessage()));
        }
        findings.sort(Comparator.comparing(Finding::file).thenComparingLong(Finding::offset));
        return findings;
    }

    /**
     * Adds a finding to {@code findings} for each damaged or missing snapshot. A group has lost data unless an intact
     * snapshot covers all entries that were removed from the start of the group's log. A starting node applies the same
     * rule.
     */
    private static void inspectSnapshots(SnapshotStore snapshots, Map<Integer, Long> bases, List<Finding> findings) {
        boolean lost = any(findings, Meaning.LOST);
        Set<Integer> groups = new TreeSet<>(bases.keySet());
        groups.addAll(snapshots.groups());
        for (int group : groups) {
            List<SnapshotDamagedException> damages = snapshots.check(group);
            List<SnapshotMark> marks = snapshots.marks(group);
            long reached = marks.isEmpty() ? 0 : marks.getFirst().last().index();
            long base = bases.getOrDefault(group, 0L);
            for (SnapshotDamagedException damage : damages) {
                Meaning meaning = lost || reached < base ? Meaning.LOST : Meaning.SPARE;
                findings.add(new Finding(meaning, damage.file(), damage.offset(), damage.what()));
            }
            if (reached < base && damages.isEmpty()) {
                String what = "the log of group " + group + " begins after entry " + base
                        + ", and no snapshot reaches that far";
                findings.add(new Finding(Meaning.LOST, SNAPSHOTS, 0, what));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Storage.STANDARD is a singleton
    private Repair repair(List<Finding> findings, boolean others) {
        for (Finding finding : findings) {
            if (finding.meaning() == Meaning.BLOCKED) {
                throw failed(StorageException.Reason.FAILED, "nothing was repaired: " + finding, null);
            }
        }
        if (storage != Storage.STANDARD && (any(findings, Meaning.LOST) || any(findings, Meaning.SPARE))) {
            throw failed(
                    StorageException.Reason.CORRUPT,
                    "nothing was repaired, since what " + storage.getClass().getName() + " keeps cannot be moved aside"
                            + " here: " + findings + ". Empty " + directory + " and what that storage keeps, both:"
                            + " then the node gets its data from the others, if there are any",
                    null);
        }
        LogDevice device = storage.files(new FileDevice(directory));
        try {
            if (any(findings, Meaning.LOST)) {
                return new Repair(findings, true, Optional.of(quarantineAndMoveData(device, others)));
            }
            List<String> spare = findings.stream()
                    .filter(finding -> finding.meaning() == Meaning.SPARE)
                    .map(Finding::file)
                    .toList();
            Optional<Path> aside = spare.isEmpty() ? Optional.empty() : Optional.of(newAside());
            if (aside.isPresent()) {
                Files.createDirectory(aside.get().resolve(SNAPSHOTS));
                move(spare, aside.get(), device);
                device.forceDirectory(SNAPSHOTS);
            }
            // The node may still be quarantined from an earlier repair.
            boolean quarantined =
                    NodeMetadataFile.peek(device).map(NodeMetadata::quarantined).orElse(false);
            return new Repair(findings, quarantined, aside);
        } catch (IOException | UncheckedIOException | LogFailedException e) {
            throw failed(StorageException.Reason.FAILED, "the repair was interrupted; repeat it: " + e, e);
        }
    }

    /**
     * Moves the log and the snapshots to a new subdirectory named {@code damaged-N}, and returns that subdirectory.
     * First records in the node metadata that the node must not vote until the leader adds it to the cluster again.
     */
    private Path quarantineAndMoveData(LogDevice device, boolean others) throws IOException {
        // Ignores blank metadata, with which a failed start may have replaced a damaged file.
        NodeMetadata known = NodeMetadataFile.peek(device)
                .filter(found -> found.starts() > 0 || found.quarantined())
                .orElse(null);
        if (known == null && !others) {
            throw failed(
                    StorageException.Reason.CORRUPT,
                    "nothing was repaired: " + NodeMetadataFile.NAME
                            + " is damaged or missing as well, and only it could tell"
                            + " whether other nodes have the same data. If they have, empty " + directory
                            + " and start the node: it gets its data from them. If there are none, restore a backup of"
                            + " the whole directory",
                    null);
        }
        NodeMetadata metadata =
                known == null ? NodeMetadata.fresh(environment.random().nextLong() | 1, true) : known;
        if (metadata.peers().isEmpty() && !metadata.quarantined() && !others) {
            throw failed(
                    StorageException.Reason.CORRUPT,
                    "nothing was repaired: this node has never met a peer to resynchronize from."
                            + " Restore a backup of the whole directory",
                    null);
        }
        NodeMetadataFile.open(device, metadata).write(metadata.afterDataLoss());
        Path aside = newAside();
        Optional<LogIdentity> identity = IdentityFile.peek(device);
        if (identity.isPresent()) {
            Files.copy(directory.resolve(IdentityFile.NAME), aside.resolve(IdentityFile.NAME));
            try (LogDevice.File copy = new FileDevice(aside).open(IdentityFile.NAME)) {
                copy.force();
            }
            move(List.of(LOG, SNAPSHOTS), aside, device);
            // The identity keeps the cluster id, so that the node rejoins that cluster whatever is configured.
            IdentityFile.renew(device, identity.get(), environment.random(), environment.clock());
        } else {
            move(List.of(LOG, SNAPSHOTS, IdentityFile.NAME), aside, device);
        }
        return aside;
    }

    /**
     * Returns whether the data directory still holds the damaged files that an earlier, completed repair moved aside.
     */
    public boolean repairedBefore() {
        boolean begun = NodeMetadataFile.peek(new ReadOnlyDevice(directory))
                .map(NodeMetadata::quarantined)
                .orElse(false);
        return !begun && Files.exists(directory.resolve(ASIDE + 1));
    }

    private Path newAside() throws IOException {
        int number = 1;
        while (Files.exists(directory.resolve(ASIDE + number))) {
            number++;
        }
        return Files.createDirectory(directory.resolve(ASIDE + number));
    }

    private void move(List<String> names, Path aside, LogDevice device) throws IOException {
        for (String name : names) {
            Path file = directory.resolve(name);
            if (Files.exists(file)) {
                FileRetries.move(file, aside.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        LogDevice kept = new FileDevice(aside);
        if (kept.exists(SNAPSHOTS)) {
            kept.forceDirectory(SNAPSHOTS);
        }
        kept.forceDirectory("");
        device.forceDirectory("");
    }
}
