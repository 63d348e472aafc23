package io.muster.node.admin;

import io.muster.ClusterStatus;
import io.muster.Consistency;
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
import io.muster.node.loop.PublishedStatus;
import io.muster.node.membership.AdminRequest;
import io.muster.node.membership.MemberAlignment;
import io.muster.node.peer.MemberInfo;
import io.muster.node.telemetry.NodeLogger;
import io.muster.question.Asked;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.raft.Membership;
import io.muster.read.ReadOptions;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes temporary members and surplus voters when they stop or stay silent. Such a node joins again by itself.
 *
 * <p>A node cannot tell whether it will be started again, so it leaves at every orderly stop. It keeps running until
 * the removal is committed, because the old majority may need it. Another member carries out the removal, since a node
 * hears no more from a group that has removed it.
 */
public final class AutomaticRemoval {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /** Asks a member to remove the node with an id. The answer is empty, or the reason for a refusal. */
    private static final Question<String, String> LEAVE = new Question<>("muster.leave", Body.TEXT, Body.TEXT);

    /** Like {@link #LEAVE}, for a voter that may go only while the cluster has more voters than its size. */
    private static final Question<String, String> LEAVE_SURPLUS =
            new Question<>("muster.leave-surplus", Body.TEXT, Body.TEXT);

    private static final Question<Empty, Empty> PRESENT = new Question<>("muster.present", Body.EMPTY, Body.EMPTY);

    private static final Duration LEAVE_MAX = Duration.ofSeconds(30);
    private static final Duration ATTEMPT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(2);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** The number of election timeouts without a quorum after which a stopping member no longer tries to leave. */
    private static final int LEADERLESS_TIMEOUTS = 2;

    private final NodeComponents parts;
    private final Requests requests;
    private final Host host;
    private final MembershipRequests members;
    private final PermanentMembers permanent;
    private final Duration election;
    private final Map<String, Long> silentSince = new TreeMap<>();
    private final AtomicBoolean removing = new AtomicBoolean();
    private long quorumAt;
    private long checkedAt;

    public AutomaticRemoval(NodeComponents parts, Requests requests, Host host, MembershipRequests members) {
        this.parts = parts;
        this.requests = requests;
        this.host = host;
        this.quorumAt = host.nanoTime();
        this.members = members;
        this.checkedAt = quorumAt;
        this.permanent = PermanentMembers.of(parts.config());
        this.election = parts.config().timing().electionTimeout();
    }

    /** Refuses an operator's removal of a running temporary member, which would join again at once. */
    static void checkRemovable(NodeComponents parts, String id) {
        parts.requireMember();
        if (PermanentMembers.of(parts.config()).excludes(id)
                && parts.view().reached(parts.table().primary().driver().published(), NodeKey.of(id))) {
            throw new MembershipException(
                    MembershipException.Reason.IMPOSSIBLE,
                    NodeCodes.TEMPORARY_MEMBER_RUNS + " node '" + id
                            + "' is running and not in muster.members.permanent, so it would join"
                            + " again: stop it, and it leaves by itself");
        }
    }

    /** Begins to answer members that leave, and returns the task that watches for silent ones on each tick. */
    public LongConsumer start() {
        Executor executor = task -> host.system().execute("muster-leave", task);
        // Serve even if muster.members.permanent is not set here: a rolling restart sets it on one node at a time.
        LEAVE.serve(requests, executor, id -> remove(List.of(id), 0));
        LEAVE_SURPLUS.serve(requests, executor, this::removeSurplus);
        PRESENT.serve(requests, any -> any);
        return this::watch;
    }

