package io.muster.node.catalog;

import io.muster.Requests;
import io.muster.codes.NodeCodes;
import io.muster.config.PermanentMembers;
import io.muster.duty.ConfinedTo;
import io.muster.node.client.Readiness;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.ClusterRecord;
import io.muster.node.groups.GenerationChanges;
import io.muster.node.groups.GroupReconciler;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.StaticGroup;
import io.muster.node.loop.PublishedStatus;
import io.muster.node.peer.CatalogView;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.peer.PeerRegistry;
import io.muster.node.state.Capture;
import io.muster.node.storage.Generation;
import io.muster.node.storage.GroupIds;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Input;
import io.muster.raft.Role;
import io.muster.raft.Status;
import io.muster.raft.quorum.VoterSet;
import io.muster.wire.FormatNumber;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Does a member's work for the catalog on each tick, and publishes the {@link CatalogView}. */
@ConfinedTo("loop")
public final class CatalogAgent {
    /** The election timeouts with a quorum after which an absent or older member is said to keep a group waiting. */
    private static final int PATIENCE_TIMEOUTS = 2;

    private static final String READING = "this node is reading the catalog of groups";

    private final NodeComponents parts;
    private final LocalGroup catalog;
    private final CatalogView view;
    private final GenerationChanges generations;
    private final GroupReconciler created;
    private final UnusedGroups unused;
    private final StaticGroups groups;
    private final MemberSurvey survey;
    private final CatalogBirth birth;
    private final CatalogLeader leader;
    private final MemberFollower follower;
    private final RolloutHold hold;
    private final CatalogRead confirmation;
    private final boolean hasPermanentMembers;
    private boolean confirmed;
    private boolean mayElect;
    private boolean hasBeenReady;

    /** The snapshot that has the adoption, or null while none is begun. */
    private @Nullable CompletableFuture<?> saving;

    /** Whether the members have told this joining node that the cluster has no catalog. */
    private boolean noneExists;

    private long followedVersion = -1;
    private long ledTerm;
    private long withoutQuorumAt;

    /**
     * Creates the agent, before the node's threads start.
     *
     * @param names the names of stored groups that the build lacks, by id, as far as they are recorded
     */
    public CatalogAgent(
            NodeComponents parts,
            Requests requests,
            GenerationChanges generations,
            GroupReconciler created,
            UnusedGroups unused,
            Map<Integer, String> names) {
        this.parts = parts;
        this.catalog = parts.table().catalogGroup();
        this.view = parts.context().peerAdmission().catalog();
        this.generations = generations;
        this.created = created;
        this.unused = unused;
        this.groups = new StaticGroups(parts, generations);
        this.survey = new MemberSurvey(parts, requests, unused);
        this.birth = new CatalogBirth(parts, generations);
        this.leader = new CatalogLeader(parts, names);
        this.follower = new MemberFollower(parts);
        this.hold = new RolloutHold(parts);
        this.confirmation = new CatalogRead(parts);
        this.hasPermanentMembers = !PermanentMembers.of(parts.config()).ids().isEmpty();
        this.withoutQuorumAt = parts.environment().nanoTime();
        this.mayElect = !Generation.isEstablished(catalog.status().last());
        parts.table().catalog().begin(catalog.state()::members);
        view.readRemovals(
                () -> parts.table().catalog().cluster().removed(),
                () -> parts.table().catalog().cluster().learners());
        view.publishStage(!mayElect, false, mayElect);
        if (parts.table().catalog().cluster().isAdoptedIn(catalog.status().term())) {
            saving = CompletableFuture.completedFuture(true);
        }
        publish(null, withoutQuorumAt);
    }

    /** Called on every tick. */
    public void tick(long now) {
        // Reads the flag first, so that it covers the state.
        boolean replayed = catalog.driver().published().recovered();
        confirmed = confirmed || (catalog.status().last() > 0 && confirmation.poll());
        long version = parts.table().catalog().version();
        ClusterRecord cluster = parts.table().catalog().cluster();
        boolean established = Generation.isEstablished(catalog.status().last());
        boolean adopted = cluster.isAdoptedIn(catalog.status().term());
        // Two nodes that have missed a retirement could otherwise revive the group.
        mayElect |= confirmed || (replayed && !adopted);
        view.publishStage(established, adopted, mayElect);
        followedVersion = generations.tick(now) ? -1 : followedVersion;
        if (!established) {
            birth.follow(now);
        }
        if (adopted && saving == null) {
            saving = save();
        }
        if (confirmed) {
            created.tick(now);
            follower.tick(adopted, now);
        }
        if (confirmed && adopted && version != followedVersion) {
            groups.follow(cluster, now);
            followedVersion = unused.follow(cluster) ? version : -1;
        }
        hastenElections();
        survey(established, adopted, now);
        // With permanent members, a learner is promoted once it has caught up.
        view.publishVotes(
                adopted && !hasPermanentMembers
                        ? new CatalogView.Votes(
                                catalog.status().committed().electorate().voters(), leader.candidates(survey.reports()))
                        : null);
        publish(confirmed && adopted ? cluster : null, now);
    }

