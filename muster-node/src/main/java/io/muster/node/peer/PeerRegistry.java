package io.muster.node.peer;

import io.muster.MusterConfig;
import io.muster.status.CopyPause;
import io.muster.wire.ClusterTraits;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.NodeKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds what this node knows about each peer, as one immutable record per peer.
 *
 * <p>The event loop writes the records, and any thread may read them. Queries about this node's own key answer from
 * its configuration.
 */
public final class PeerRegistry {
    /**
     * What this node has learned about one peer from handshakes.
     *
     * @param handshake its latest handshake, null if there was none
     * @param format the format number in that handshake
     * @param lacking the ids of the commands that this node knows and the peer cannot apply; null if both run the same
     *     release
     * @param metadataVersion the version of this node's metadata in which the peer's data directory was last stored
     * @param readmitted the peer's new data directory, if other members have accepted it but the local log does not
     *     show that yet; otherwise null
     */
    private record Peer(
            @Nullable HandshakeInfo handshake,
            int format,
            @Nullable Set<Integer> lacking,
            long metadataVersion,
            NodeMetadata.@Nullable PeerIdentity readmitted) {
        static final Peer UNKNOWN = new Peer(null, 0, null, 0, null);
    }

    private final MusterConfig config;
    private final long self;
    private final Set<Integer> commands;
    private final Set<Integer> serviceCommands;
    private final NodeMetadataWriter metadata;
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    private final JoinRequests joinRequests = new JoinRequests();
    private final MemberLabels labels;
    // Whether any peer runs a release with different commands. Cached, because every write checks it.
    private volatile boolean mixed;
    private boolean anyAhead;
    private long version;
    private CopyPause pause = new CopyPause();

    /**
     * Creates an empty registry of what peers report in their handshakes.
     *
     * @param commands the ids of the command types that this node can apply
     * @param serviceCommands those that belong to Muster's services
     */
    PeerRegistry(
            MusterConfig config, Set<Integer> commands, Set<Integer> serviceCommands, NodeMetadataWriter metadata) {
        this.config = config;
        this.commands = commands;
        this.serviceCommands = Set.copyOf(serviceCommands);
        this.metadata = metadata;
        this.self = NodeKey.of(config.node().id());
        this.labels = new MemberLabels(self, config.node().labels());
    }

    private Peer peer(long key) {
        return peers.getOrDefault(key, Peer.UNKNOWN);
    }

    private void put(long key, Peer peer) {
        peers.put(key, peer);
        mixed = peers.values().stream().anyMatch(each -> each.lacking != null);
        anyAhead = peers.values().stream().anyMatch(each -> each.readmitted != null);
        version++;
    }

    /**
     * Keeps in memory what a peer has reported in its latest handshake, including its labels. Also determines which of
     * this node's command types the peer cannot apply.
     */
    public void onHandshake(long key, int format, HandshakeInfo handshake) {
        Set<Integer> unknown = null;
        // A witness applies no commands.
        if (!handshake.witness() && !commands.isEmpty() && !handshake.commands().equals(commands)) {
            // If the peer lists no commands, none counts as lacking, because it may know all of them.
            unknown = handshake.commands().isEmpty() ? new TreeSet<>() : new TreeSet<>(commands);
            unknown.removeAll(handshake.commands());
        }
        Peer old = peer(key);
        put(key, new Peer(handshake, format, unknown, old.metadataVersion, old.readmitted));
        labels.reported(key, handshake.labels());
        adopt(metadata.current().traits().merge(handshake.traits()));
        // Updates the stored hash of the services, because this node may have been upgraded since it recorded the peer.
        NodeMetadata.PeerIdentity known = metadata.current().peers().get(key);
        int services = servicesOf(handshake);
        if (known != null
                && known.services() != services
                && known.directoryId() == handshake.directoryId()
                && known.starts() == handshake.starts()) {
            metadata.change(metadata.current().withPeer(key, known.withServices(services)));
        }
    }

    /**
     * Returns a hash of the ids of the service commands that both this node and a peer know, or 0 if they share none.
     */
    int servicesOf(HandshakeInfo handshake) {
        return hash(serviceCommands.stream().filter(handshake.commands()::contains));
    }

