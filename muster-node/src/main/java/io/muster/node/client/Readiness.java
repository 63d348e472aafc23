package io.muster.node.client;

import io.muster.ClusterStatus.Phase;
import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.config.PermanentMembers;
import io.muster.node.loop.LeaderReport;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.peer.CatalogView;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodeContext;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.standing.PeerStandings;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ApplyGate;
import io.muster.node.state.GroupStateMachine;
import io.muster.node.state.ReleasedState;
import io.muster.node.telemetry.LogSpace;
import io.muster.node.telemetry.NodeHealth;
import io.muster.raft.Membership;
import io.muster.raft.quorum.Electorate;
import io.muster.raft.quorum.VoterSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides whether this node is ready to serve a group, by the standard that {@code muster.health} configures. */
public final class Readiness {
    /** The error code for a group in which no voter is configured to be eligible as leader. */
    public static final String NO_ELIGIBLE_LEADER = NodeCodes.NO_ELIGIBLE_LEADER;

    /**
     * Why a node is not ready.
     *
     * @param code error code, such as {@code MUSTER-0102}
     * @param text the description of the reason
     */
    public record Reason(String code, String text) {
        /** Parses a message that consists of an error code, a space and a description. */
        static Reason of(String message) {
            int space = message.indexOf(' ');
            return space < 0
                    ? new Reason(message, "")
                    : new Reason(message.substring(0, space), message.substring(space + 1));
        }

        @Override
        public String toString() {
            return code + " " + text;
        }
    }

    private static final Reason NO_VOTE =
            new Reason(NodeCodes.NOT_READY, "this node is catching up, and has no vote yet");

    private final NodeContext context;
    private final MusterConfig.Health config;
    private final NodeHealth health;
    // The shards whose local replica was lost and may still be rebuilding. A rebuilt replica becomes a voter again
    // shortly before it can serve calls. The configuration alone would therefore make the node appear ready too early.
    private final Set<GroupStateMachine> refilling = ConcurrentHashMap.newKeySet();

    Readiness(NodeContext context, NodeHealth health) {
        this.context = context;
        this.config = context.config().health();
        this.health = health;
    }

    /**
     * Returns why the node is not ready, or null if it is ready.
     *
     * @param quorum whether a leader had a quorum recently
     * @param lagMillis how long the state has been behind the leader's commit index
     */
    @Nullable
    Reason check(PublishedStatus seen, GroupStateMachine state, boolean quorum, long lagMillis, long now) {
        Reason reason = ofGroup(seen, state, quorum, lagMillis, now);
        CatalogView.Hold hold = context.peerAdmission().catalog().hold();
        boolean held = hold != null
                && config.readiness() != MusterConfig.Readiness.MEMBER
                && (reason == null || reason.equals(NO_VOTE) || (hold.lasting() && ofNode() == null));
        return hold != null && held ? Reason.of(hold.reason()) : reason;
    }

    /** Like {@link #check}, but regardless of whether the next machine of a rollout may go. */
    private @Nullable Reason ofGroup(
            PublishedStatus seen, GroupStateMachine state, boolean quorum, long lagMillis, long now) {
        CatalogView catalog = context.peerAdmission().catalog();
        CatalogView.Pending pending = ofNode() == null ? catalog.pending(state.group()) : null;
        String unready = catalog.cluster().unready();
        if (pending != null && pending.ignored()) {
            return unready == null ? null : Reason.of(unready);
        }
        if (pending != null
                && !pending.begun()
                && unready == null
                && (catalog.isAdopted() || seen.status().last() == 0)) {
            return new Reason(NodeCodes.NOT_READY, "this group is about to begin");
        }
        return ofReplica(seen, state, quorum, lagMillis, now);
    }

