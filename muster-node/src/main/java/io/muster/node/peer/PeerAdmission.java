package io.muster.node.peer;

import io.muster.MusterConfig;
import io.muster.duty.ConfinedTo;
import io.muster.node.env.NodeEnvironment;
import io.muster.node.env.NodeLogger;
import io.muster.raft.Membership;
import io.muster.raft.Status;
import io.muster.transport.DisconnectReason;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.PeerAddress;
import io.muster.wire.HandshakeInfo;
import io.muster.wire.Hello;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whom this node has met, and whether they are still the same. A member is known by its id, but it may vote and
 * acknowledge only with the data by which it did so before: else an entry that a majority has acknowledged could be on
 * fewer disks than that, and a vote could be given twice. So whoever comes with other data is refused, on every member
 * that has met it, until a committed configuration names the new data; the leader brings that about.
 */
@ConfinedTo("loop")
public final class PeerAdmission implements HandshakePolicy {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long WARNING_NANOS = Duration.ofMinutes(1).toNanos();

    private final MusterConfig config;
    private final long self;
    private final NodeMetadataWriter metadata;
    private final NodeEnvironment environment;
    private final JoinRequests claims = new JoinRequests();
    private final RecentRejections rejections = new RecentRejections();
    // number of the page on which a peer was noted last
    private final Map<Long, Long> noted = new HashMap<>();
    // members whom the others have taken in again, as they say, while the log of this node does not know it yet
    private final Map<Long, NodeMetadata.Met> behind = new HashMap<>();
    private final PeerAttributes peerRegistry;
    private LoggedMembership logs = LoggedMembership.NONE;
    private Supplier<List<String>> addresses = List::of;
    private long news;
    private boolean renewed;
    private long warnedAt;
    private boolean turned;
    private volatile @Nullable String rejectionReason;
    private long complainedAt;
    private volatile boolean givenUp;
    private long begunAt;

    public PeerAdmission(
            MusterConfig config, Set<Integer> commands, NodeMetadataWriter metadata, NodeEnvironment environment) {
        this.config = config;
        this.self = NodeKey.of(config.node().id());
        this.metadata = metadata;
        this.environment = environment;
        this.peerRegistry = new PeerAttributes(config, commands);
    }

    /**
     * Told before the first handshake.
     *
     * @param replicas state of all groups
     * @param everywhere state of those that every member has at any time
     * @param members where members may be dialled, the leaders first
     */
    public void begin(
            Supplier<List<Status>> replicas, Supplier<List<Status>> everywhere, Supplier<List<String>> members) {
        logs = new LoggedMembership(replicas, everywhere);
        addresses = members;
        begunAt = environment.nanoTime();
    }

    @Override
    public HandshakeInfo passport(long peer, @Nullable Hello theirs) {
        NodeMetadata own = metadata.now();
        boolean answers = theirs != null && theirs.lane() == Hello.PROBE;
        return new HandshakeInfo(
                own.data(),
                own.starts(),
                config.node().advertise(),
                config.leadership().eagerness(),
                wish(own),
                Math.max(own.namedAt(), logs.name(self, own.data()) ? logs.configured(self) : 0),
                theirs != null && logs.member(theirs.key()) != null,
                answers ? fitting(addresses.get()) : List.of(),
                answers ? logs.voters(self) : 0,
                config.membership().witness(),
                own.quarantined() ? 0 : loggedData(peer),
                config.node().labels(),
                own.lives().stream().skip(1).toList(),
                answers ? Set.of() : peerRegistry.commands());
    }

    /** By which data a peer is known, before all by the log: what this node has met itself may be long ago. */
    private long loggedData(long peer) {
        Membership.Member member = logs.member(peer);
        long logged = member == null ? 0 : MemberInfo.of(member).data();
        return logged == 0 || !metadata.keeps() ? data(peer) : logged;
    }

    private HandshakeInfo.Wish wish(NodeMetadata own) {
        boolean votes = config.membership().votes();
        if (own.quarantined()) {
            return logs.any()
                    ? HandshakeInfo.Wish.AGAIN
                    : votes ? HandshakeInfo.Wish.VOTER_ANEW : HandshakeInfo.Wish.LEARNER_ANEW;
        }
        if (logs.known()) {
            return HandshakeInfo.Wish.NOTHING;
        }
        return votes ? HandshakeInfo.Wish.VOTER : HandshakeInfo.Wish.LEARNER;
    }