    private static int hash(Stream<Integer> numbers) {
        return numbers.sorted().reduce(0, (sum, number) -> Integer.rotateLeft((sum + number) * 0x9E3779B1, 15));
    }

    /**
     * Stores the identity of a peer's current data directory in this node's durable metadata. If the metadata is full,
     * first drops the peers that are no longer members.
     */
    void record(long key, NodeMetadata.PeerIdentity directory, LoggedMembership logs) {
        NodeMetadata own = metadata.current();
        if (own.peers().size() >= NodeMetadata.PEERS_MAX) {
            // No cluster has this many members, so some of these have left.
            for (long old : own.peers().keySet()) {
                if (logs.member(old) == null) {
                    own = own.withoutPeer(old);
                    peers.remove(old);
                    labels.forget(old);
                }
            }
        }
        Peer old = peer(key);
        put(key, new Peer(old.handshake, old.format, old.lacking, metadata.change(own.withPeer(key, directory)), null));
    }

    /**
     * Keeps the identity of a peer's new data directory in memory. Called when the peer has rejoined the cluster after
     * a data loss, but the local log does not show that yet. {@link #tick} stores the identity on disk once the log has
     * caught up.
     */
    void expect(long key, NodeMetadata.PeerIdentity directory) {
        Peer old = peer(key);
        put(key, new Peer(old.handshake, old.format, old.lacking, old.metadataVersion, directory));
    }

    /**
     * Records that a voter has lost log entries that it once acknowledged. The voter's next handshake is then rejected
     * as coming from an old copy of its data directory.
     */
    void markRolledBack(long key) {
        NodeMetadata.PeerIdentity known = metadata.current().peers().get(key);
        if (known != null) {
            metadata.change(metadata.current()
                    .withPeer(key, new NodeMetadata.PeerIdentity(known.directoryId(), Long.MAX_VALUE, 0)));
        }
    }

    /**
     * Stores the pending identities of peers on disk, and drops expired join requests.
     *
     * <p>A peer that lost its disk rejoins with a new data directory id. That id is pending, and kept only in memory,
     * until a committed configuration in this node's log lists it.
     */
    void tick(long now, LoggedMembership logs) {
        if (anyAhead) {
            new TreeSet<>(peers.keySet()).forEach(key -> {
                NodeMetadata.PeerIdentity expected = peer(key).readmitted;
                if (expected != null && logs.confirmsDirectory(key, expected.directoryId())) {
                    record(key, expected, logs);
                }
            });
        }
        joinRequests.tick(now, logs);
        adopt(metadata.current().traits());
    }

    /**
     * Returns the id of a node's data directory. Returns 0 if the id is unknown or the local node runs without storage.
     */
    public long directoryId(long key) {
        if (!metadata.isPersistent()) {
            return 0;
        }
        if (key == self) {
            return metadata.current().directoryId();
        }
        NodeMetadata.PeerIdentity expected = peer(key).readmitted;
        NodeMetadata.PeerIdentity identity =
                expected == null ? metadata.current().peers().get(key) : expected;
        return identity == null ? 0 : identity.directoryId();
    }

    /**
     * Returns whether a peer has rejoined the cluster after a data loss through a configuration change that this node's
     * log does not show yet.
     */
    public boolean isAheadOfLog(long key) {
        return peer(key).readmitted != null;
    }

    /**
     * Returns whether this node may process a peer's Raft messages. It may do so once it has saved to disk which data
     * directory the peer presented in its handshake.
     */
    public boolean mayProcessMessages(long key) {
        return metadata.isDurable() || peer(key).metadataVersion <= metadata.durable();
    }

    /** Returns a counter that increases whenever the recorded facts about any peer change. */
    long version() {
        return version;
    }

    JoinRequests joinRequests() {
        return joinRequests;
    }

