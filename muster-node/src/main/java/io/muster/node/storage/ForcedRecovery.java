package io.muster.node.storage;

import io.muster.ApplyContext;
import io.muster.DataDirectory.Kept;
import io.muster.DataDirectory.NewCluster;
import io.muster.DeploymentRejectedException;
import io.muster.codes.NodeCodes;
import io.muster.log.IdentityFile;
import io.muster.log.LogDevice;
import io.muster.log.LogIdentity;
import io.muster.log.LogIdentity.Successor;
import io.muster.log.LogOptions;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.log.SegmentedLog;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodeMetadata;
import io.muster.node.peer.NodeMetadataFile;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.Restored;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.Storage;
import io.muster.wire.ClusterId;
import io.muster.wire.ClusterTraits;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Turns the data directory of one node into a new cluster with that node as its only voter.
 *
 * <p>A crash leaves the old cluster, the new one, or an unfinished state that refuses to start and that the next call
 * completes. The order of the steps ensures this.
 *
 * <p>First, the identity file names the new cluster and marks it incomplete, so no old member connects any more.
 * Second, each group gets an entry with the new configuration, in a term above any of the old cluster. That entry
 * commits itself and all earlier ones. Third, the node metadata forgets all peers. Last, the identity file marks the
 * cluster complete.
 */
public final class ForcedRecovery {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    /**
     * The size in bytes of the log segment files that a forced recovery writes. It is small because the disk may be
     * almost full, but suffices for 16,000 groups.
     */
    private static final int SEGMENT_BYTES = 4 << 20;
    /**
     * The minimum amount by which a forced recovery raises the Raft term. The new term must exceed the terms of the
     * lost members, which this node does not know. The amount is far larger than the number of elections that this node
     * can have missed.
     */
    private static final long TERMS = 1L << 20;

    private final LogDevice device;
    private final LogIdentity known;
    private final RandomGenerator random;
    private final NodeEnvironment environment;

    /**
     * Prepares to turn a node's data directory into a new cluster with that node as its only voter. The directory must
     * be undamaged, and the caller must hold its lock.
     */
    public ForcedRecovery(LogDevice device, LogIdentity known, NodeEnvironment environment) {
        this.device = device;
        this.known = known;
        this.random = environment.random();
        this.environment = environment;
    }

    /**
     * Returns the phrase that the operator must supply to confirm a forced recovery, which turns this node into a new
     * single-voter cluster. The phrase contains the node id.
     */
    static String confirmation(LogIdentity known) {
        return known.owner().nodeId() + " goes on alone";
    }

    /** Returns the status warning of a cluster that a forced recovery created, or null for any other cluster. */
    public static @Nullable String warning(@Nullable LogIdentity known) {
        Successor successor = known == null ? null : known.successor();
        return known == null || successor == null
                ? null
                : NodeCodes.CLUSTER_RECOVERED + " this cluster was made of the data of '"
                        + known.owner().nodeId() + "' alone at "
                        + Instant.ofEpochMilli(successor.madeAtMillis()) + ", when cluster "
                        + id(successor.givenUp().getLast())
                        + " had lost its majority: writes that this node had not received are lost";
    }

    /**
     * Returns the ids of the clusters to which this data directory belonged before. Each forced recovery abandons the
     * node's cluster and creates a cluster with a new id.
     */
    public static List<ClusterId> givenUp(@Nullable LogIdentity known) {
        Successor successor = known == null ? null : known.successor();
        return successor == null
                ? List.of()
                : successor.givenUp().stream().map(ForcedRecovery::id).toList();
    }

    private static ClusterId id(UUID uuid) {
        return new ClusterId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
    }

