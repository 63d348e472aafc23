package io.muster.node.client;

import io.muster.ClusterStatus;
import io.muster.ClusterStatus.Phase;
import io.muster.Member;
import io.muster.MusterConfig;
import io.muster.duty.Worker;
import io.muster.node.env.LogSpace;
import io.muster.node.env.NodeHealth;
import io.muster.node.env.NodeThreads;
import io.muster.node.env.TickClock;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.peer.FailureDetector;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodeContext;
import io.muster.node.peer.PeerAttributes;
import io.muster.node.state.GroupStateMachine;
import io.muster.raft.Membership;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.raft.quorum.Electorate;
import io.muster.raft.quorum.VoterSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Puts together what this node knows about a group, and judges whether it is ready. Reads what others publish and
 * waits for nobody. Any number of threads.
 */
public final class StatusView {
    /** A member is behind if it lacks more entries than are usually on their way. */
    private static final long LAG_ENTRIES = 1024;

    /** Code of the reason that only another configuration can mend. */
    public static final String NOBODY_LEADS = "MUSTER-0605";

    private final NodeContext context;
    private final MusterConfig config;
    private final long self;
    private final FailureDetector failureDetector;
    private final TickClock clock;
    private final NodeHealth node;
    private final NodeThreads threads;

    public StatusView(
            NodeContext context,
            FailureDetector failureDetector,
            TickClock clock,
            NodeHealth node,
            NodeThreads threads) {
        this.context = context;
        this.config = context.config();
        this.self = context.self();
        this.failureDetector = failureDetector;
        this.clock = clock;
        this.node = node;
        this.threads = threads;
    }

    /** Term that this node leads, confirmed by its quorum within the election timeout; else 0. */
    public long leadingTerm(PublishedStatus seen, long now) {
        boolean fresh = contactNanos(seen.status(), now)
                < config.timing().electionTimeout().toNanos();
        return fresh && node.phase() != Phase.HALTED && node.phase() != Phase.STOPPED ? seen.leadingTerm() : 0;
    }

    /** Age of the last proof that the leader of this term has a quorum. */
    private long contactNanos(Status status, long now) {
        return age(status.quorumContact(), now);
    }

    private long age(long tick, long now) {
        // what a loop knew that has had no turn since may be over
        return tick < 0
                ? Long.MAX_VALUE
                : Math.max(clock.age(tick, now), threads.loop().idleNanos(now));
    }

    /**
     * Whether a leader had a quorum so lately that there is one still. While the leadership is handed over nobody leads
     * for a moment: if all nodes were not ready then, a load balancer would have nobody left.
     */
    public boolean quorum(PublishedStatus seen, long now) {
        return age(seen.quorumContact(), now)
                <= config.timing().electionTimeout().toNanos() * 3 / 2;
    }

    /** Who leads, if that is sure: as {@link #leadingTerm} for this node, as {@link #quorum} for another. */
    @Nullable
    String leader(PublishedStatus seen, long now) {
        long leader = seen.status().leader();
        boolean sure = leader == self ? leadingTerm(seen, now) > 0 : quorum(seen, now);
        return sure ? context.nameOf(leader) : null;
    }

    /** Whether a node is a member and in contact. */
    public boolean reached(PublishedStatus seen, long key) {
        return seen.status().membership().member(key) != null && failureDetector.alive(key);
    }

    /** All members that are in contact, this node included if it is one. */
    List<Member> inContact(PublishedStatus seen, long now) {
        return members(seen.status(), now).stream()
                .filter(member -> member.state() != Member.State.UNREACHABLE)
                .toList();
    }

    /** How long the state has been behind what the leader has committed. */
    private static long lagMillis(PublishedStatus seen, GroupStateMachine state, long now) {
        boolean level = state.applied() >= seen.lag().upTo();
        return level ? 0 : Math.max(0, now - seen.lag().since()) / 1_000_000;
    }

    /** Why this node is not ready by the configured standard; null if it is. */
    public @Nullable String reason(PublishedStatus seen, GroupStateMachine state, long now) {
        MusterConfig.Readiness standard = config.health().readiness();
        String failure = node.failure();
        if (failure != null) {
            return failure;
        }
        switch (node.phase()) {
            case STARTING -> {
                return "MUSTER-0103 this node is starting";
            }
            case STOPPING, STOPPED -> {
                return "MUSTER-0103 this node stops";
            }
            case RECOVERING, RUNNING, HALTED -> {
                // judged below
            }
        }
        String noSegment = node.noSegment();
        if (noSegment != null) {
            return noSegment;
        }
        if (node.room() == LogSpace.NONE) {
            return "MUSTER-0201 the disk was full, and the log of this node has not gone on yet";
        }
        String rejectionReason = context.peerAdmission().rejectionReason();
        if (rejectionReason != null && (context.peerAdmission().quarantined() || !quorum(seen, now))) {
            return rejectionReason;
        }
        Membership group = seen.status().membership();
        if (group.member(self) == null) {
            return "MUSTER-0603 "
                    + (group.members().isEmpty()
                            ? "this node was not taken in yet"
                                    + context.peerAdmission().rejections()
                            : "this node is no member any more; the members are " + MemberInfo.names(group));
        }
        if (standard == MusterConfig.Readiness.MEMBER) {
            return recovering(seen, state);
        }
        if (!quorum(seen, now) && awaitsRelease(seen)) {
            return null;
        }
        if (!quorum(seen, now)) {
            return noQuorum(seen.status().membership().electorate());
        }
        String recovering = recovering(seen, state);
        long lag = lagMillis(seen, state, now);
        boolean behind = standard == MusterConfig.Readiness.CAUGHT_UP
                && (!seen.lag().caughtUp() || lag > config.health().maxLag().toMillis());
        if (recovering == null && behind) {
            if (seen.status().leaderCommit() <= state.applied()) {
                return "MUSTER-0103 not caught up: the leader has not said yet what is committed";
            }
            return "MUSTER-0103 not caught up: index " + state.applied() + " is applied, the leader has committed "
                    + seen.status().leaderCommit() + ", behind for " + lag + " ms";
        }
        return recovering;
    }

