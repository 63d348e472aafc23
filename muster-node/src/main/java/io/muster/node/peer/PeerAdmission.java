package io.muster.node.peer;

import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.config.ClientIds;
import io.muster.config.PermanentMembers;
import io.muster.duty.ConfinedTo;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Membership;
import io.muster.raft.Refusal;
import io.muster.raft.Status;
import io.muster.transport.DisconnectReason;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.PeerAddress;
import io.muster.wire.FormatNumber;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks during the handshake that a peer still has the data directory recorded for it.
 *
 * <p>A member may vote and acknowledge only with the directory that it used before. Otherwise a committed entry could
 * be on fewer disks than a majority, and a vote could be cast twice. A peer with another directory is rejected until a
 * committed configuration names that directory.
 */
@ConfinedTo("loop")
public final class PeerAdmission implements HandshakePolicy {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long WARNING_NANOS = Duration.ofMinutes(1).toNanos();

    private final MusterConfig config;
    private final long self;
    private final NodeMetadataWriter metadata;
    private final NodeEnvironment environment;
    private final RecentRejections rejections = new RecentRejections();
    private final PeerRegistry peerRegistry;
    private final JoinRequests joinRequests;
    private final LocalIdentity identity;
    private final ClockGuard clockGuard;
    private final ClientAdmission asClient = new ClientAdmission(this);
    private LoggedMembership logs = LoggedMembership.NONE;
    private Supplier<List<String>> addresses = List::of;
    private Supplier<Map<Integer, Long>> established = Map::of;
    private long groups;
    private final CatalogView catalog = new CatalogView();
    private Map<Integer, Long> places = Map.of();
    private Function<Map<Integer, Long>, @Nullable String> moved = _ -> null;
    private final RemovalNotice removal = new RemovalNotice();
    private final boolean temporary;
    private final Map<Long, String> moves = new TreeMap<>();
    private boolean leaving;
    private long warnedAt;

    public PeerAdmission(
            MusterConfig config,
            Set<Integer> commands,
            Set<Integer> serviceCommands,
            NodeMetadataWriter metadata,
            NodeEnvironment environment) {
        this.config = config;
        this.self = NodeKey.of(config.node().id());
        this.metadata = metadata;
        this.environment = environment;
        this.peerRegistry = new PeerRegistry(config, commands, serviceCommands, metadata);
        this.clockGuard = new ClockGuard(config, environment);
        this.temporary = PermanentMembers.isTemporary(config);
        this.joinRequests = peerRegistry.joinRequests();
        this.identity = new LocalIdentity(config.node().id(), metadata, environment);
    }

    /**
     * Supplies the Raft status of the local groups and the addresses of the members, which are needed to check and
     * answer peers' handshakes. Must be called before the first handshake.
     *
     * @param replicas supplies the statuses of all groups
     * @param staticGroups supplies the statuses of the groups that are declared at startup and have a replica on every
     *     member
     * @param members supplies the members' addresses, leaders first
     */
    public void begin(
            Supplier<List<Status>> replicas,
            Supplier<List<Status>> staticGroups,
            Supplier<List<Status>> unplaced,
            Supplier<List<String>> members) {
        logs = new LoggedMembership(replicas, staticGroups, unplaced);
        addresses = members;
    }

    /**
     * Sets the source of {@link HandshakeInfo#groupTerms}, and {@link HandshakeInfo#groups}. Must be called before the
     * first handshake.
     */
    public void report(Supplier<Map<Integer, Long>> begunAgain, long hashOfGroups) {
        established = begunAgain;
        groups = hashOfGroups;
    }

    /**
     * Sets {@link HandshakeInfo#places}, and the function that tells why those of a peer do not fit this build. Must be
     * called before the first handshake.
     */
    public void comparePlaces(Map<Integer, Long> own, Function<Map<Integer, Long>, @Nullable String> check) {
        // They take the space that the commands leave in the frame. Each is as long as three commands.
        places = own.entrySet().stream()
                .limit((HandshakeInfo.COMMANDS_MAX - peerRegistry.commands().size()) / 3)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        moved = check;
    }