    /** Returns why the node's own replica of a group is not ready, or null. */
    @Nullable
    Reason ofReplica(PublishedStatus seen, GroupStateMachine state, boolean quorum, long lagMillis, long now) {
        Reason reason = ofNode();
        if (context.config().client()) {
            reason = reason == null ? ofClient(seen, quorum) : reason;
            return reason == null ? ofReplicas(seen, state, now) : reason;
        }
        if (seen.remote() != null) {
            Reason restoring = ofRemote(seen.remote(), state);
            return reason == null ? restoring : reason;
        }
        refilling.remove(state);
        String divergence = state.divergence();
        if (reason == null && divergence != null && state.standing().differs()) {
            reason = Reason.of(divergence);
        }
        if (reason == null) {
            reason = ofMembership(seen.status().membership(), quorum);
        }
        if (reason != null) {
            return reason;
        }
        if (config.readiness() != MusterConfig.Readiness.MEMBER && !quorum) {
            return noQuorum(seen.status().membership().electorate());
        }
        if (config.readiness() != MusterConfig.Readiness.MEMBER
                && awaitsVote(seen.status().committed(), context.self())) {
            return NO_VOTE;
        }
        reason = ofStop(state, divergence);
        if (reason != null) {
            return reason;
        }
        if (!seen.recovered()) {
            return new Reason(
                    NodeCodes.NOT_READY,
                    "recovering: index " + state.applied() + " of "
                            + seen.status().commit() + " is applied");
        }
        String release = state instanceof ReleasedState released ? released.unready(quorum) : null;
        if (release != null) {
            return Reason.of(release);
        }
        boolean forwards = state.standing().isStandby() || state.isWitness() || state.defersTo() != 0;
        reason = forwards ? ofReplicas(seen, state, now) : null;
        if (reason != null) {
            return reason;
        }
        boolean behind = !seen.lag().caughtUp() || lagMillis > config.maxLag().toMillis();
        if (config.readiness() != MusterConfig.Readiness.CAUGHT_UP || !behind) {
            return null;
        }
        if (seen.status().leaderCommit() <= state.applied()) {
            return new Reason(NodeCodes.NOT_READY, "not caught up: the leader has not reported its commit index yet");
        }
        return new Reason(
                NodeCodes.NOT_READY,
                "not caught up: index " + state.applied() + " is applied, the leader has committed "
                        + seen.status().leaderCommit() + ", behind for " + lagMillis + " ms");
    }

    private static @Nullable Reason ofStop(GroupStateMachine state, @Nullable String divergence) {
        ApplyGate gate = state.gate();
        String stopped = gate == null ? null : gate.unready();
        if (stopped != null) {
            return Reason.of(stopped);
        }
        ReplicaStanding own = state.standing();
        if (divergence != null && own.kind() == ReplicaStanding.Kind.STALLED) {
            return new Reason(
                    NodeCodes.NOT_READY,
                    "no entry is committed, because too few members follow the log: " + divergence);
        }
        return null;
    }

    /**
     * Checks readiness for a shard that this node does not currently serve from a local replica. Returns the reason why
     * the node is not ready, or null if the node is ready.
     *
     * <p>The node is not ready while it rebuilds a replica that it has lost. If an operator replaced a second node
     * during that time, the shard could lose its quorum.
     */
    private @Nullable Reason ofRemote(LeaderReport report, GroupStateMachine state) {
        boolean lostData = context.peerAdmission().identity().isQuarantined()
                || context.peerAdmission().wasQuarantined();
        if (report.leader() == 0 && lostData) {
            refilling.add(state);
            return new Reason(
                    NodeCodes.NOT_READY, "this node has lost its data, and has not heard from the shard's leader yet");
        }
        Membership.Member own = report.members().member(context.self());
        boolean refills = own != null
                && (MemberInfo.of(own).awaitsPromotion()
                        || !context.peerAdmission()
                                .bootstraps(0, MemberInfo.of(own).directoryId())
                        || (refilling.contains(state)
                                && report.members().electorate().contains(context.self())));
        if (!refills) {
            refilling.remove(state);
            return null;
        }
        refilling.add(state);
        return new Reason(NodeCodes.NOT_READY, "a lost replica is being restored");
    }

    private @Nullable Reason ofClient(PublishedStatus seen, boolean quorum) {
        Electorate electorate = seen.members().electorate();
        if (electorate.voters().size() == 0) {
            return new Reason(
                    NodeCodes.NO_QUORUM,
                    "no member has reported a leader of this group to this client; check muster.peers, and that the"
                            + " members run this group"
                            + context.peerAdmission().rejections());
        }
        boolean reached = quorum && !electorate.blockedBy(voter -> !context.alive(voter));
        return reached || config.readiness() == MusterConfig.Readiness.MEMBER ? null : noQuorum(electorate);
    }