    /**
     * Whether a group has never had a leader, and some members run an older version, which may not have it. It begins
     * when most of them know it. If it counted as not ready until then, whoever waits for a node to be ready before the
     * next one gets the new version would wait for ever.
     */
    private boolean awaitsRelease(PublishedStatus seen) {
        PeerAttributes said = context.peerAdmission().peerRegistry();
        return seen.status().last() <= 1
                && seen.status().membership().electorate().blockedBy(said::differs);
    }

    private String noQuorum(Electorate electorate) {
        VoterSet voters = electorate.voters();
        if (voters.size() > 0
                && voters.keys().stream().noneMatch(context.peerAdmission().peerRegistry()::mayLead)) {
            return NOBODY_LEADS
                    + " nobody may lead: all voters that were met have muster.leadership.preference=observer";
        }
        return "MUSTER-0102 no leader with a quorum: this node is in contact with " + contact(voters)
                + (electorate.joint()
                        ? "; a change of members is under way, and of those before it with "
                                + contact(electorate.outgoing())
                        : "")
                + context.peerAdmission().rejections();
    }

    private String contact(VoterSet voters) {
        return failureDetector.reached(voters.keys()) + " of " + voters.size() + " voters, " + voters.majority()
                + " are needed";
    }

    private static @Nullable String recovering(PublishedStatus seen, GroupStateMachine state) {
        return seen.recovered()
                ? null
                : "MUSTER-0103 recovering: index " + state.applied() + " of "
                        + seen.status().commit() + " is applied";
    }

    /** With the digest of the state, for which all of it may be read. */
    public ClusterStatus status(String group, PublishedStatus seen, GroupStateMachine state, long now) {
        return status(group, seen, state, state.digest(), now);
    }

    /** The same without a digest. */
    public ClusterStatus glance(String group, PublishedStatus seen, GroupStateMachine state, long now) {
        return status(group, seen, state, new GroupStateMachine.Digest(state.applied(), 0), now);
    }

    private ClusterStatus status(
            String group, PublishedStatus seen, GroupStateMachine state, GroupStateMachine.Digest digest, long now) {
        Status status = seen.status();
        long contact = contactNanos(status, now);
        // a node that has failed leads nobody, though its replica did when it was last looked at
        boolean out = node.failure() != null;
        return new ClusterStatus(
                config.node().id(),
                config.node().clusterName(),
                group,
                phase(seen),
                out && status.role() == Role.LEADER
                        ? Role.FOLLOWER.name()
                        : status.role().name(),
                status.term(),
                out || status.leader() == 0 ? null : context.nameOf(status.leader()),
                members(status, now),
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
                stuckest(now) / 1_000_000,
                reason(seen, state, now),
                node.failure(),
                warning(seen, now));
    }

    private @Nullable String warning(PublishedStatus seen, long now) {
        String warning = node.warning();
        return warning == null && !quorum(seen, now) && awaitsRelease(seen)
                ? "MUSTER-0102 this group begins when most members run a version that has it"
                : warning;
    }

    private long stuckest(long now) {
        long most = 0;
        for (Worker applier : threads.appliers()) {
            most = Math.max(most, applier.busyNanos(now));
        }
        return most;
    }

    private Phase phase(PublishedStatus seen) {
        Phase phase = node.phase();
        return phase == Phase.RUNNING && !seen.recovered() ? Phase.RECOVERING : phase;
    }

    private List<Member> members(Status status, long now) {
        Map<Long, Status.PeerStatus> known = new HashMap<>();
        status.peers().forEach(peer -> known.put(peer.peer(), peer));
        boolean leads = status.role() == Role.LEADER;
        List<Member> members = new ArrayList<>();
        for (Membership.Member each : status.membership().members()) {
            long key = each.key();
            Status.PeerStatus peer = known.get(key);
            String address = context.addressOf(key);
            long match = key == self ? status.durable() : peer == null ? 0 : peer.match();
            members.add(new Member(
                    MemberInfo.of(each).id(),
                    address == null ? "" : address,
                    MemberInfo.roleOf(each),
                    key == self ? Member.State.SELF : state(key, status, peer),
                    match,
                    leads ? Math.max(0, status.last() - match) : -1,
                    key == self ? 0 : failureDetector.ageMillis(key, now),
                    context.peerAdmission().peerRegistry().labels(key)));
        }
        members.sort(Comparator.comparing(Member::id));
        return members;
    }

    private Member.State state(long key, Status status, Status.@Nullable PeerStatus peer) {
        if (!failureDetector.alive(key)) {
            return Member.State.UNREACHABLE;
        }
        boolean behind = status.role() == Role.LEADER && peer != null && status.last() - peer.match() > LAG_ENTRIES;
        return behind ? Member.State.LAGGING : Member.State.SYNCED;
    }
}