    @Override
    public HandshakeInfo info(long peer, @Nullable Hello theirs) {
        NodeMetadata own = metadata.current();
        boolean isProbeReply = theirs != null && theirs.lane() == Hello.PROBE;
        return new HandshakeInfo(
                own.directoryId(),
                own.starts(),
                config.node().advertise(),
                config.leadership().eagerness(),
                requestedAdmission(own),
                Math.max(
                        own.readmissionVersion(),
                        logs.confirmsDirectory(self, own.directoryId()) ? logs.membershipVersion(self) : 0),
                theirs != null
                        && (ClientIds.isClient(theirs.nodeId()) ? admitsClients() : logs.member(theirs.key()) != null),
                isProbeReply ? limitToHandshakeSize(addresses.get()) : List.of(),
                isProbeReply ? logs.voters(self) : 0,
                config.membership().witness(),
                own.quarantined() ? 0 : expectedDirectoryId(theirs != null && isProbeReply ? theirs.key() : peer),
                List.copyOf(peerRegistry.labels().own()),
                own.incarnations().stream().skip(1).toList(),
                isProbeReply ? Set.of() : peerRegistry.commands(),
                isProbeReply ? 0 : clockGuard.reported(),
                own.traits(),
                isProbeReply ? established.get() : Map.of(),
                isProbeReply ? Map.of() : places,
                isProbeReply ? groups : 0);
    }

    /**
     * Returns the id of the data directory that a peer is expected to have. The id normally comes from the Raft
     * configuration in the local log. If the log lists none, or this node stores nothing on disk, the id comes from the
     * peer's last handshake, which may be outdated.
     */
    private long expectedDirectoryId(long peer) {
        Membership.Member member = logs.member(peer);
        long logged = member == null ? 0 : MemberInfo.of(member).directoryId();
        return logged == 0 || !metadata.isPersistent() ? peerRegistry.directoryId(peer) : logged;
    }

    private HandshakeInfo.Admission requestedAdmission(NodeMetadata own) {
        boolean votes = config.membership().votes();
        boolean returns = returnsByItself();
        boolean rejoins = returns && !leaving && (removal.reportedBy() != null || logs.isMissingFromStaticGroup(self));
        if (own.quarantined()) {
            return logs.knowsAnyGroup() && !rejoins
                    ? HandshakeInfo.Admission.AGAIN
                    : votes ? HandshakeInfo.Admission.VOTER_ANEW : HandshakeInfo.Admission.LEARNER_ANEW;
        }
        // Also asks to join if a group has no known leader: it may have removed this node while it was down. If this
        // node is still a member, the request has no effect.
        rejoins |= returns && !logs.allLed();
        if (leaving || config.client() || (logs.knowsAllStaticGroups() && !rejoins)) {
            return HandshakeInfo.Admission.NOTHING;
        }
        return votes ? HandshakeInfo.Admission.VOTER : HandshakeInfo.Admission.LEARNER;
    }

    /** Returns whether this node asks to join again after a removal. The catalog refuses it after an operator's. */
    public boolean returnsByItself() {
        return temporary || catalog.isAdopted();
    }

    /** Returns whether this node has joined the cluster, and has never been ready with its directory. Thread-safe. */
    public boolean isJoining() {
        return metadata.current().isJoining();
    }

    /** Returns whether this node has formed its cluster in this run. */
    public boolean hasJustFounded() {
        return !metadata.current().joins() && metadata.current().starts() <= 1;
    }

    /** Stores that this node has been ready, provided that all its groups have recorded its directory. */
    public void onReady() {
        NodeMetadata own = metadata.current();
        if (own.isJoining() && !own.quarantined() && logs.confirmsDirectory(self, own.directoryId())) {
            metadata.change(own.afterReadiness());
        }
    }