    /** Whether a group has yet to take this node in: each has a leader of its own, who must have been asked. */
    public boolean joins() {
        HandshakeInfo.Wish wish = wish(metadata.now());
        return wish == HandshakeInfo.Wish.VOTER || wish == HandshakeInfo.Wish.LEARNER;
    }

    private static List<String> fitting(List<String> all) {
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
        if (theirs.passport().data() == 0) {
            return null;
        }
        Refusal refusal = judge(theirs, present);
        if (refusal == null || refusal.reason() == DisconnectReason.OTHER_DATA) {
            // others who are refused may only have the name of the one that is known here
            peerRegistry.note(theirs.key(), theirs.passport());
            news++;
        }
        return refusal;
    }

    private @Nullable Refusal judge(Hello theirs, boolean present) {
        HandshakeInfo shown = theirs.passport();
        long key = theirs.key();
        NodeMetadata.Met known = metadata.now().met().get(key);
        NodeMetadata.Met now = new NodeMetadata.Met(shown.data(), shown.starts(), theirs.incarnation());
        boolean quarantined = shown.wish().again();
        if (now.equals(known) && !quarantined) {
            return null;
        }
        boolean same = known != null && known.data() == now.data();
        String old = known != null && same
                ? known.contradiction(now, shown.lives(), config.node().id())
                : null;
        if (old != null) {
            return new Refusal(
                    DisconnectReason.OLD_DATA,
                    "the data directory of '" + theirs.nodeId() + "' has gone back in time, or another process has a"
                            + " copy of it: " + old);
        }
        boolean strange = known == null ? logs.nameOthers(key, now.data()) : !same;
        if (strange && !quarantined && isForeign(theirs)) {
            return new Refusal(
                    DisconnectReason.WRONG_CLUSTER,
                    "this '" + theirs.nodeId() + "' is not the one that '"
                            + config.node().id() + "' knows, and knows another '"
                            + config.node().id() + "': two clusters are called '"
                            + config.node().clusterName()
                            + "'. Give each its own muster.cluster.name, and look where these addresses lead. If an old"
                            + " copy of its data was put back, start it with an empty directory");
        }
        if ((strange || quarantined) && !logs.name(key, now.data()) && !playful(now)) {
            if (quarantined || (shown.namedAt() <= logs.configured(key) && !logs.nameAnywhere(key, now.data()))) {
                return lost(theirs, present);
            }
            behind.put(key, now);
            news++;
            return null;
        }
        claims.remove(key);
        behind.remove(key);
        meet(key, now);
        return null;
    }

    /**
     * Whether a member belongs to another cluster with the same name and ids. A node that has lost its data knows
     * nobody by older data, and of two that were taken in again the log of the later one names the other. So both know
     * each other by other data only if they have never been together, or if one of them is a copy from before all
     * others had lost theirs.
     */
    private boolean isForeign(Hello theirs) {
        NodeMetadata own = metadata.now();
        long yours = theirs.passport().yourData();
        return yours != 0
                && yours != own.data()
                && metadata.keeps()
                && !own.quarantined()
                && !logs.nameAnywhere(theirs.key(), theirs.passport().data());
    }

    /**
     * By which data a node speaks now, this one included.
     *
     * @return 0 if it was not met yet, or if nobody is known by data here since this node keeps none itself
     */
    public long data(long key) {
        if (!metadata.keeps()) {
            return 0;
        }
        if (key == self) {
            return metadata.now().data();
        }
        NodeMetadata.Met late = behind.get(key);
        NodeMetadata.Met met = late == null ? metadata.now().met().get(key) : late;
        return met == null ? 0 : met.data();
    }

    /** Whether a configuration of a group means this node as it is now; see {@link NodeMetadata#isMeant}. */
    public boolean isMeant(int group, long named) {
        return !metadata.keeps() || metadata.now().isMeant(group, named);
    }

    /** Whether this node was one of those with whom a group begins that names it so. On any thread. */
    public boolean founds(int group, long named) {
        return metadata.now().isMeant(group, named);
    }

    /** Whether the others have taken a member in again, while the log of this node does not know it yet. */
    public boolean isBehind(long key) {
        return behind.containsKey(key);
    }

    /** Whether this node has lost data once, and was taken in again. */
    public boolean wasQuarantined() {
        return metadata.now().namedAt() > 0;
    }

    /** Whether nodes are known by their data here. */
    public boolean keeps() {
        return metadata.keeps();
    }

