package io.muster.node.catalog;

import io.muster.duty.ConfinedTo;
import io.muster.node.client.Readiness;
import io.muster.node.components.NodeComponents;
import io.muster.node.groups.ClusterRecord;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.StaticGroup;
import io.muster.node.loop.LeaderReport;
import io.muster.node.peer.MemberInfo;
import io.muster.node.storage.GroupIds;
import io.muster.raft.Membership;
import io.muster.raft.quorum.VoterSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node that has joined from being ready for the first time until the next machine may go. A platform that
 * replaces machines sees nothing but readiness.
 *
 * <p>Later restarts are not held, because they would stay unready beside any dead voter.
 */
@ConfinedTo("loop")
final class RolloutHold {
    private static final int FAULT_TOLERANT_VOTERS = 3;

    /** The longest wait for a further replica of a placed shard, which may have few for a lasting reason. */
    private static final Duration REPLICA_WAIT = Duration.ofMinutes(5);

    private final NodeComponents parts;
    private final Set<Integer> known;
    private final int replicas;
    private final Map<String, Long> shortSince = new TreeMap<>();

    RolloutHold(NodeComponents parts) {
        this.parts = parts;
        this.known = Stream.concat(
                        parts.table().staticGroups().keySet().stream(), parts.config().storage().retired().stream())
                .map(GroupIds::idOf)
                .collect(Collectors.toSet());
        String configured = parts.config().beans().get("muster.placement.replicas");
        this.replicas = configured == null ? FAULT_TOLERANT_VOTERS : Integer.parseInt(configured);
    }

    /** Returns why the groups could not lose a machine, or null. */
    @Nullable
    String reason(long now) {
        for (LocalGroup group : parts.groups().values()) {
            String reason = !parts.table().hasMembers(group)
                    ? null
                    : group.driver().placement().placed() ? ofShard(group, now) : ofGroup(group);
            if (reason != null) {
                return (group.isCatalog()
                                ? "the cluster "
                                : "group '" + group.handle().name() + "' ")
                        + reason;
            }
        }
        return null;
    }

    /** Returns the advice for a group of the cluster that this build lacks, or null. */
    @Nullable
    String lackingGroup(ClusterRecord cluster) {
        for (StaticGroup group : cluster.groups().values()) {
            if (group.state() == StaticGroup.State.ACTIVE && !known.contains(group.id())) {
                String name = group.name().isEmpty() ? "number " + group.id() : "'" + group.name() + "'";
                return "this build lacks group " + name + ", whose data would leave with the old machines."
                        + " Restore its code, or list it in muster.groups.retired";
            }
        }
        return null;
    }

    private @Nullable String ofGroup(LocalGroup group) {
        Membership members = group.status().committed();
        String margin = ofVoters(members);
        return margin == null && Readiness.awaitsVote(members, parts.context().self())
                ? "has not given this node its vote yet"
                : margin;
    }

    private @Nullable String ofShard(LocalGroup shard, long now) {
        LeaderReport report = shard.driver().placement().report();
        if (report.leader() == 0) {
            return "has no leader that this node has heard from";
        }
        long holders = parts.table().primary().status().membership().members().stream()
                .filter(member -> !MemberInfo.of(member).witness())
                .count();
        // Placement removes a lost replica before it adds a new one.
        boolean refills = report.members().electorate().voters().size() < FAULT_TOLERANT_VOTERS
                && Math.min(replicas, holders) >= FAULT_TOLERANT_VOTERS
                && now - shortSince.computeIfAbsent(shard.handle().name(), _ -> now) < REPLICA_WAIT.toNanos();
        return refills ? "is waiting for a further replica" : ofVoters(report.members());
    }

    private @Nullable String ofVoters(Membership members) {
        if (members.electorate().joint()) {
            return "is changing its voters";
        }
        VoterSet voters = members.electorate().voters();
        List<String> silent = members.members().stream()
                .filter(member ->
                        voters.contains(member.key()) && !parts.context().alive(member.key()))
                .map(member -> MemberInfo.of(member).id())
                .sorted()
                .toList();
        return voters.size() < FAULT_TOLERANT_VOTERS || voters.size() - silent.size() > voters.majority()
                ? null
                : "cannot lose another voter, because this node does not reach " + silent
                        + ". Start or remove that voter if this lasts longer than muster.autopilot.dead-after";
    }
}