    /** Returns this node's directory id, which is new at each start of a node without storage. Thread-safe. */
    public long directoryId() {
        return metadata.current().directoryId();
    }

    public CatalogView catalog() {
        return catalog;
    }

    /** Returns whether this node still waits to be added to a group, and so keeps sending join requests. */
    public boolean awaitsAdmission() {
        HandshakeInfo.Admission requestedAdmission = requestedAdmission(metadata.current());
        return requestedAdmission == HandshakeInfo.Admission.VOTER
                || requestedAdmission == HandshakeInfo.Admission.LEARNER;
    }

    /** Makes a stopping node stop asking to join, because it may be about to leave. */
    public void leave() {
        leaving = true;
    }

    /** Handles a peer's answer to a probe, which tells whether this node is still a member. */
    public void onAnswer(Hello theirs) {
        removal.onAnswer(theirs, logs.membershipVersion(self), environment.nanoTime());
    }

    /** Returns the id of a peer that has recently reported this node's removal, or null. Thread-safe. */
    public @Nullable String removalReportedBy() {
        return removal.reportedBy();
    }

    private static List<String> limitToHandshakeSize(List<String> all) {
        Set<String> some = new LinkedHashSet<>();
        int chars = 0;
        for (String each : new LinkedHashSet<>(all)) {
            chars += each.length();
            if (chars <= HandshakeInfo.MEMBERS_CHARS_MAX) {
                some.add(each);
            }
        }
        return List.copyOf(some);
    }

    @Override
    public @Nullable Refusal admit(Hello theirs, boolean present) {
        if (theirs.info().directoryId() == 0) {
            return null;
        }
        // A node with data has compared the build with its own record.
        String misplaced = logs.hasData() ? null : moved.apply(theirs.info().places());
        if (misplaced != null) {
            return new Refusal(DisconnectReason.WRONG_SCHEMA, misplaced);
        }
        Refusal refusal = decide(theirs, present);
        if (refusal == null || refusal.reason() == DisconnectReason.OTHER_DATA) {
            // Other rejected peers are not recorded, because they may merely share a member's id.
            peerRegistry.onHandshake(theirs.key(), theirs.format(), theirs.info());
        }
        if (refusal == null) {
            clockGuard.note(theirs.key(), theirs.info().clockMillis());
        }
        return refusal;
    }

    private @Nullable Refusal decide(Hello theirs, boolean present) {
        NodeMetadata.PeerIdentity directory =
                AdmissionDecision.directoryOf(theirs).withServices(peerRegistry.servicesOf(theirs.info()));
        String id = config.node().id();
        return switch (AdmissionDecision.of(theirs, metadata.current(), metadata.isPersistent(), logs)) {
            case KNOWN -> null;
            case RECORD -> {
                joinRequests.remove(theirs.key());
                peerRegistry.record(theirs.key(), directory, logs);
                yield null;
            }
            case EXPECT -> {
                peerRegistry.expect(theirs.key(), directory);
                yield null;
            }
            case ROLLED_BACK -> {
                NodeMetadata.PeerIdentity known =
                        Objects.requireNonNull(metadata.current().peers().get(theirs.key()));
                yield new Refusal(
                        DisconnectReason.OLD_DATA,
                        "the data directory of '" + theirs.nodeId()
                                + "' has gone back in time, or another process has a" + " copy of it: "
                                + known.rollbackEvidence(
                                        directory, theirs.info().incarnations(), id));
            }
            case OTHER_CLUSTER ->
                new Refusal(
                        DisconnectReason.WRONG_CLUSTER,
                        "'" + theirs.nodeId() + "' and '" + id + "' know each other by different data directories:"
                                + " two clusters are called '" + config.node().clusterName()
                                + "'. Give each its own muster.cluster.name, and check the peer addresses. If an old"
                                + " copy of its data was restored, start it with an empty directory");
            case OTHER_DIRECTORY -> rejectOtherDirectory(theirs, present);
        };
    }

