package io.muster.service.internal.problems;

import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.GroupException;
import io.muster.Member;
import io.muster.MusterNode;
import io.muster.codes.NodeCodes;
import io.muster.status.ProbeRules;
import io.muster.status.Redaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the problems in the status of a node's groups. It takes no lock that a stuck group may hold. Thread-safe. */
final class NodeProblems {
    private static final Pattern BEFORE_CODE = Pattern.compile("[.;] (?=MUSTER-\\d{4} )");
    private static final Map<String, ProblemKind> KINDS = Map.ofEntries(
            Map.entry(NodeCodes.DIVERGED, ProblemKind.FORK),
            Map.entry(NodeCodes.REPLAYED_BY_CHANGED_CODE, ProblemKind.FORK),
            Map.entry(NodeCodes.TRIAL_FAILED, ProblemKind.SWITCH_WAITING),
            Map.entry(NodeCodes.SWITCH_WAITS, ProblemKind.SWITCH_WAITING),
            Map.entry(NodeCodes.COPY_PAUSED, ProblemKind.WORK_PAUSED),
            Map.entry(NodeCodes.LASTING_STANDBY, ProblemKind.LASTING_STANDBY),
            Map.entry(NodeCodes.DISK_NEARLY_FULL, ProblemKind.BUDGET_FILLING),
            Map.entry(NodeCodes.OVERLOADED, ProblemKind.OVERLOAD),
            Map.entry(NodeCodes.SNAPSHOTS_FAIL, ProblemKind.SNAPSHOT_FAILING),
            Map.entry(NodeCodes.CREDENTIALS_NOT_RELOADED, ProblemKind.CREDENTIALS_EXPIRING),
            Map.entry(NodeCodes.CERTIFICATE_EXPIRES, ProblemKind.CREDENTIALS_EXPIRING),
            Map.entry(NodeCodes.FILE_NOT_RELOADED, ProblemKind.CREDENTIALS_EXPIRING),
            Map.entry(NodeCodes.TICKET_NOT_VALID, ProblemKind.CREDENTIALS_EXPIRING));

    private final MusterNode node;
    private final Supplier<Optional<String>> unready;
    private final Map<String, String> failedSnapshots = new ConcurrentHashMap<>();

    NodeProblems(MusterNode node, Supplier<Optional<String>> unready) {
        this.node = node;
        this.unready = unready;
    }

    void hear(ClusterEvent event) {
        if (event instanceof ClusterEvent.SnapshotFailed failed) {
            failedSnapshots.put(failed.group(), failed.reason());
        } else if (event instanceof ClusterEvent.SnapshotTaken
                || event instanceof ClusterEvent.SnapshotReceived
                || event instanceof ClusterEvent.GroupDeleted) {
            failedSnapshots.remove(event.group());
        }
    }

    List<ClusterStatus> groups() {
        return groups(node);
    }

    static List<ClusterStatus> groups(MusterNode node) {
        List<ClusterStatus> groups = new ArrayList<>();
        for (String name : node.groups()) {
            try {
                groups.add(node.glance(name));
            } catch (IllegalArgumentException | GroupException e) {
                // The group was deleted meanwhile.
            }
        }
        return groups;
    }

    /**
     * Returns the other members by id. Shards without a local replica are skipped, because their members may be
     * outdated.
     */
    static SortedMap<String, Member> peers(List<ClusterStatus> groups) {
        SortedMap<String, Member> peers = new TreeMap<>();
        for (ClusterStatus group : groups) {
            group.members().stream()
                    .filter(member ->
                            !group.role().equals("REMOTE") && !member.id().equals(group.nodeId()))
                    .forEach(member ->
                            peers.merge(member.id(), member, (known, other) -> isAbsent(known) ? other : known));
        }
        return peers;
    }

    static boolean isAbsent(Member member) {
        return member.state() == Member.State.UNREACHABLE;
    }

    /** Returns a problem for each member that this node cannot reach, and one if it reaches no majority of a group. */
    List<Problem> ofCluster(List<ClusterStatus> groups) {
        List<Problem> found = new ArrayList<>();
        groups.stream()
                .filter(group -> !group.role().equals("REMOTE") && group.inMinority())
                .findFirst()
                .ifPresent(group -> found.add(ProblemKind.NO_QUORUM.onNode(
                        node.id(), "", "it reaches no majority of the voters of group " + group.group())));
        peers(groups).values().stream()
                .filter(NodeProblems::isAbsent)
                .forEach(member -> found.add(ProblemKind.NODE_ABSENT.onNode(
                        member.id(),
                        "",
                        node.id() + " does not reach it"
                                + (member.address().isEmpty() ? "" : " at " + member.address()))));
        return found;
    }

    /** Returns the problems of this node itself. */
    List<Problem> own(List<ClusterStatus> groups) {
        List<Problem> found = new ArrayList<>(of(groups));
        groups.stream()
                .filter(group -> group.failure() == null)
                .flatMap(group -> Stream.ofNullable(ProbeRules.stuckThread(group, node.config())))
                .findFirst()
                .ifPresent(reason -> found.add(ProblemKind.NODE_UNREADY.onNode(node.id(), "", reason)));
        unready.get()
                .ifPresent(reason ->
                        found.add(ProblemKind.NODE_UNREADY.onNode(node.id(), "", Redaction.withoutValues(reason))));
        // Adds the failed snapshots known from events. A status reports them only if the group's replicas are compared.
        failedSnapshots.forEach((group, reason) -> {
            if (found.stream()
                    .noneMatch(known -> known.is(ProblemKind.SNAPSHOT_FAILING)
                            && known.subject().equals(group))) {
                found.add(ProblemKind.SNAPSHOT_FAILING.onNode(node.id(), group, reason));
            }
        });
        return found;
    }

    /** Returns the problems in the group statuses of one node, which need not be this node. */
    static List<Problem> of(List<ClusterStatus> groups) {
        List<Problem> found = new ArrayList<>();
        for (ClusterStatus group : groups) {
            String reason = group.failure() != null ? group.failure() : group.reason();
            if (reason != null) {
                found.add(
                        ProblemKind.NODE_UNREADY.onNode(group.nodeId(), "", reason + " (group " + group.group() + ")"));
            }
            for (String message : group.warning() == null ? new String[0] : BEFORE_CODE.split(group.warning(), -1)) {
                ProblemKind kind = KINDS.getOrDefault(message.split(" ", 2)[0], ProblemKind.NODE_WARNING);
                // Only these kinds name the group. The others concern the node, and every group's status repeats them.
                boolean ofGroup = kind == ProblemKind.FORK
                        || kind == ProblemKind.SWITCH_WAITING
                        || kind == ProblemKind.LASTING_STANDBY
                        || kind == ProblemKind.OVERLOAD
                        || kind == ProblemKind.SNAPSHOT_FAILING;
                found.add(kind.onNode(group.nodeId(), ofGroup ? group.group() : "", message));
            }
        }
        return found;
    }
}