    private String removeSurplus(String id) {
        if (parts.clusterSize() == 0) {
            return AdminRequest.NO_SURPLUS;
        }
        CompletableFuture<Boolean> connected = host.system()
                .withCallbacks(() -> parts.table()
                        .catalogGroup()
                        .handle()
                        .readAsync(ReadOptions.of(Consistency.LINEARIZABLE, election), () -> true));
        List<String> going = goingWith(id);
        if (going.size() > 1 && connected.state() != Future.State.SUCCESS) {
            return "node " + parts.config().node().id() + " may be cut off, and cannot tell which voters answer";
        }
        String refusal = remove(going, parts.clusterSize());
        return going.size() > 1 && refusal.contains(AdminRequest.NO_SURPLUS)
                ? "most of the other voters do not answer"
                : refusal;
    }

    /**
     * Returns a voter that stops, and as many silent ones as must go with it so that most of the rest answer. Its
     * removal could never complete otherwise. The failure detector does not suffice, because a platform may have killed
     * a machine a moment ago.
     */
    private List<String> goingWith(String leaving) {
        List<String> others = glance(parts.table().catalogGroup()).members().stream()
                .filter(Member::voter)
                // The longest silence comes first. A member that was never heard has -1.
                .sorted((one, other) -> Long.compareUnsigned(other.lastContactMillis(), one.lastContactMillis()))
                .map(Member::id)
                .filter(id -> !id.equals(leaving))
                .toList();
        Map<String, Asked<Empty>> asked =
                host.system().withCallbacks(() -> PRESENT.askAll(requests, others, Empty.VALUE, election));
        while (true) {
            boolean done = asked.values().stream().allMatch(Asked::isDone);
            List<String> silent = asked.entrySet().stream()
                    .filter(each -> !each.getValue().isDone()
                            || each.getValue().now().answer().isEmpty())
                    .map(Map.Entry::getKey)
                    .toList();
            int excess = 2 * silent.size() - others.size() + 1;
            if (excess <= 0 || done || Thread.currentThread().isInterrupted()) {
                return Stream.concat(Stream.of(leaving), silent.stream().limit(Math.max(0, excess)))
                        .toList();
            }
            parts.environment().park(this, POLL.toNanos());
        }
    }