    /**
     * Returns whether {@code loggedId}, the data directory id that a group's configuration lists for this node, refers
     * to this node's current directory. Always true on a node without storage.
     */
    public boolean refersToThisDirectory(int group, long loggedId) {
        return !metadata.isPersistent() || metadata.current().refersToThisDirectory(group, loggedId);
    }

    /**
     * Returns whether this node may act as an initial member of a group, which requires that the group's first
     * configuration refers to this node's current data directory. {@code loggedId} is the directory id in that
     * configuration. Thread-safe.
     */
    public boolean bootstraps(int group, long loggedId) {
        return metadata.current().refersToThisDirectory(group, loggedId);
    }

    /** Returns whether this node has ever rejoined the cluster after losing its data. */
    public boolean wasQuarantined() {
        return metadata.current().readmissionVersion() > 0;
    }

    /**
     * Returns whether this node stores its data on disk. Only such a node checks that members still have the data
     * directories recorded for them.
     */
    public boolean hasStorage() {
        return metadata.isPersistent();
    }

    private Refusal rejectOtherDirectory(Hello theirs, boolean present) {
        if (present) {
            return new Refusal(
                    DisconnectReason.DUPLICATE_ID,
                    "another process with muster.node.id '" + theirs.nodeId() + "' and other data is connected with '"
                            + config.node().id() + "'; give every node its own");
        }
        joinRequests.put(theirs, true, environment.nanoTime());
        return new Refusal(
                DisconnectReason.OTHER_DATA,
                "node '" + theirs.nodeId() + "' has a different data directory than '"
                        + config.node().id()
                        + "' recorded; it cannot vote or lead until the leader readmits it, which needs a majority"
                        + " of the other members");
    }

    @Override
    public void onProbe(Hello theirs) {
        onUnknownPeer(theirs);
        HandshakeInfo handshake = theirs.info();
        boolean member = logs.member(theirs.key()) != null;
        noteMove(theirs);
        // Ignores the join request of a quarantined member without a log. Its data loss is detected when it connects.
        boolean wantsToJoin = handshake.requestedAdmission().joins()
                && !(member && handshake.requestedAdmission().isQuarantinedWithoutLog());
        if (wantsToJoin && handshake.directoryId() != 0) {
            NodeMetadata.PeerIdentity known = metadata.current().peers().get(theirs.key());
            if (!member || (known != null && known.directoryId() != handshake.directoryId())) {
                joinRequests.put(theirs, member, environment.nanoTime());
            } else if (logs.isMissingFromStaticGroup(theirs.key())) {
                joinRequests.put(theirs, false, environment.nanoTime());
            }
        }
    }

    /**
     * Records a move if a member advertises another address than before. The configured address is not compared,
     * because it may lead to the advertised one through a proxy.
     */
    private void noteMove(Hello theirs) {
        Membership.Member member = logs.member(theirs.key());
        if (member != null && theirs.key() != self && theirs.cluster().known()) {
            String met = peerRegistry.address(theirs.key());
            String known = met.isEmpty() ? MemberInfo.of(member).address() : met;
            if (!known.isEmpty() && !known.equals(theirs.info().address())) {
                moves.put(theirs.key(), theirs.info().address());
            }
        }
    }

    /**
     * Returns the id of a member that has not announced {@link FormatNumber#CURRENT} since this node started, or null.
     * Only then may this node use a feature that the previous release lacks. The members of all groups count, because
     * a shard can move.
     */
    public @Nullable String olderMember() {
        return logs.groups().get().stream()
                .flatMap(group -> group.membership().members().stream())
                .filter(member -> member.key() != self && peerRegistry.format(member.key()) < FormatNumber.CURRENT)
                .map(member -> MemberInfo.of(member).id())
                .findFirst()
                .orElse(null);
    }

    /** Passes to {@code receiver} the new addresses that members have reported in their probes since the last call. */
    public void takeMoves(BiConsumer<Long, String> receiver) {
        moves.forEach(receiver);
        moves.clear();
    }

