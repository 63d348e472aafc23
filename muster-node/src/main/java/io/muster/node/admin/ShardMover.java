package io.muster.node.admin;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MemberChange;
import io.muster.MembershipException;
import io.muster.MusterException;
import io.muster.codes.NodeCodes;
import io.muster.node.call.LockedSection;
import io.muster.node.call.LoopRequest;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.ShardDirectory;
import io.muster.node.loop.LeaderReport;
import io.muster.node.membership.AdminRequest;
import io.muster.node.peer.MemberInfo;
import io.muster.raft.Membership;
import io.muster.wire.NodeKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members and the leader of shards that are replicated on selected nodes only. Works from any node, on the
 * caller's thread.
 *
 * <p>It derives each request from the leader's newest report, so a call can be repeated after any failure.
 */
public final class ShardMover {
    private static final long POLL_NANOS = Duration.ofMillis(10).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    private final NodeComponents parts;
    private final @Nullable ShardDirectory directory;

    public ShardMover(NodeComponents parts, @Nullable ShardDirectory directory) {
        this.parts = parts;
        this.directory = directory;
    }

    private Membership cluster() {
        return parts.table().primary().status().membership();
    }

    private static MembershipException impossible(String code, String text) {
        return new MembershipException(MembershipException.Reason.IMPOSSIBLE, code + " " + text);
    }

    void place(String group, Set<String> nodes, Duration timeout) {
        LocalGroup shard = parts.table().require(group);
        if (directory == null || !shard.driver().placement().placed()) {
            throw impossible(
                    NodeCodes.NOT_PLACEABLE,
                    "group '" + group + "' cannot be placed: name a shard, and set muster.placement.enabled=true on"
                            + " all nodes");
        }
        Map<Long, String> wanted = new TreeMap<>();
        nodes.forEach(id -> wanted.put(NodeKey.of(id), id));
        check(directory, wanted, shard.driver().placement().report().members());
        until(shard, timeout, report -> isPlaced(report, wanted.keySet()), report -> step(report, wanted));
    }

    private void check(ShardDirectory known, Map<Long, String> wanted, Membership present) {
        if (wanted.isEmpty()) {
            throw impossible(NodeCodes.NOT_PLACEABLE, "a shard needs a replica: name at least one node");
        }
        Membership cluster = cluster();
        wanted.forEach((key, id) -> {
            Membership.Member member = cluster.member(key);
            if (member == null || (MemberInfo.of(member).witness() && present.member(key) == null)) {
                throw impossible(
                        NodeCodes.NOT_PLACEABLE,
                        "node '" + id + "' is a witness or no member: name some of " + MemberInfo.names(cluster));
            }
        });
        for (Membership.Member member : cluster.members()) {
            String id = MemberInfo.of(member).id();
            if (!known.isEnabledOn(id).orElse(true)) {
                throw new MembershipException(
                        MembershipException.Reason.PENDING,
                        NodeCodes.MEMBER_WITHOUT_PLACEMENT + " member '" + id
                                + "' runs without placement: upgrade it, set"
                                + " muster.placement.enabled=true there and restart it, or stop and remove it");
            }
        }
    }

    private static boolean isPlaced(LeaderReport report, Set<Long> wanted) {
        List<Membership.Member> members = report.members().members();
        return report.settled()
                && members.size() == wanted.size()
                && members.stream()
                        .allMatch(member ->
                                member.standing() == Membership.Standing.VOTER && wanted.contains(member.key()));
    }

    /**
     * Returns the next request that moves a shard to the wanted nodes: first add them as learners, then swap the voters
     * in one joint change. Returns null if the caller must wait.
     */
    private @Nullable AdminRequest step(LeaderReport report, Map<Long, String> wanted) {
        Membership members = report.members();
        List<MemberChange> learners = new ArrayList<>();
        List<MemberChange> changes = new ArrayList<>();
        boolean waits = !report.settled();
        for (Map.Entry<Long, String> node : wanted.entrySet()) {
            Membership.Member member = members.member(node.getKey());
            if (member == null) {
                String address = address(node.getValue());
                waits = true;
                if (!address.isEmpty()) {
                    learners.add(MemberChange.addLearner(node.getValue(), address));
                }
            } else if (member.standing() != Membership.Standing.VOTER) {
                // A new replica cannot vote until the configuration records its data directory id.
                waits |= MemberInfo.of(member).directoryId() == 0;
                changes.add(MemberChange.promote(node.getValue()));
            }
        }
        if (waits) {
            return learners.isEmpty() || !report.settled() ? null : AdminRequest.members(learners);
        }
        members.members().stream()
                .filter(member -> !wanted.containsKey(member.key()))
                .forEach(member ->
                        changes.add(MemberChange.remove(MemberInfo.of(member).id())));
        // No leadership transfer is needed: a removed leader hands over by itself once the change is committed.
        return changes.isEmpty() ? null : AdminRequest.members(changes);
    }