    /** Returns an empty answer if the members were removed, and otherwise the reason. */
    private String remove(List<String> ids, int floor) {
        try {
            members.removeForNow(ids, floor, ATTEMPT);
            ids.forEach(id -> LOG.log(
                    Level.INFO,
                    () -> "the " + (floor == 0 ? "temporary" : "surplus") + " member " + id + " has left the cluster"));
            return "";
        } catch (MusterException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Followers time the silence too, so that a new leader does not restart the wait. */
    private void watch(long now) {
        long limit = parts.config().membership().autopilot().deadAfter().toNanos();
        if (limit == 0
                || now - checkedAt < parts.config().timing().heartbeatInterval().toNanos()) {
            return;
        }
        checkedAt = now;
        PublishedStatus primary = parts.table().primary().driver().published();
        quorumAt = parts.view().quorum(primary, now) ? now : quorumAt;
        // Without a catalog, an interrupted removal may have left the member in only some groups.
        List<LocalGroup> groups = parts.clusterSize() > 0
                ? List.of(parts.table().primary())
                : parts.table().commonGroups();
        List<String> silent = now - quorumAt > LEADERLESS_TIMEOUTS * election.toNanos()
                ? List.of()
                : groups.stream()
                        .flatMap(group -> group.status().membership().members().stream())
                        .filter(member -> !parts.context().alive(member.key()))
                        .map(member -> MemberInfo.of(member).id())
                        .distinct()
                        .toList();
        silentSince.keySet().retainAll(silent);
        parts.context()
                .peerAdmission()
                .catalog()
                .publishOverdue(silentSince.entrySet().stream()
                        .filter(each -> now - each.getValue() >= limit)
                        .map(each -> NodeKey.of(each.getKey()))
                        .collect(Collectors.toSet()));
        boolean leads =
                parts.view().leadingTerm(primary, now) > 0 && !parts.health().isStopping();
        for (String id : silent) {
            long since = silentSince.computeIfAbsent(id, _ -> now);
            if (leads
                    && now - since >= limit
                    && parts.mayLeave(id)
                    && !awaitsPlacement(id)
                    && removing.compareAndSet(false, true)) {
                // A refused removal is repeated later, and the other silent members go first.
                silentSince.put(id, now - limit + Math.min(limit, ATTEMPT.toNanos()));
                host.system().execute("muster-leave", () -> removeSilent(id));
            }
        }
    }

    /** A member without a vote costs no quorum, so it may keep its shards for the grace period of the placement. */
    private boolean awaitsPlacement(String id) {
        long key = NodeKey.of(id);
        Membership.Member member = parts.table().primary().status().membership().member(key);
        return !permanent.excludes(id)
                && (member == null || !MemberAlignment.votes(member))
                && parts.table().staticGroups().values().stream()
                        .map(group -> group.driver().placement())
                        .anyMatch(shard ->
                                shard.placed() && shard.report().members().member(key) != null);
    }

    private void removeSilent(String id) {
        try {
            String refusal = remove(List.of(id), permanent.excludes(id) ? 0 : parts.clusterSize());
            if (!refusal.isEmpty() && !refusal.contains(AdminRequest.NO_SURPLUS)) {
                LOG.log(
                        Level.WARNING,
                        () -> NodeCodes.TEMPORARY_MEMBER_STAYS + " the silent member " + id + " is not removed yet: "
                                + refusal);
            }
        } finally {
            removing.set(false);
        }
    }

    private ClusterStatus glance(LocalGroup group) {
        return parts.view().glance(group.handle().name(), group.driver().published(), group.state(), host.nanoTime());
    }

    /** Asks another member to remove this stopping node, if it may leave. Returns whether it has left. */
    public boolean leave() {
        if (!parts.leavesAtStop()) {
            return false;
        }
        String self = parts.config().node().id();
        LocalGroup first = parts.table().primary();
        long deadline = host.nanoTime() + LEAVE_MAX.toNanos();
        long reachedAt = host.nanoTime();
        String problem = "it reaches no other member with a quorum";
        boolean interrupted = Thread.interrupted();
        for (int attempt = 0; isListed(self); attempt++) {
            long now = host.nanoTime();
            boolean quorum = parts.table().commonGroups().stream()
                    .anyMatch(group -> parts.view().quorum(group.driver().published(), now));
            boolean mayElect = !first.status()
                    .membership()
                    .electorate()
                    .blockedBy(key -> !parts.context().alive(key));
            reachedAt = quorum || mayElect ? now : reachedAt;
            if (deadline - now <= 0 || now - reachedAt > LEADERLESS_TIMEOUTS * election.toNanos()) {
                LOG.log(
                        Level.WARNING,
                        NodeCodes.TEMPORARY_MEMBER_STAYS + " node " + self + " stops without leaving the cluster: "
                                + problem);
                break;
            }
            List<String> helpers = glance(first).members().stream()
                    .filter(member -> member.state() != Member.State.UNREACHABLE
                            && !member.id().equals(self)
                            && !permanent.excludes(member.id()))
                    .map(Member::id)
                    .toList();
            try {
                if (quorum && !helpers.isEmpty()) {
                    problem = ask(
                            helpers.get(attempt % helpers.size()),
                            self,
                            Duration.ofNanos(Math.min(
                                    deadline - now, ATTEMPT.plus(election).toNanos())));
                }
                if (problem.isEmpty() || problem.contains(AdminRequest.NO_SURPLUS)) {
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
        Question<String, String> question = permanent.excludes(self) ? LEAVE : LEAVE_SURPLUS;
        Asked<String> asked = host.system().withCallbacks(() -> question.ask(requests, other, self, limit));
        try {
            return asked.await(host, limit).orThrow();
        } catch (RequestException e) {
            return "node " + other + " did not answer: " + e;
        }
    }
}