    private void meet(long key, NodeMetadata.Met now) {
        NodeMetadata own = metadata.now();
        if (own.met().size() >= NodeMetadata.MET_MAX) {
            // there are more than a cluster has members, so some are none any more
            for (long old : own.met().keySet()) {
                if (logs.member(old) == null) {
                    own = own.forgetting(old);
                    noted.remove(old);
                    peerRegistry.forget(old);
                }
            }
        }
        noted.put(key, metadata.change(own.meeting(key, now)));
        news++;
    }

    private Refusal lost(Hello theirs, boolean present) {
        if (present) {
            return new Refusal(
                    DisconnectReason.DUPLICATE_ID,
                    "another process with muster.node.id '" + theirs.nodeId() + "' and other data is connected with '"
                            + config.node().id() + "'; give every node its own");
        }
        claims.put(theirs, true, environment.nanoTime());
        return new Refusal(
                DisconnectReason.OTHER_DATA,
                "node '" + theirs.nodeId() + "' has not the data any more by which '"
                        + config.node().id() + "' knows it: it neither votes nor leads until the leader, with a"
                        + " majority of the others, has taken it in again");
    }

    /**
     * Nodes that keep nothing have lost all after each restart, and nobody expects more of them. Where a leader takes
     * them in again all is well; where none is left they may begin with what the others have.
     */
    private boolean playful(NodeMetadata.Met now) {
        return now.starts() == 0 && !metadata.keeps() && logs.leaderless();
    }

    @Override
    public void asked(Hello theirs) {
        unknown(theirs);
        HandshakeInfo shown = theirs.passport();
        boolean member = logs.member(theirs.key()) != null;
        // who was removed may come anew, but not with what he has kept; members show what they have lost by connecting
        boolean wants = shown.wish().joins() && !(member && shown.wish().anew());
        if (wants && shown.data() != 0) {
            NodeMetadata.Met known = metadata.now().met().get(theirs.key());
            if (!member || (known != null && known.data() != shown.data())) {
                claims.put(theirs, member, environment.nanoTime());
            } else if (logs.lacks(theirs.key())) {
                claims.put(theirs, false, environment.nanoTime());
            }
        }
    }

    @Override
    public void dismissed(DisconnectReason reason, String text, long peer) {
        if (reason == DisconnectReason.GIVEN_UP) {
            complain(reason.label(), text);
            givenUp = true;
        }
        if (reason != DisconnectReason.OTHER_DATA && reason != DisconnectReason.OLD_DATA) {
            return;
        }
        // whoever is no member any more, and has not heard of that, judges by a log that has ended; but that these data
        // have gone back in time is true whoever says it
        NodeMetadata own = metadata.now();
        if (reason == DisconnectReason.OTHER_DATA && peer != 0 && logs.hasLeft(peer, self, own)) {
            return;
        }
        complain("MUSTER-0604", text);
        if (reason == DisconnectReason.OLD_DATA && !renewed) {
            // under the old number nobody would ever know these data from those that are lost
            renewed = true;
            metadata.change(own.renewed(environment.random().nextLong() | 1));
        } else if (!own.quarantined() && metadata.keeps()) {
            metadata.change(own.inQuarantine());
        }
        news++;
        turned |= !own.quarantined() && quarantined();
        if (!own.quarantined()) {
            LOG.log(Level.WARNING, () -> "MUSTER-0604 " + text);
        }
    }

    /** A node that has founded its cluster alone has nobody to ask, and would go on beside the others. */
    @Override
    public void unknown(Hello theirs) {
        boolean newer = theirs.passport().namedAt() > logs.configured(self) && logs.member(theirs.key()) == null;
        if (!metadata.keeps() || !newer || !logs.isAlone(self)) {
            return;
        }
        long now = environment.nanoTime();
        String what =
                "'" + theirs.nodeId() + "' is a member of this cluster, and the data of this node know of no other one";
        String mend = "Stop this node, empty muster.data.dir, and start it with muster.bootstrap.join=true and the"
                + " members in muster.peers";
        if (metadata.now().isDisproved(theirs.passport(), now - begunAt < JoinRequests.LASTS_NANOS)) {
            dismissed(DisconnectReason.OLD_DATA, what + ": they are lost, or an old copy. " + mend, theirs.key());
        } else if (warnedAt == 0 || now - warnedAt > WARNING_NANOS) {
            // nothing tells it from a node of another cluster that has a wrong address; so both go on
            warnedAt = now;
            LOG.log(
                    Level.WARNING,
                    () -> "MUSTER-0604 " + what + ". If it is, there are two clusters now, and what one of them accepts"
                            + " will be lost. " + mend
                            + ". If it belongs to another cluster, correct its muster.peers");
        }
    }