    /**
     * Rewrites a stopped node's data directory so that the node becomes the only voter of a new cluster with the same
     * data. Returns a description of the new cluster.
     */
    public NewCluster recover(Storage storage, Path directory) {
        LogOwner owner = known.owner();
        UUID cluster = new UUID(random.nextLong(), random.nextLong() | 1);
        IdentityFile identity =
                IdentityFile.openOrCreate(device, owner, known.blockBytes(), random, environment.clock());
        List<Kept> kept = new ArrayList<>();
        try (LogStore log = storage.log(owner, directory).orElseGet(() -> segments(identity));
                SnapshotStore snapshots = NodeStorage.snapshots(storage, owner, directory, device)) {
            NodeMetadataFile metadata = NodeMetadataFile.open(device, NodeMetadata.fresh(random.nextLong() | 1, false));
            if (metadata.metadata().witness()) {
                throw NodeStorage.rejected(
                        "'" + owner.nodeId() + "' is a witness and holds no state: take the data of another node");
            }
            long missing = ReplicaFloors.read(device).missing(log);
            if (missing > 0) {
                throw new DeploymentRejectedException(
                        List.of(NodeCodes.RECOVERY_LACKS_SHARDS + " '" + owner.nodeId() + "' lacks " + missing
                                + " shards that are placed on other nodes, so a cluster made of its data"
                                + " would lose them:"
                                + " bring the other nodes back, or restore a backup"));
            }
            NodeStorage held = new NodeStorage(() -> {}, device, log, id(cluster), metadata, snapshots, null, () -> {});
            SortedSet<Integer> groups = log.groups();
            groups.addAll(snapshots.groups());
            groups.removeIf(group -> Generation.isRetired(log.restored(group)));
            List<Write> writes = new ArrayList<>();
            long data = metadata.metadata().directoryId();
            Instant now = environment.clock().instant();
            groups.forEach(group -> kept.add(leadAlone(group, held.restored(group), data, now, writes)));
            if (kept.stream().allMatch(group -> group.lastIndex() == 0)) {
                throw NodeStorage.rejected(
                        "'" + owner.nodeId() + "' holds no entry of any group: take the data of another node");
            }
            Successor successor = known.succeededBy(cluster, environment.clock().millis());
            identity.succeed(successor);
            log.write(writes);
            log.force();
            metadata.write(new NodeMetadata(
                            data,
                            metadata.metadata().starts(),
                            false,
                            false,
                            Map.of(),
                            false,
                            false,
                            0,
                            List.of(),
                            ClusterTraits.NONE)
                    .withTraits(metadata.metadata().traits()));
            identity.succeed(successor.completed());
        }
        if (kept.stream().noneMatch(group -> group.group() < 0)) {
            // The catalog then holds nothing that the application has written.
            kept.removeIf(group -> group.group() == GroupIds.CATALOG);
        }
        NewCluster made =
                new NewCluster(id(cluster).toString(), id(known.clusterId()).toString(), kept);
        LOG.log(Level.WARNING, () -> NodeCodes.CLUSTER_RECOVERED + " node " + owner.nodeId() + ": " + made);
        return made;
    }

    private LogStore segments(IdentityFile identity) {
        LogOptions options = new LogOptions(SEGMENT_BYTES, known.blockBytes(), true);
        return SegmentedLog.open(device, identity, options, random, environment.clock());
    }

    private Kept leadAlone(int group, Restored held, long data, Instant now, List<Write> writes) {
        SnapshotMark snapshot = held.snapshot();
        EntryId last = held.terms().last();
        if (snapshot != null
                && snapshot.last().index() > held.terms().base().index()
                && !held.terms().holds(snapshot.last())) {
            // The snapshot was fetched, but the log has not been compacted up to its index yet.
            last = snapshot.last();
            writes.add(new Write.CompactPrefix(group, 1, last));
        }
        HardState hard = held.hardState();
        long term = termAfter(Math.max(hard.term(), last.term()), now);
        long index = last.index() + 1;
        long self = known.owner().nodeKey();
        writes.add(new Write.Append(
                group, 2, List.of(new Entry(index, term, EntryKind.CONFIG, alone(known.owner(), data)))));
        writes.add(new Write.SaveHardState(group, 3, new HardState(term, self, index)));
        long committed =
                Math.max(hard.commit(), snapshot == null ? 0 : snapshot.last().index());
        return new Kept(group, last.index(), last.term(), committed);
    }

    /**
     * Returns the Raft term in which a recovered cluster starts.
     *
     * <p>The term is higher than any term that the old cluster can have reached, so fencing tokens derived from terms
     * keep increasing. The term is normally the current time in epoch seconds multiplied by {@link #TERMS}, so state
     * machines can compute the time of the recovery from the term.
     */
    static long termAfter(long term, Instant now) {
        return Math.max(ApplyContext.recoveryOf(term) + 2, now.getEpochSecond()) * TERMS;
    }

    /**
     * Returns an encoded Raft configuration whose only member is {@code owner}, as a voter with the data directory id
     * {@code data}.
     */
    static Payload alone(LogOwner owner, long data) {
        Payload about = MemberInfo.of(owner.nodeId()).withDirectoryId(data).encode();
        return Membership.of(List.of(new Membership.Member(owner.nodeKey(), Membership.Standing.VOTER, false, about)))
                .encode();
    }
}