    /**
     * Returns the address of a member that can hold a shard replica. Returns an empty string if the member is out of
     * contact or has not set {@code muster.placement.enabled}.
     */
    private String address(String id) {
        if (directory == null || !directory.isEnabledOn(id).orElse(false)) {
            return "";
        }
        return members().stream()
                .filter(member -> member.id().equals(id))
                .map(Member::address)
                .findFirst()
                .orElse("");
    }

    private List<Member> members() {
        return parts.glance(parts.table().primary()).members();
    }

    /**
     * Transfers the leadership of a shard and blocks until the new leader is known. {@code key} is the numeric
     * identifier of the target node, or 0 for any other voter.
     */
    void transfer(LocalGroup shard, long key, Duration timeout) {
        long present = shard.driver().placement().report().leader();
        until(
                shard,
                timeout,
                report -> key == 0 ? present != 0 && report.leader() != present : report.leader() == key,
                _ -> AdminRequest.leader(key));
    }

    /**
     * Throws a {@link MembershipException} if removing the given node from the cluster would endanger a shard.
     *
     * <p>A running node that still holds shard replicas cannot be removed, because a shard could lose its quorum when
     * the node is stopped afterwards. A node that may hold a replica of a leaderless shard cannot be removed either.
     */
    void checkRemovable(String id) {
        long key = NodeKey.of(id);
        parts.table().staticGroups().forEach((name, group) -> {
            LeaderReport report = group.driver().placement().report();
            boolean mayHold = group.driver().placement().placed()
                    && parts.table().mayHaveBegun(group)
                    && (report.leader() == 0 || report.members().member(key) != null);
            // A removed node can rejoin only without its data, and the shard may be waiting for its replica.
            if (mayHold && lacksQuorum(group)) {
                throw impossible(
                        NodeCodes.SHARD_LOST_MAJORITY,
                        name + " has no leader with a majority and may need '" + id + "': start it with its data");
            }
        });
        long held = parts.table().staticGroups().values().stream()
                .map(group -> group.driver().placement())
                .filter(shard -> shard.placed() && shard.report().members().member(key) != null)
                .count();
        if (held > 0
                && members().stream()
                        .anyMatch(member -> member.id().equals(id) && member.state() != Member.State.UNREACHABLE)) {
            throw impossible(
                    NodeCodes.NODE_HOLDS_SHARDS,
                    "node '" + id + "' is running and holds " + held + " shards: drain it first (muster placement"
                            + " drain), and remove it when it holds none");
        }
    }

    /**
     * Returns whether a shard has no leader with a quorum. Its last report may still name a leader that has lost it.
     */
    private boolean lacksQuorum(LocalGroup shard) {
        ClusterStatus seen = parts.glance(shard);
        return seen.leaderId() == null || seen.inMinority();
    }

    private long now() {
        return parts.environment().nanoTime();
    }

    private void until(
            LocalGroup shard,
            Duration timeout,
            Predicate<LeaderReport> done,
            Function<LeaderReport, @Nullable AdminRequest> step) {
        LockedSection.forbid("an administration call");
        long deadline = now() + timeout.toNanos();
        long askAt = now();
        AtomicReference<@Nullable MusterException> refusal = new AtomicReference<>();
        while (!done.test(shard.driver().placement().report())) {
            LeaderReport report = shard.driver().placement().report();
            MusterException refused = refusal.get();
            if (refused instanceof MembershipException e && e.reason() == MembershipException.Reason.IMPOSSIBLE) {
                throw refused;
            }
            if (deadline - now() <= 0
                    || Thread.currentThread().isInterrupted()
                    || parts.health().isStopping()) {
                throw new MembershipException(
                        MembershipException.Reason.UNFINISHED,
                        "the change of " + shard.handle().name() + " has not completed; its members are "
                                + MemberInfo.names(report.members()) + "; repeat the call to complete it"
                                + (refused == null ? "" : ". The last answer was: " + refused.getMessage()));
            }
            AdminRequest request = askAt - now() <= 0 ? step.apply(report) : null;
            if (request != null) {
                askAt = now() + PAUSE_NANOS;
                parts.loop().offer(new LoopRequest.Run(() -> shard.driver().ask(request, refusal::set)));
            }
            parts.environment().park(this, POLL_NANOS);
        }
    }
}