    /**
     * Takes a snapshot of the catalog. The stored commit index lags, so after a crash the node might not know that the
     * catalog decides. It would then vote without asking it, and not ask to join again after a removal.
     */
    private CompletableFuture<?> save() {
        PeerAdmission admission = parts.context().peerAdmission();
        if (!admission.hasJustFounded() && !admission.isJoining()) {
            System.getLogger(NodeLogger.NAME)
                    .log(System.Logger.Level.INFO, "the catalog now decides the members and groups of this cluster");
        }
        Capture capture = new Capture();
        capture.at(Capture.CURRENT);
        catalog.driver().capture(capture);
        return capture.stored().whenComplete((_, _) -> capture.release());
    }

    /** Repeats the campaigns that have failed because the other voters had not confirmed the catalog. */
    private void hastenElections() {
        Status seen = catalog.status();
        if (seen.leader() != 0 && seen.term() != ledTerm) {
            ledTerm = seen.term();
            parts.table().staticGroups().values().stream()
                    .filter(group -> group.status().role() == Role.CANDIDATE)
                    .forEach(group -> group.driver().onPeerChange(new Input.PeerReachable(seen.leader())));
        }
    }

    private void survey(boolean established, boolean adopted, long now) {
        boolean decides = leader.mayDecide();
        boolean needed = adopted
                ? groups.awaitsBegin()
                        || (decides && (leader.hasSurplus() || leader.hasWaitingLearner()))
                        || ((decides || !hasBeenReady) && retiring().findAny().isPresent())
                : (decides || (!established && birth.mayPropose())) && awaitedMember() == null;
        boolean joins =
                parts.context().peerAdmission().isJoining() && catalog.status().last() == 0;
        if (!(needed || joins) || parts.health().isStopping()) {
            survey.reset();
            return;
        }
        Map<Long, MemberInfo> members = members();
        if (!survey.poll(members, now)) {
            return;
        }
        Map<Long, MemberReport> reports = survey.reports();
        noneExists = joins && lacksCatalog(members.keySet(), reports);
        boolean unanimous = reports.keySet().equals(members.keySet())
                && reports.values().stream().allMatch(MemberReport::settled);
        if (decides && (adopted || unanimous)) {
            leader.beginRound();
            if (adopted) {
                leader.decide(reports);
            } else {
                leader.adopt(reports);
            }
        } else if (!established && unanimous) {
            birth.propose(reports);
        }
    }

    /** Returns whether no reached member has a catalog. One of the previous release does not report. */
    private boolean lacksCatalog(Set<Long> members, Map<Long, MemberReport> reports) {
        PeerRegistry peers = parts.context().peerAdmission().peerRegistry();
        return !members.isEmpty()
                && members.stream().filter(parts.context()::alive).allMatch(key -> {
                    MemberReport report = reports.get(key);
                    return report == null
                            ? key != parts.context().self() && peers.format(key) < FormatNumber.CURRENT
                            : report.stored().stream()
                                    .noneMatch(group ->
                                            group.id() == GroupIds.CATALOG && group.stage() == StoredGroup.Stage.LED);
                });
    }

    /** Returns the members of the cluster. Before the adoption, any group that has had a leader may list more. */
    private Map<Long, MemberInfo> members() {
        Map<Long, MemberInfo> members = new TreeMap<>();
        for (LocalGroup group :
                view.isAdopted() ? List.of(catalog) : parts.table().commonGroups()) {
            if (Generation.isEstablished(group.status().last())) {
                group.status()
                        .membership()
                        .members()
                        .forEach(member -> members.put(member.key(), MemberInfo.of(member)));
            }
        }
        return members;
    }