    /**
     * Returns why a node that forwards its calls is not ready, or null if it reaches a replica that would serve its
     * calls. A leader that has stopped applying also makes the node unready, because writes need a leader and such a
     * leader does not hand over.
     */
    private @Nullable Reason ofReplicas(PublishedStatus seen, GroupStateMachine state, long now) {
        List<Membership.Member> reached = seen.members().members().stream()
                .filter(each -> each.key() != context.self() && context.alive(each.key()))
                .filter(each -> seen.members().electorate().contains(each.key()))
                .filter(each -> !context.peerAdmission().peerRegistry().witness(each.key(), MemberInfo.of(each)))
                .toList();
        long leader =
                seen.remote() == null ? seen.status().leader() : seen.remote().leader();
        boolean leaderStopped = state.peers().isOut(leader, now)
                && state.peers().of(leader, now).waitsWithGroup();
        if (config.readiness() == MusterConfig.Readiness.MEMBER
                || !(leaderStopped
                        || reached.stream().allMatch(each -> answersNoCalls(state.peers(), each.key(), now)))) {
            return null;
        }
        return new Reason(
                NodeCodes.NOT_READY,
                reached.stream()
                        .map(each -> "; " + MemberInfo.of(each).id() + " " + describe(state.peers(), each.key(), now))
                        .collect(Collectors.joining(
                                "", "no replica serves this group", ". The status of a member says why")));
    }

    private static boolean answersNoCalls(PeerStandings peers, long key, long now) {
        return peers.isOut(key, now)
                || peers.isBehind(key, now)
                || peers.of(key, now).kind() == ReplicaStanding.Kind.DEFERRING;
    }

    private static String describe(PeerStandings peers, long key, long now) {
        ReplicaStanding standing = peers.of(key, now);
        return standing.serves() && peers.isBehind(key, now)
                ? "cannot catch up"
                : standing.kind().text();
    }

    private @Nullable Reason ofNode() {
        String failure = health.failure();
        if (failure != null) {
            return Reason.of(failure);
        }
        if (health.phase() == Phase.STARTING) {
            return new Reason(NodeCodes.NOT_READY, "this node is starting");
        }
        if (health.isStopping()) {
            return new Reason(NodeCodes.NOT_READY, "this node is stopping");
        }
        String noSegment = health.noSegment();
        if (noSegment != null) {
            return Reason.of(noSegment);
        }
        return health.logSpace() == LogSpace.NONE
                ? new Reason(NodeCodes.DISK_FULL, "log writes have not resumed since the disk filled up")
                : null;
    }

    private @Nullable Reason ofMembership(Membership group, boolean quorum) {
        PeerAdmission admission = context.peerAdmission();
        String rejection = admission.identity().rejectionReason();
        if (rejection != null && (admission.identity().isQuarantined() || !quorum)) {
            return Reason.of(rejection);
        }
        if (group.member(context.self()) != null) {
            String witness = quorum ? null : admission.removalReportedBy();
            return witness == null ? null : removed("node " + witness + " does not list it");
        }
        return group.members().isEmpty()
                ? new Reason(
                        NodeCodes.NOT_A_MEMBER,
                        "this node has not been admitted yet, which needs a quorum of members that list their peers"
                                + admission.rejections())
                : removed("the members are " + MemberInfo.names(group));
    }

    private Reason removed(String evidence) {
        MusterConfig.Node node = context.config().node();
        String add = "run: muster members add " + node.id() + " " + node.advertise();
        String remedy = !context.peerAdmission().returnsByItself()
                ? "To add it again, " + add
                : "It asks to join again, which needs a quorum of the members"
                        + (PermanentMembers.isTemporary(context.config())
                                ? ""
                                : ". If an operator has removed it, " + add);
        return new Reason(
                NodeCodes.NOT_A_MEMBER, "this node was removed and is no longer a member; " + evidence + ". " + remedy);
    }

    /** Returns whether a committed configuration has yet to give a node its place, or its vote. */
    public static boolean awaitsVote(Membership committed, long key) {
        Membership.Member own = committed.member(key);
        return own == null
                || MemberInfo.of(own).awaitsPromotion()
                || (own.standing() == Membership.Standing.VOTER
                        && committed.electorate().joint()
                        && !own.outgoing());
    }

    private Reason noQuorum(Electorate electorate) {
        VoterSet voters = electorate.voters();
        if (voters.size() > 0
                && voters.keys().stream().noneMatch(context.peerAdmission().peerRegistry()::mayLead)) {
            return new Reason(
                    NO_ELIGIBLE_LEADER,
                    "no node may lead: all known voters have muster.leadership.preference=observer");
        }
        String outgoing = electorate.joint()
                ? "; a membership change is under way, and of the previous voters with "
                        + contact(electorate.outgoing())
                : "";
        return new Reason(
                NodeCodes.NO_QUORUM,
                "no leader with a quorum: this node is in contact with " + contact(voters) + outgoing
                        + context.peerAdmission().rejections());
    }

    private String contact(VoterSet voters) {
        return context.failureDetector().reached(voters.keys()) + " of " + voters.size() + " voters, "
                + voters.majority() + " are needed";
    }
}