    /**
     * Returns a copy of {@code logged} in which a missing address or data directory id is filled in from the member's
     * handshakes. These values can be missing because a group's first configuration holds only node ids.
     */
    MemberInfo completed(long key, MemberInfo logged) {
        NodeMetadata own = metadata.current();
        NodeMetadata.PeerIdentity peer = key == self
                ? new NodeMetadata.PeerIdentity(own.directoryId(), own.starts(), 0)
                : own.peers().get(key);
        if (peer == null) {
            return logged;
        }
        // The stored identity may be outdated: the peer may just have been readmitted with another directory.
        HandshakeInfo last = of(key);
        boolean present = last == null || last.directoryId() == peer.directoryId();
        boolean usesReportedId =
                logged.directoryId() == 0 || (peer.starts() == 0 && !metadata.isPersistent() && present);
        return new MemberInfo(
                logged.id(),
                logged.address().isEmpty() ? address(key) : logged.address(),
                usesReportedId ? peer.directoryId() : logged.directoryId(),
                logged.awaitsPromotion(),
                witness(key, logged),
                logged.backupId());
    }

    /** Returns the ids of the command types that this node can apply. */
    Set<Integer> commands() {
        return commands;
    }

    /**
     * Returns the node id of a member whose application version does not support the command type {@code command}, or
     * null if all members support it.
     *
     * @param nameOf maps a node key to the member's node id, or to null if the node has left the cluster
     */
    public @Nullable String memberLacking(int command, LongFunction<@Nullable String> nameOf) {
        if (command == 0 || !mixed) {
            return null;
        }
        if (!commands.contains(command)) {
            return config.node().id();
        }
        for (Map.Entry<Long, Peer> each : peers.entrySet()) {
            Set<Integer> lacking = each.getValue().lacking;
            String name = lacking != null && lacking.contains(command) ? nameOf.apply(each.getKey()) : null;
            if (name != null) {
                return name;
            }
        }
        return null;
    }

    /**
     * Returns whether any peer supports a different set of command types than this node, as during a rolling upgrade.
     */
    public boolean isMixed() {
        return mixed;
    }

    /** Returns the latest handshake of a peer, or null if there was none. */
    public @Nullable HandshakeInfo of(long key) {
        return peer(key).handshake;
    }

    /** Returns the advertised address of a node, or an empty string for a peer that has not connected yet. */
    public String address(long key) {
        HandshakeInfo last = of(key);
        return key == self ? config.node().advertise() : last == null ? "" : last.address();
    }

    /** Returns the labels of all nodes. Labels are strings that each node announces about itself to its peers. */
    public MemberLabels labels() {
        return labels;
    }

    /**
     * Returns whether a peer asked in its latest handshake to rejoin the cluster after a data loss. Such a peer grants
     * no votes.
     */
    public boolean isQuarantined(long key) {
        HandshakeInfo last = of(key);
        return last != null && last.requestedAdmission().isQuarantined();
    }

    /** Returns whether a node's settings allow it to become leader; true for a peer that has not connected yet. */
    public boolean mayLead(long key) {
        HandshakeInfo last = of(key);
        return key == self ? config.leadership().patience() > 0 : last == null || last.leaderRank() > 0;
    }

    /**
     * Returns whether a node is a witness, which votes but keeps no application state. Uses the node's last handshake,
     * or {@code logged} if the node has not connected yet.
     */
    public boolean witness(long key, MemberInfo logged) {
        HandshakeInfo last = of(key);
        return key == self ? config.membership().witness() : last == null ? logged.witness() : last.witness();
    }

    /**
     * Returns how strongly a peer prefers to become leader, as its last handshake reported, or 0 if there was no
     * handshake. See {@link MusterConfig.Leadership#eagerness()}.
     */
    public int eagerness(long key) {
        HandshakeInfo last = of(key);
        return last == null ? 0 : last.leaderRank();
    }

    /** Returns the keys of the peers that have sent a handshake, in ascending order. */
    public List<Long> met() {
        return peers.keySet().stream().filter(key -> of(key) != null).sorted().toList();
    }

    /** Returns the format number in a peer's latest handshake, or 0 if there was none. */
    public int format(long key) {
        return peer(key).format;
    }

    /** Keeps the services informed of whether this cluster is a paused copy. */
    public void share(CopyPause services) {
        pause = services;
        pause.follow(metadata.current().traits().isPaused() && !pause.isResumeWanted(), false);
    }

    private void adopt(ClusterTraits known) {
        ClusterTraits next = known.isPaused() && pause.isResumeWanted() ? known.afterResume() : known;
        if (!next.equals(metadata.current().traits())) {
            metadata.change(metadata.current().withTraits(next));
        }
        pause.follow(next.isPaused(), metadata.isDurable());
    }
}