    @Override
    public void onGoodbye(DisconnectReason reason, String text, long peer) {
        switch (reason) {
            case GIVEN_UP -> identity.onClusterGivenUp(text);
            case OTHER_DATA -> identity.onOtherDirectory(text, peer, logs);
            case OLD_DATA -> identity.onRollback(text);
            default -> {
                // No other reason concerns the data directory.
            }
        }
    }

    /**
     * Handles the handshake of a peer that the local log does not list as a member.
     *
     * <p>A node that has lost its data may have formed a second cluster by itself. This node suspects that mistake if
     * its log lists it as the only voter while the peer reports a newer configuration. If the handshake proves the data
     * loss, this node stops voting. Otherwise it logs a warning.
     */
    @Override
    public void onUnknownPeer(Hello theirs) {
        boolean newer =
                theirs.info().membershipVersion() > logs.membershipVersion(self) && logs.member(theirs.key()) == null;
        if (!metadata.isPersistent() || !newer || !logs.isSoleVoter(self)) {
            return;
        }
        long now = environment.nanoTime();
        String what =
                "'" + theirs.nodeId() + "' is a member of this cluster, but this node's log lists no other member";
        String remedy = "Stop this node, empty muster.data.dir, and start it with muster.bootstrap.join=true and the"
                + " members in muster.peers";
        if (metadata.current().isDataLossProven(theirs.info())) {
            onGoodbye(DisconnectReason.OLD_DATA, what + ": its data is lost or an old copy. " + remedy, theirs.key());
        } else if (warnedAt == 0 || now - warnedAt > WARNING_NANOS) {
            // The peer could also be a misconfigured node of another cluster, so this is only a warning.
            warnedAt = now;
            LOG.log(
                    Level.WARNING,
                    () -> NodeCodes.AWAITING_READMISSION + " " + what
                            + ". If it is, there are two clusters now, and what one of them accepts"
                            + " will be lost. " + remedy
                            + ". If it belongs to another cluster, correct its muster.peers");
        }
    }

    @Override
    public void onRefusal(PeerAddress address, DisconnectReason reason, String text) {
        rejections.add(address, reason, text, environment.nanoTime());
    }

    /**
     * Describes why peers have recently rejected this node's handshakes, as text to append to a status message. Returns
     * an empty string if none has. Thread-safe.
     */
    public String rejections() {
        return rejections.text(environment.nanoTime());
    }

    /**
     * Runs the periodic checks on peers, once per tick. It detects whether this node or a peer has rejoined the cluster
     * after a data loss, drops expired join requests, and compares the voters' wall clocks.
     */
    public void tick(long now) {
        identity.tick(now, logs);
        removal.tick(now);
        metadata.tick(now);
        peerRegistry.tick(now, logs);
        clockGuard.tick();
    }

    @Override
    public boolean admitsClients() {
        return logs.knowsAnyGroup();
    }

    /** Returns the handshake policy that this node uses if it is a client. */
    public ClientAdmission asClient() {
        return asClient;
    }

    public ClockGuard clockGuard() {
        return clockGuard;
    }

    public LocalIdentity identity() {
        return identity;
    }

    /** Returns the pending requests of nodes that want to join the cluster, or to rejoin it after losing their data. */
    public JoinRequests joinRequests() {
        return joinRequests;
    }

    public PeerRegistry peerRegistry() {
        return peerRegistry;
    }

    /**
     * Returns a copy of {@code logged}, a member's details from the Raft configuration, with the address, data
     * directory id and witness flag filled in from the member's handshakes.
     */
    public MemberInfo completed(long key, MemberInfo logged) {
        return peerRegistry.completed(key, logged);
    }

    /**
     * Returns a counter that lets callers detect changes. It increases when a peer's recorded handshake data changes,
     * and when peers start or stop rejecting this node's data directory.
     */
    public long peerVersion() {
        return identity.version() + peerRegistry.version();
    }
}