    @Override
    public void refused(PeerAddress address, DisconnectReason reason, String text) {
        rejections.add(address, reason, text, environment.nanoTime());
    }

    /** Who is refused by whom, to be put behind a reason; empty if nobody is. On any thread. */
    public String rejections() {
        return rejections.text(environment.nanoTime());
    }

    private void complain(String code, String text) {
        rejectionReason = code + " " + text;
        complainedAt = environment.nanoTime();
    }

    /**
     * Whether this node has gone astray since the last call, or was taken in again: all who know it must hear that, and
     * as they count on the second, that is told only once it cannot be forgotten.
     */
    public boolean takeTurned() {
        boolean since = turned && (quarantined() || metadata.isDurable());
        turned &= !since;
        return since;
    }

    /** A voter lacks what it had acknowledged: it is no longer who it was. */
    void distrust(long key) {
        NodeMetadata.Met known = metadata.now().met().get(key);
        if (known != null) {
            metadata.change(metadata.now().meeting(key, new NodeMetadata.Met(known.data(), Long.MAX_VALUE, 0)));
        }
    }

    /** Looks whether this node was taken in again, and forgets those who want nothing any more. */
    public void tick(long now) {
        NodeMetadata own = metadata.now();
        if (own.quarantined() && logs.name(self, own.data())) {
            metadata.change(own.readmitted(logs.configured(self)));
            news++;
            turned = true;
            rejectionReason = null;
            LOG.log(Level.INFO, () -> "node " + config.node().id() + " was taken in again");
        }
        behind.entrySet().removeIf(each -> {
            boolean caughtUp = logs.name(each.getKey(), each.getValue().data());
            if (caughtUp) {
                meet(each.getKey(), each.getValue());
            }
            return caughtUp;
        });
        if (rejectionReason != null && now - complainedAt > JoinRequests.LASTS_NANOS) {
            givenUp = false;
            rejectionReason = own.quarantined() ? rejectionReason : null;
        }
        claims.tick(now, logs);
    }

    /** Who wants to become a member, or to be one again. */
    public JoinRequests claims() {
        return claims;
    }

    /** What the others say of themselves. */
    public PeerAttributes peerRegistry() {
        return peerRegistry;
    }

    /** What is known of a member and does not stand in the log yet: founders say nothing but their ids there. */
    public MemberInfo completed(long key, MemberInfo logged) {
        NodeMetadata own = metadata.now();
        NodeMetadata.Met peer = key == self
                ? new NodeMetadata.Met(own.data(), own.starts(), 0)
                : own.met().get(key);
        if (peer == null) {
            return logged;
        }
        // unless it has come with other data since, by which it was just taken in again
        HandshakeInfo last = peerRegistry.of(key);
        boolean present = last == null || last.data() == peer.data();
        boolean names = logged.data() == 0 || (peer.starts() == 0 && !metadata.keeps() && present);
        return new MemberInfo(
                logged.id(),
                logged.address().isEmpty() ? peerRegistry.address(key) : logged.address(),
                names ? peer.data() : logged.data(),
                logged.rises(),
                peerRegistry.witness(key, logged));
    }

    /** A number that changes when a member has introduced itself, or is known by other data. */
    public long news() {
        return news;
    }

    /** Whether what is known of a peer is durable, so that its word may count. */
    public boolean mayCount(long peer) {
        return metadata.isDurable() || noted.getOrDefault(peer, 0L) <= metadata.durable();
    }

    /** Whether the data of this node are not what they were, so that it must not vote. */
    public boolean quarantined() {
        return metadata.now().quarantined();
    }

    /**
     * Whether this node has no say in who leads. That its cluster was given up counts only while somebody says so:
     * should that have been a mistake, it is mended by stopping the new cluster.
     */
    public boolean silenced() {
        return quarantined() || givenUp;
    }

    /** What others have against this node, with a code; null if nothing. On any thread. */
    public @Nullable String rejectionReason() {
        String last = rejectionReason;
        return last != null || !quarantined()
                ? last
                : "MUSTER-0604 this node has lost data that the others know: it neither votes nor leads until they have"
                        + " taken it in again";
    }
}
