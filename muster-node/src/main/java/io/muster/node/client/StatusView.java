package io.muster.node.client;

import io.muster.ClusterStatus;
import io.muster.ClusterStatus.Phase;
import io.muster.Member;
import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.duty.Worker;
import io.muster.node.clock.TickClock;
import io.muster.node.divergence.DiscardedValues;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.loop.Abandonment;
import io.muster.node.loop.LeaderReport;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.peer.CatalogView;
import io.muster.node.peer.FailureDetector;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.MemberLabels;
import io.muster.node.peer.NodeContext;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.ReleasedState;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.threads.NodeThreads;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the status of a group from values that other threads publish.
 *
 * <p>It never blocks. Thread-safe.
 */
public final class StatusView {
    /** The number of entries by which a member may trail the leader before it is reported as lagging. */
    private static final long LAG_ENTRIES = 1024;

    private final NodeContext context;
    private final MusterConfig config;
    private final long self;
    private final FailureDetector failureDetector;
    private final Readiness readiness;
    private final TickClock clock;
    private final NodeHealth node;
    private final NodeThreads threads;

    public StatusView(NodeContext context, TickClock clock, NodeHealth node, NodeThreads threads) {
        this.context = context;
        this.config = context.config();
        this.self = context.self();
        this.failureDetector = context.failureDetector();
        this.readiness = new Readiness(context, node);
        this.clock = clock;
        this.node = node;
        this.threads = threads;
    }

    /**
     * Returns the current term if this node is the leader and a quorum has confirmed it within the election timeout;
     * otherwise 0. After a pause that this node has announced, the quorum has an election timeout to confirm it again.
     */
    public long leadingTerm(PublishedStatus seen, long now) {
        boolean fresh = contactNanos(seen.status(), now)
                        < config.timing().electionTimeout().toNanos()
                || failureDetector.isPausing(now);
        return fresh && node.phase() != Phase.HALTED && node.phase() != Phase.STOPPED ? seen.leadingTerm() : 0;
    }

    /** Returns the nanoseconds since the leader of the current term was last known to be in contact with a quorum. */
    public long contactNanos(Status status, long now) {
        return age(status.quorumContact(), now);
    }

    private long age(long tick, long now) {
        // The published status is stale if the event loop has not run since.
        return tick < 0
                ? Long.MAX_VALUE
                : Math.max(clock.age(tick, now), threads.loop().idleNanos(now));
    }

    /**
     * Returns whether the group had a leader with a quorum within the last 1.5 election timeouts.
     *
     * <p>The leader of an earlier term counts too. Otherwise all nodes would become unready during a leadership
     * transfer, and a load balancer would stop sending requests to any of them.
     */
    public boolean quorum(PublishedStatus seen, long now) {
        return age(seen.quorumContact(), now)
                <= config.timing().electionTimeout().toNanos() * 3 / 2;
    }

    /**
     * Returns the node id of the group's leader, or null if no leader is known to have had a quorum recently. If this
     * node has no replica of the group, returns the last reported leader, provided that the leader is reachable.
     */
    @Nullable
    String leader(PublishedStatus seen, long now) {
        LeaderReport remote = seen.remote();
        if (remote != null) {
            boolean current = !config.client() || quorum(seen, now);
            return current && failureDetector.alive(remote.leader()) ? context.nameOf(remote.leader()) : null;
        }
        long leader = seen.status().leader();
        boolean sure = leader == self ? leadingTerm(seen, now) > 0 : quorum(seen, now);
        return sure ? context.nameOf(leader) : null;
    }

    /**
     * Returns whether this node is about to stop and cannot reach the group's quorum, so that callers should stop
     * waiting for the group.
     */
    public boolean isAbandoned(PublishedStatus seen) {
        return Abandonment.applies(context, seen);
    }

    /** Returns whether a node is a member of the group and is currently reachable from this node. */
    public boolean reached(PublishedStatus seen, long key) {
        return membership(seen).member(key) != null && failureDetector.alive(key);
    }

