package io.muster.node.storage;

import io.muster.ConfigKeys;
import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.Preset;
import io.muster.StorageException;
import io.muster.codes.ConfigCodes;
import io.muster.codes.NodeCodes;
import io.muster.config.PeerList;
import io.muster.config.StorageKeys;
import io.muster.log.FileDevice;
import io.muster.log.IdentityFile;
import io.muster.log.LogDamagedException;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.log.LogIdentity;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.log.MemoryDevice;
import io.muster.log.MemoryLog;
import io.muster.log.NoSpaceException;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodeMetadata;
import io.muster.node.peer.NodeMetadataFile;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotDeltas;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.Storage;
import io.muster.wire.ClusterId;
import io.muster.wire.NodeKey;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Opens or creates the identity, metadata, log and snapshots of a node.
 *
 * <p>The first entry of every log is the initial configuration. From then on only the log decides who the members are.
 *
 * @param release closes the snapshots and unlocks the directory
 * @param identity null for a node without storage
 * @param checkFiles throws if another program has removed or replaced files of the node
 */
public record NodeStorage(
        Runnable release,
        LogDevice files,
        LogStore log,
        ClusterId cluster,
        NodeMetadataFile metadata,
        SnapshotStore snapshots,
        @Nullable LogIdentity identity,
        Runnable checkFiles) {
    private static final String SNAPSHOTS = "snap";
    /** The path of an empty file whose presence shows that the node keeps its snapshots in a custom {@link Storage}. */
    private static final String CUSTOM_MARKER = SNAPSHOTS + "/elsewhere";

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /** Returns the cluster id stored in the data directory, or {@link ClusterId#UNKNOWN} if there is none. */
    public static ClusterId cluster(MusterConfig config, NodeEnvironment environment, Storage storage) {
        Path directory = config.storage().dataDirectory();
        if (directory == null) {
            return ClusterId.UNKNOWN;
        }
        LogDevice device = createDirectory(directory, environment);
        try {
            return IdentityFile.peek(storage.files(device))
                    .map(known -> idOf(known.clusterId()))
                    .orElse(ClusterId.UNKNOWN);
        } catch (RuntimeException e) {
            throw translated(e);
        }
    }

    /** Creates the data directory, and reports an unusable path as a configuration error. */
    private static LogDevice createDirectory(Path directory, NodeEnvironment environment) {
        try {
            return environment.device(directory);
        } catch (NoSpaceException e) {
            throw translated(new LogFailedException(directory.toString(), 0, "cannot create the data directory", e));
        } catch (UncheckedIOException e) {
            DeploymentRejectedException failure = rejected("muster.data.dir: cannot create the directory " + directory
                    + " (" + e.getMessage() + "): name one that this process may write");
            failure.initCause(e);
            throw failure;
        }
    }

    /**
     * Opens the data directory of a node. {@code placed} holds the ids of the shards that are replicated on selected
     * nodes only.
     */
    @SuppressWarnings("ReferenceEquality") // Storage.STANDARD is a singleton
    public static NodeStorage open(
            MusterConfig config,
            Origin origin,
            Collection<Integer> groups,
            Set<Integer> placed,
            NodeEnvironment environment,
            Storage storage) {
        Path directory = config.storage().dataDirectory();
        NodeMetadata fresh = NodeMetadata.fresh(environment.random().nextLong() | 1, origin.initialVoters() == null);
        if (directory == null) {
            if (storage != Storage.STANDARD) {
                throw new DeploymentRejectedException(
                        List.of(ConfigCodes.CUSTOM_STORAGE + " muster.data.dir: '" + ConfigKeys.MEMORY
                                + "' forgets who this node is, but "
                                + storage.getClass().getName()
                                + " may remember its votes: name a directory, or use the built-in storage"));
            }
            LogStore log = environment.log(new MemoryLog());
            LogDevice files = new MemoryDevice();
            SnapshotStore snapshots = SnapshotStore.open(files, new UUID(0, 0), SnapshotStore.CHUNK_BYTES_MAX);
            new InitialEntries(log, snapshots, groups).write(origin);
            warnIfAlone(config, origin.initialVoters());
            return new NodeStorage(
                    () -> {},
                    files,
                    log,
                    origin.cluster(),
                    NodeMetadataFile.inMemory(fresh),
                    snapshots,
                    null,
                    () -> {});
        }
        Runnable release;
        try {
            release = environment.lock(directory);
        } catch (LogFailedException e) {
            throw foreign(e);
        }
        try {
            LogDevice disk = environment.device(directory);
            LogDevice device = storage.files(disk);
            NodeMetadataFile metadata = NodeMetadataFile.open(device, fresh);
            RandomGenerator random = environment.random();
            LogOpener opener = new LogOpener(config, storage, directory, device, random, environment.clock());
            return open(origin, groups, placed, new Opened(release, disk, metadata, opener), environment);
        } catch (RuntimeException e) {
            release.run();
            throw translated(e);
        }
    }

    /**
     * The id and the initial voters of the cluster for which a new data directory is initialized. {@code initialVoters}
     * is null if the node joins an existing cluster.
     *
     * @param established the terms of the groups that have had a leader on a peer, by id, as far as they are known
     * @param founded tells by its id whether a group begins with the cluster
     */
    public record Origin(
            @Nullable InitialVoters initialVoters,
            ClusterId cluster,
            Map<Integer, Long> established,
            IntPredicate founded) {
        public Origin(@Nullable InitialVoters initialVoters, ClusterId cluster) {
            this(initialVoters, cluster, Map.of(), _ -> true);
        }

        public Origin beside(Map<Integer, Long> ofPeers) {
            return new Origin(initialVoters, cluster, ofPeers, founded);
        }

        public Origin founding(IntPredicate groups) {
            return new Origin(initialVoters, cluster, established, groups);
        }

        public static Origin bootstrapping(InitialVoters initialVoters, String clusterName) {
            return new Origin(initialVoters, initialVoters.clusterId(clusterName));
        }

        public static Origin joining(ClusterId cluster) {
            return new Origin(null, cluster);
        }
    }

    private static void warnIfAlone(MusterConfig config, @Nullable InitialVoters voters) {
        if (config.preset() == Preset.PRODUCTION
                && voters != null
                && voters.ids().size() == 1) {
            LOG.log(
                    Level.WARNING,
                    ConfigCodes.QUESTIONABLE + " muster.peers: node "
                            + config.node().id() + " bootstraps a cluster of one, so its"
                            + " data is not replicated. If it belongs to a larger cluster, stop it, empty its data"
                            + " directory and set muster.peers");
        }
    }

    private static ClusterId idOf(UUID cluster) {
        return new ClusterId(cluster.getMostSignificantBits(), cluster.getLeastSignificantBits());
    }

    private static NodeMetadata next(NodeMetadata metadata, boolean other, RandomGenerator random) {
        NodeMetadata started = metadata.started(random.nextLong() | 1);
        return other ? started.withDirectoryId(random.nextLong() | 1) : started;
    }

    /**
     * Checks that no stored group lacks entries between its newest snapshot and the start of its log. The groups named
     * in {@code retired} are about to be deleted and are skipped.
     *
     * <p>A node can repair its data only during startup. The check therefore also covers the stored groups that the
     * node will start later.
     */
    private void requireIntact(Collection<Integer> groups, List<String> retired) {
        TreeSet<Integer> all = new TreeSet<>(groups);
        all.addAll(log.groups());
        all.addAll(snapshots.groups());
        retired.stream()
                .map(GroupIds::idOf)
                .filter(id -> id != GroupIds.CATALOG)
                .forEach(all::remove);
        all.forEach(this::restored);
    }

    private record Opened(Runnable release, LogDevice disk, NodeMetadataFile metadata, LogOpener opener) {
        Runnable supervise() {
            return disk instanceof FileDevice real ? real.supervise() : () -> {};
        }
    }

    private static void requireCluster(ClusterId stored, ClusterId configured) {
        if (!stored.equals(configured)) {
            throw rejected("muster.data.dir: the directory was made for another cluster (" + stored + ", configured is "
                    + configured + ") and holds no log yet: empty it, or correct muster.peers");
        }
    }

    private static void requireRole(NodeMetadata metadata, boolean witness) {
        if (metadata.witness() != witness) {
            throw rejected("muster.role: "
                    + (witness
                            ? "a witness would throw away the state that this directory holds"
                            : "this directory was kept by a witness, which has no state")
                    + ". Start with an empty one, and the leader readmits this node");
        }
    }

    private static void checkMembers(MusterConfig config, InitialEntries stored) {
        requirePeers(config, stored);
        stored.foundCatalogIfNoGroupRuns(NodeKey.of(config.node().id()));
    }

    /** A node that asks no peer would form a second cluster if it ever started without its data. */
    private static void requirePeers(MusterConfig config, InitialEntries stored) {
        Set<String> others =
                PeerList.hasOnlySelf(config) ? stored.otherMembers(config.node().id()) : Set.of();
        if (!others.isEmpty()) {
            throw new DeploymentRejectedException(List.of(NodeCodes.PEER_LIST_DIFFERS
                    + " muster.peers: this node lists no other, but its cluster also has the members " + others
                    + ". Without its data, it would form a second cluster. List all members"));
        }
    }

    private static NodeStorage open(
            Origin origin,
            Collection<Integer> groups,
            Set<Integer> placed,
            Opened directory,
            NodeEnvironment environment) {
        LogDevice device = directory.opener.device();
        String id = directory.opener.config().node().id();
        ClusterId computed = origin.cluster();
        Optional<LogIdentity> known = IdentityFile.peek(device).map(NodeStorage::requireComplete);
        UUID cluster = known.map(found -> found.owner().clusterId())
                .orElseGet(() -> new UUID(computed.high(), computed.low()));
        LogOwner owner = new LogOwner(cluster, id, NodeKey.of(id));
        LogStore log =
                environment.log(directory.opener.open(owner, known.isPresent(), groups, directory.metadata.metadata()));
        SnapshotStore snapshots = null;
        try {
            Optional<SnapshotStore> custom = directory.opener.storage().snapshots(owner, directory.opener.directory());
            snapshots = compress(custom.orElseGet(() -> snapshotFiles(owner, device)), directory.opener.config());
            ClusterId inForce = idOf(known.map(LogIdentity::clusterId).orElse(cluster));
            new SupersededLogs(directory.opener, owner, log, snapshots).setAside(origin.established());
            // Considers all groups, because a newly added one has no entries.
            boolean empty = isEmpty(log);
            InitialEntries first = new InitialEntries(log, snapshots, groups, placed);
            NodeMetadata metadata = reconcile(directory.metadata.metadata(), empty, first, id);
            ReplicaFloors.recover(device, log, empty)
                    .check(log, groups, placed, directory.metadata.metadata(), metadata);
            if (empty && !metadata.joins()) {
                requireCluster(inForce, computed);
            }
            boolean witness = directory.opener.config().membership().witness();
            // Blank metadata (lost, or from an interrupted first start) does not show the role.
            if (!empty && metadata.starts() > 0) {
                requireRole(metadata, witness);
            }
            if (empty) {
                first.write(metadata.joins() ? Origin.joining(inForce) : origin);
                warnIfAlone(directory.opener.config(), metadata.joins() ? null : origin.initialVoters());
            }
            checkMembers(directory.opener.config(), first);
            // A directory without a log gets a new id, because it lacks what its peers have recorded.
            NodeMetadata next = next(metadata, empty, directory.opener.random());
            directory.metadata.write(next.ofWitness(witness));
            NodeStorage opened = new NodeStorage(
                    closing(snapshots, directory.release),
                    device,
                    log,
                    inForce,
                    directory.metadata,
                    snapshots,
                    known.orElse(null),
                    directory.supervise());
            new SnapshotDeltas(snapshots).recover(opened::isLogged);
            opened.requireIntact(groups, directory.opener.config().storage().retired());
            custom.ifPresent(_ -> markCustomSnapshots(device));
            return opened;
        } catch (RuntimeException e) {
            if (snapshots != null) {
                closing(snapshots, () -> {}).run();
            }
            log.close();
            throw e;
        }
    }

    private boolean isLogged(int group, EntryId entry) {
        return log.restored(group).terms().holds(entry);
    }

    private static boolean isEmpty(LogStore log) {
        return log.groups().stream()
                .allMatch(group -> log.restored(group).terms().lastIndex() == 0);
    }

    /**
     * Returns the node metadata to start with, corrected for a lost log or a lost metadata file. If the log was lost,
     * the result forbids the node to vote until the leader adds it to the cluster again. If the metadata was lost and
     * the node is the only voter, the data directory id is recovered from the log.
     */
    private static NodeMetadata reconcile(NodeMetadata found, boolean empty, InitialEntries first, String id) {
        long self = NodeKey.of(id);
        boolean bootstrapped = !found.joins() && !found.peers().isEmpty();
        if (empty && (bootstrapped || !first.snapshots().groups().isEmpty())) {
            // The node's acknowledgements and votes were lost with the log.
            requireOtherVoters(first.snapshots(), id, found);
            return found.afterDataLoss();
        }
        NodeMetadata metadata = found;
        if (!empty && found.starts() == 0) {
            // The metadata was lost. A single voter takes its directory id from the log, because no peer could readmit
            // it.
            metadata = first.dataOfOnlyVoter(self)
                    .map(data -> NodeMetadata.fresh(data, false).withTraits(found.traits()))
                    .orElse(found);
        }
        // A version without the catalog has not recorded the first readiness.
        boolean earlier = !first.log().groups().contains(GroupIds.CATALOG);
        return metadata.isJoining() && earlier && first.confirmsDirectory(self, metadata.directoryId())
                ? metadata.afterReadiness()
                : metadata;
    }

    /**
     * Creates a marker file in the data directory to record that a custom {@link Storage} holds the snapshots. The
     * marker prevents later starts with the built-in snapshot store. It is created only after the startup checks have
     * passed, so that a storage configured by mistake leaves no marker.
     */
    private static void markCustomSnapshots(LogDevice device) {
        if (!device.exists(CUSTOM_MARKER)) {
            device.create(CUSTOM_MARKER, 0).close();
            device.forceDirectory(SNAPSHOTS);
        }
    }

    /** Opens the custom snapshot store if there is one, otherwise the built-in one. */
    static SnapshotStore snapshots(Storage storage, LogOwner owner, Path directory, LogDevice device) {
        return storage.snapshots(owner, directory).orElseGet(() -> snapshotFiles(owner, device));
    }

    /**
     * Opens the built-in snapshot store in the data directory. Throws if the node previously kept its snapshots in a
     * custom {@link Storage}. The built-in store would lack those snapshots, and the compacted log would then wrongly
     * be reported as damaged.
     */
    private static SnapshotStore snapshotFiles(LogOwner owner, LogDevice device) {
        if (device.exists(CUSTOM_MARKER)) {
            throw new LogFailedException(
                    CUSTOM_MARKER,
                    0,
                    "the snapshots of this node are in a custom storage that is not configured now:"
                            + " name it as at the last start, or start with an empty directory",
                    null);
        }
        return SnapshotStore.open(device, owner.clusterId(), SnapshotStore.CHUNK_BYTES_MAX);
    }

    private static SnapshotStore compress(SnapshotStore snapshots, MusterConfig config) {
        String key = StorageKeys.SNAPSHOT_COMPRESSION.name();
        int level = config.get(StorageKeys.SNAPSHOT_COMPRESSION);
        if (level > 0 && !snapshots.compress(level)) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.SNAPSHOTS_UNCOMPRESSED + " the custom storage ignores " + key + ": remove the key");
        }
        return snapshots;
    }

    /**
     * Returns an action that closes the snapshot store and then runs {@code next}. A failure to close the store is only
     * logged.
     */
    private static Runnable closing(SnapshotStore snapshots, Runnable next) {
        return () -> {
            try {
                snapshots.close();
            } catch (RuntimeException e) {
                LOG.log(
                        Level.WARNING,
                        NodeCodes.LOG_FAILED + " the snapshots were not closed cleanly; none is lost",
                        e);
            }
            next.run();
        };
    }

    /**
     * Checks that a node whose log was lost can get the entries back from other voters. Throws if a stored snapshot
     * shows that this node was the only voter of a group, because no other voter then has the entries that followed the
     * snapshot.
     */
    private static void requireOtherVoters(SnapshotStore snapshots, String id, NodeMetadata metadata) {
        long self = NodeKey.of(id);
        for (int group : snapshots.groups()) {
            for (SnapshotMark mark : snapshots.marks(group)) {
                Membership then = Membership.decode(mark.members());
                Membership.Member member = then.member(self);
                // Whether the snapshot's member is this data directory. Assumes so if the metadata was lost too (no
                // start recorded).
                boolean meant = metadata.starts() == 0
                        || (member != null
                                && metadata.refersToThisDirectory(
                                        group, MemberInfo.of(member).directoryId()));
                if (meant && then.electorate().decidedBy(voter -> voter == self)) {
                    throw rejected("muster.data.dir: the log is empty, but there is a snapshot of group " + group
                            + " at entry " + mark.last().index() + ", and no other voter has what came after it:"
                            + " restore the log, or the whole directory together with it");
                }
            }
        }
    }

    private static LogIdentity requireComplete(LogIdentity known) {
        LogIdentity.Successor successor = known.successor();
        if (successor != null && !successor.complete()) {
            throw rejected("muster.data.dir: a new cluster was to be made of the data of '"
                    + known.owner().nodeId() + "', but the call was interrupted. Repeat it:"
                    + " DataDirectory.at(..).unsafeNewCluster(..)");
        }
        return known;
    }

    /**
     * Returns a group's stored state from its log and its newest snapshot.
     *
     * @throws StorageException if the log has been compacted and no intact snapshot covers the removed entries
     */
    public Restored restored(int group) {
        Restored found = log.restored(group);
        EntryId base = found.terms().base();
        List<SnapshotMark> marks = snapshots.marks(group);
        SnapshotMark newest = marks.isEmpty() ? null : marks.getFirst();
        if (base.index() > (newest == null ? 0 : newest.last().index())) {
            SnapshotDamagedException damage = snapshots
                    .damage(group)
                    .orElseGet(() -> new SnapshotDamagedException(
                            OfflineDataDirectory.SNAPSHOTS, 0, "no snapshot reaches that far"));
            throw new StorageException(
                    StorageException.Reason.CORRUPT,
                    Outcome.DEFINITE,
                    "the log of group " + group + " begins after entry " + base.index() + "; " + damage.getMessage()
                            + ". If a majority of the voters is intact, DataDirectory.at(..).repair() lets the node"
                            + " get its data from them. Otherwise restore a backup",
                    null);
        }
        return found.with(newest);
    }

    @SuppressWarnings("ReferenceEquality") // an exception cannot suppress itself
    private static MusterException translated(RuntimeException e) {
        MusterException failure = switch (e) {
            case MusterException ours -> ours;
            case LogDamagedException damaged ->
                new StorageException(
                        StorageException.Reason.CORRUPT, Outcome.DEFINITE, String.valueOf(damaged.getMessage()), null);
            case LogFailedException failed
            when failed.full() ->
                new StorageException(
                        StorageException.Reason.DISK_FULL,
                        Outcome.DEFINITE,
                        failed.getMessage()
                                + ". A start needs space for one segment; nothing was changed: free some space"
                                + " there, then start this node again",
                        null);
            default ->
                new StorageException(
                        StorageException.Reason.FAILED, Outcome.DEFINITE, String.valueOf(e.getMessage()), null);
        };
        if (failure != e) {
            failure.initCause(e);
        }
        return failure;
    }

    /** Returns the exception that fails the startup because the data directory is locked or belongs to another node. */
    static DeploymentRejectedException foreign(LogFailedException e) {
        DeploymentRejectedException failure = rejected("muster.data.dir: " + e.getMessage());
        failure.initCause(e);
        return failure;
    }

    static DeploymentRejectedException rejected(String text) {
        return new DeploymentRejectedException(List.of(ConfigCodes.DATA_DIRECTORY + " " + text));
    }

    /** Closes the log and the snapshot store, and unlocks the data directory. Used when the node fails to start. */
    public void close() {
        log.close();
        release.run();
    }
}