    /** Returns the id of a member that is absent or runs the previous release, or null. */
    private @Nullable String awaitedMember() {
        PeerRegistry peers = parts.context().peerAdmission().peerRegistry();
        return members().entrySet().stream()
                .filter(member -> member.getKey() != parts.context().self())
                .filter(member ->
                        !parts.context().alive(member.getKey()) || peers.format(member.getKey()) < FormatNumber.CURRENT)
                .map(member -> member.getValue().id())
                .findFirst()
                .orElse(null);
    }

    /** Returns the id of a member for which a change of a group waits, or null if it is only a matter of time. */
    private @Nullable String obstacle(Predicate<MemberReport> agrees, long now) {
        if (!view.isAdopted()) {
            long patience = PATIENCE_TIMEOUTS
                    * parts.config().timing().electionTimeout().toNanos();
            return now - withoutQuorumAt > patience ? awaitedMember() : null;
        }
        VoterSet voters = catalog.status().membership().electorate().voters();
        return survey.reports().entrySet().stream()
                .filter(each -> voters.contains(each.getKey()) && !agrees.test(each.getValue()))
                .map(each -> parts.context().nameOf(each.getKey()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Returns the groups that this node lists as retired, and that the catalog or this node still has. */
    private Stream<String> retiring() {
        Map<Integer, StaticGroup> listed = parts.table().catalog().cluster().groups();
        return parts.config().storage().retired().stream().filter(name -> {
            StaticGroup group = listed.get(GroupIds.idOf(name));
            return group == null
                    ? !view.isAdopted() && unused.hasData(GroupIds.idOf(name))
                    : group.exists() || unused.hasData(group.id());
        });
    }

    private void publish(@Nullable ClusterRecord cluster, long now) {
        LocalGroup primary = parts.table().primary();
        PublishedStatus seen = primary.driver().published();
        withoutQuorumAt = parts.view().quorum(seen, now) ? withoutQuorumAt : now;
        if (groups.hasPending()) {
            Readiness.Reason unready = parts.view().ofReplica(seen, primary.state(), now);
            view.publishCluster(new CatalogView.Cluster(seen.members(), unready == null ? null : unready.toString()));
            groups.publish(cluster, id -> obstacle(report -> report.groups().contains(id), now), now);
        }
        PeerAdmission admission = parts.context().peerAdmission();
        boolean first = admission.isJoining() || !hasBeenReady;
        String lacking = admission.isJoining() && cluster != null ? hold.lackingGroup(cluster) : null;
        String reason = lacking == null && first ? holdReason(now) : lacking;
        if (reason == null && view.isAdopted()) {
            reason = missingVote();
        }
        view.publishHold(
                reason == null ? null : new CatalogView.Hold(NodeCodes.ROLLOUT_HELD + " " + reason, lacking != null));
        if (first && reason == null && isReady(now)) {
            hasBeenReady = true;
            admission.onReady();
        }
    }

    /** The catalog may have removed a node while it was down, and admits it again as a learner. */
    private @Nullable String missingVote() {
        if (!confirmed || saving == null || !saving.isDone()) {
            // The members that serve while their cluster gets its catalog would otherwise all be unready at once.
            return hasBeenReady ? null : READING;
        }
        return Readiness.awaitsVote(
                        catalog.status().committed(), parts.context().self())
                ? "the cluster has not given this node its vote yet"
                : null;
    }

    private @Nullable String holdReason(long now) {
        // A deployment that has become ready on all nodes has thus retired its groups.
        String retired = hasBeenReady
                ? null
                : retiring()
                        .filter(name -> obstacle(report -> report.retired().contains(GroupIds.idOf(name)), now) == null)
                        .findFirst()
                        .orElse(null);
        view.publishRetiring(retired != null);
        if (retired != null) {
            return "group '" + retired + "' is about to be retired";
        }
        PeerAdmission admission = parts.context().peerAdmission();
        if (!admission.isJoining()) {
            // The adoption needs all members, so none may go before it.
            boolean adopting = admission.hasJustFounded()
                    && catalog.status().last() > 0
                    && !view.isAdopted()
                    && awaitedMember() == null;
            return adopting ? READING : null;
        }
        boolean current = catalog.status().last() == 0 ? noneExists : confirmed && created.isComplete();
        return current ? hold.reason(now) : READING;
    }

    private boolean isReady(long now) {
        return parts.groups().values().stream()
                .allMatch(group -> group.isCatalog()
                        || parts.view().readiness(group.driver().published(), group.state(), now) == null);
    }
}