    private Membership membership(PublishedStatus seen) {
        return config.client() ? seen.members() : seen.status().membership();
    }

    /** Returns the reachable members, including this node if it is a member. */
    List<Member> inContact(PublishedStatus seen, long now) {
        return members(seen.status(), membership(seen), _ -> false, labels()::of, now).stream()
                .filter(member -> member.state() != Member.State.UNREACHABLE)
                .toList();
    }

    /**
     * Returns for how many milliseconds this node's applied index has been behind the leader's commit index, or 0 if it
     * has caught up.
     */
    private static long lagMillis(PublishedStatus seen, GroupStateMachine state, long now) {
        boolean caughtUp = state.applied() >= seen.lag().upTo();
        return caughtUp ? 0 : Math.max(0, now - seen.lag().since()) / 1_000_000;
    }

    /**
     * Returns why this node is not ready to serve the group, or null if it is ready. The {@code muster.health} settings
     * define what counts as ready.
     */
    public Readiness.@Nullable Reason readiness(PublishedStatus seen, GroupStateMachine state, long now) {
        return readiness.check(seen, state, quorum(seen, now), lagMillis(seen, state, now), now);
    }

    /** Returns why this node's own replica of a group is not ready, regardless of the catalog, or null. */
    public Readiness.@Nullable Reason ofReplica(PublishedStatus seen, GroupStateMachine state, long now) {
        return readiness.ofReplica(seen, state, quorum(seen, now), lagMillis(seen, state, now), now);
    }

    /** Returns the members of a group. One that has not begun shows those of the cluster. */
    private Membership shownMembers(String group, PublishedStatus seen) {
        CatalogView catalog = context.peerAdmission().catalog();
        return catalog.hasBegun(group) || (!catalog.isAdopted() && seen.status().last() > 0)
                ? seen.members()
                : catalog.cluster().members();
    }

    /**
     * Returns why this node is not ready to serve the group, as an error code and a description, or null if it is
     * ready.
     */
    @Nullable
    String reason(PublishedStatus seen, GroupStateMachine state, long now) {
        Readiness.Reason reason = readiness(seen, state, now);
        return reason == null ? null : reason.toString();
    }

    /**
     * Returns the group's status, including a hash of the state machine's contents. Computing the hash may require
     * reading the whole state.
     */
    public ClusterStatus status(String group, PublishedStatus seen, GroupStateMachine state, long now) {
        return status(group, seen, state, state.digest(), now);
    }

    /** Returns the group's status without computing the hash of the state machine's contents. */
    public ClusterStatus glance(String group, PublishedStatus seen, GroupStateMachine state, long now) {
        return status(group, seen, state, new GroupStateMachine.Digest(state.applied(), 0), now);
    }

    /** Returns the group's status at the index of a digest that the caller has computed. */
    public ClusterStatus status(
            String group, PublishedStatus seen, GroupStateMachine state, GroupStateMachine.Digest digest, long now) {
        Status status = seen.status();
        long contact = config.client() ? age(seen.quorumContact(), now) : contactNanos(status, now);
        // A halted node is not the leader, even if its last published status says so.
        boolean out = node.failure() != null;
        LeaderReport remote = seen.remote();
        String role = out && status.role() == Role.LEADER
                ? Role.FOLLOWER.name()
                : status.role().name();
        String leader = out || status.leader() == 0 ? null : context.nameOf(status.leader());
        return new ClusterStatus(
                config.node().id(),
                config.node().clusterName(),
                group,
                phase(seen),
                remote == null ? role : config.client() ? "CLIENT" : "REMOTE",
                remote == null ? status.term() : remote.commit().term(),
                remote == null ? leader : leader(seen, now),
                members(
                        status,
                        shownMembers(group, seen),
                        key -> state.peers().isBehind(key, now),
                        key -> labelsOf(key, state, now),
                        now),
                Math.max(status.commit(), digest.index()),
                digest.index(),
                Math.max(status.durable(), digest.index()),
                Math.max(status.last(), digest.index()),
                status.snapshot(),
                digest.value(),
                contact == Long.MAX_VALUE ? -1 : contact / 1_000_000,
                lagMillis(seen, state, now),
                threads.loop().idleNanos(now) / 1_000_000,
                threads.log().busyNanos(now) / 1_000_000,
                longestApplierStall(now) / 1_000_000,
                reason(seen, state, now),
                node.failure(),
                warning(state, now));
    }

