package io.muster.node.admin;

import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.Member;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.RequestException;
import io.muster.Requests;
import io.muster.codes.NodeCodes;
import io.muster.config.PermanentMembers;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.telemetry.NodeLogger;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Question;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Removes the members that {@code muster.members.permanent} does not list, when they stop or stay silent.
 *
 * <p>A node cannot tell whether it will be started again, so a temporary member leaves at every orderly stop. It keeps
 * running until the removal is committed, because the old majority may need it. A permanent member carries out the
 * removal, since a node hears no more from a group that has removed it.
 */
public final class TemporaryMembers {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /** Asks a member to remove the node with an id. The answer is empty, or the reason for a refusal. */
    private static final Question<String, String> LEAVE = new Question<>("muster.leave", Body.TEXT, Body.TEXT);

    private static final Duration LEAVE_MAX = Duration.ofSeconds(30);
    private static final Duration ATTEMPT = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** The number of election timeouts after which the leader removes an unreachable temporary member. */
    private static final int SILENT_TIMEOUTS = 20;

    /** The number of election timeouts without a quorum after which a stopping member no longer tries to leave. */
    private static final int LEADERLESS_TIMEOUTS = 2;

    private final NodeComponents parts;
    private final Requests requests;
    private final Host host;
    private final BiConsumer<String, Duration> removal;
    private final PermanentMembers permanent;
    private final Duration election;
    private final Map<String, Long> silentSince = new TreeMap<>();
    private long quorumAt;

    /** @param removal removes a member from all groups within the given time, or throws */
    public TemporaryMembers(NodeComponents parts, Requests requests, Host host, BiConsumer<String, Duration> removal) {
        this.parts = parts;
        this.requests = requests;
        this.host = host;
        this.quorumAt = host.nanoTime();
        this.removal = removal;
        this.permanent = PermanentMembers.of(parts.config());
        this.election = parts.config().timing().electionTimeout();
    }

    /** Refuses an operator's removal of a running temporary member, which would join again at once. */
    static void checkRemovable(NodeComponents parts, String id) {
        if (PermanentMembers.of(parts.config()).excludes(id)
                && parts.view()
                        .reached(
                                parts.table().commonGroups().getFirst().driver().published(), NodeKey.of(id))) {
            throw new MembershipException(
                    MembershipException.Reason.IMPOSSIBLE,
                    NodeCodes.TEMPORARY_MEMBER_RUNS + " node '" + id
                            + "' is running and not in muster.members.permanent, so it would join"
                            + " again: stop it, and it leaves by itself");
        }
    }

    /** Begins to answer members that leave, and to watch for silent ones. */
    public void start() {
        if (parts.config().client()) {
            return;
        }
        // Serve even if muster.members.permanent is not set here: a rolling restart sets it on one node at a time.
        LEAVE.serve(requests, task -> host.system().execute("muster-leave", task), this::remove);
        if (!permanent.ids().isEmpty()) {
            host.system().repeater("muster-members").start(this::removeSilent);
        }
    }

    /** Returns an empty answer if the member was removed, and otherwise the reason. */
    private String remove(String id) {
        try {
            removal.accept(id, ATTEMPT);
            LOG.log(Level.INFO, () -> "the temporary member " + id + " has left the cluster");
            return "";
        } catch (MusterException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private Optional<Duration> removeSilent() {
        if (parts.health().isStopping() || parts.health().failure() != null) {
            return Optional.empty();
        }
        List<LocalGroup> groups = parts.table().commonGroups();
        boolean leads = parts.view().leadingTerm(groups.getFirst().driver().published(), host.nanoTime()) > 0;
        // Search all groups, because an interrupted removal may have left the member in only some. Followers time the
        // silence too, so that a new leader does not restart the wait.
        long now = host.nanoTime();
        quorumAt = parts.view().quorum(groups.getFirst().driver().published(), now) ? now : quorumAt;
        List<String> silent = now - quorumAt > LEADERLESS_TIMEOUTS * election.toNanos()
                ? List.of()
                : groups.stream()
                        .flatMap(group -> glance(group).members().stream())
                        .filter(member -> member.state() == Member.State.UNREACHABLE)
                        .map(Member::id)
                        .filter(permanent::excludes)
                        .distinct()
                        .toList();
        silentSince.keySet().retainAll(silent);
        for (String id : silent) {
            long since = silentSince.computeIfAbsent(id, _ -> host.nanoTime());
            if (leads && now - since >= SILENT_TIMEOUTS * election.toNanos()) {
                silentSince.remove(id);
                String refusal = remove(id);
                if (!refusal.isEmpty()) {
                    LOG.log(
                            Level.WARNING,
                            () -> NodeCodes.TEMPORARY_MEMBER_STAYS + " the silent temporary member " + id
                                    + " is not removed yet: " + refusal);
                }
            }
        }
        return Optional.of(election);
    }

    private ClusterStatus glance(LocalGroup group) {
        return parts.view().glance(group.handle().name(), group.driver().published(), group.state(), host.nanoTime());
    }

    /** Asks a permanent member to remove this stopping node, if it is temporary. Returns whether it has left. */
    public boolean leave() {
        if (!PermanentMembers.isTemporary(parts.config())) {
            return false;
        }
        String self = parts.config().node().id();
        LocalGroup first = parts.table().commonGroups().getFirst();
        long deadline = host.nanoTime() + LEAVE_MAX.toNanos();
        long reachedAt = host.nanoTime();
        String problem = "it reaches no permanent member with a quorum";
        boolean interrupted = Thread.interrupted();
        for (int attempt = 0; isListed(self); attempt++) {
            long now = host.nanoTime();
            boolean quorum = parts.view().quorum(first.driver().published(), now);
            reachedAt = quorum ? now : reachedAt;
            if (deadline - now <= 0 || now - reachedAt > LEADERLESS_TIMEOUTS * election.toNanos()) {
                LOG.log(
                        Level.WARNING,
                        NodeCodes.TEMPORARY_MEMBER_STAYS + " node " + self + " stops without leaving the cluster: "
                                + problem);
                break;
            }
            List<String> helpers = glance(first).members().stream()
                    .filter(member -> member.state() != Member.State.UNREACHABLE && !permanent.excludes(member.id()))
                    .map(Member::id)
                    .toList();
            try {
                if (quorum && !helpers.isEmpty()) {
                    problem = ask(helpers.get(attempt % helpers.size()), self, Duration.ofNanos(deadline - now));
                }
                if (problem.isEmpty()) {
                    break;
                }
                // Give up if the refusal is due to this node's shard replicas, because a stopping node moves no shards.
                deadline = problem.contains(NodeCodes.NODE_HOLDS_SHARDS) ? now : deadline;
                host.sleep(PAUSE);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return problem.isEmpty() || !isListed(self);
    }

    private boolean isListed(String self) {
        return parts.table().commonGroups().stream()
                .flatMap(group -> glance(group).members().stream())
                .anyMatch(member -> member.id().equals(self));
    }

    /** Returns an empty text if the other member has removed this node, and otherwise the reason. */
    private String ask(String other, String self, Duration limit) throws InterruptedException {
        Asked<String> asked = host.system().withCallbacks(() -> LEAVE.ask(requests, other, self, limit));
        try {
            return asked.await(host, limit).orThrow();
        } catch (RequestException e) {
            return "node " + other + " did not answer: " + e;
        }
    }
}