    private @Nullable String warning(GroupStateMachine state, long now) {
        String divergence = state.divergence();
        String warning = divergence == null ? node.warning() : divergence;
        String release = state instanceof ReleasedState released ? released.warning() : null;
        warning = joined(warning, release);
        warning = joined(warning, state.overload().warning(now));
        ApplyGate gate = state.gate();
        warning = joined(warning, gate == null ? null : gate.warning());
        DivergenceDetector detector = state.detector();
        if (detector != null) {
            warning = joined(warning, detector.replay().warning());
            warning = joined(warning, detector.snapshots().warning());
            DiscardedValues discarded = detector.discarded();
            warning = joined(warning, discarded == null ? null : discarded.warning());
        }
        String obstacle = context.peerAdmission().catalog().obstacle(state.group());
        return obstacle == null ? warning : joined(warning, NodeCodes.NOT_READY + " " + obstacle);
    }

    private static @Nullable String joined(@Nullable String first, @Nullable String second) {
        return first == null ? second : second == null ? first : first + "; " + second;
    }

    private long longestApplierStall(long now) {
        long most = 0;
        for (Worker applier : threads.appliers()) {
            most = Math.max(most, applier.busyNanos(now));
        }
        return most;
    }

    private Phase phase(PublishedStatus seen) {
        Phase phase = node.phase();
        return phase == Phase.RUNNING && !seen.recovered() && seen.remote() == null ? Phase.RECOVERING : phase;
    }

    private List<Member> members(
            Status status, Membership membership, LongPredicate stuck, LongFunction<Set<String>> labelsOf, long now) {
        Map<Long, Status.PeerStatus> known = new HashMap<>();
        status.peers().forEach(peer -> known.put(peer.peer(), peer));
        boolean leads = status.role() == Role.LEADER;
        List<Member> members = new ArrayList<>();
        for (Membership.Member each : membership.members()) {
            long key = each.key();
            Status.PeerStatus peer = known.get(key);
            String address = context.addressOf(key);
            long match = key == self ? status.durable() : peer == null ? 0 : peer.match();
            members.add(new Member(
                    MemberInfo.of(each).id(),
                    address == null ? "" : address,
                    MemberInfo.roleOf(each),
                    key == self ? Member.State.SELF : state(key, status, peer, stuck.test(key)),
                    match,
                    leads ? Math.max(0, status.last() - match) : -1,
                    key == self ? 0 : failureDetector.ageMillis(key, now),
                    labelsOf.apply(key),
                    failureDetector.roundTripMicros(key)));
        }
        members.sort(Comparator.comparing(Member::id));
        return members;
    }

    private Set<String> labelsOf(long key, GroupStateMachine state, long now) {
        if (!state.isOnStandby(key) && !state.peers().of(key, now).isStandby()) {
            return labels().of(key);
        }
        Set<String> all = new HashSet<>(labels().of(key));
        all.add(Member.STANDBY_LABEL);
        return all;
    }

    /** Returns the labels of all nodes. Labels are strings that each node announces about itself to its peers. */
    public MemberLabels labels() {
        return context.peerAdmission().peerRegistry().labels();
    }

    private Member.State state(long key, Status status, Status.@Nullable PeerStatus peer, boolean stuck) {
        if (!failureDetector.alive(key)) {
            return Member.State.UNREACHABLE;
        }
        boolean behind = status.role() == Role.LEADER && peer != null && status.last() - peer.match() > LAG_ENTRIES;
        return behind || stuck ? Member.State.LAGGING : Member.State.SYNCED;
    }
}
