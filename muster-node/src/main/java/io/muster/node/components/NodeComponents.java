package io.muster.node.components;

import io.muster.ClusterStatus;
import io.muster.MusterConfig;
import io.muster.ServiceException;
import io.muster.codes.NodeCodes;
import io.muster.config.PermanentMembers;
import io.muster.duty.Mailbox;
import io.muster.node.call.LoopRequest;
import io.muster.node.client.StatusView;
import io.muster.node.groups.GroupTable;
import io.muster.node.groups.LocalGroup;
import io.muster.node.membership.MemberAlignment;
import io.muster.node.peer.NodeContext;
import io.muster.node.release.Releases;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.Membership;
import io.muster.raft.Status;
import io.muster.raft.quorum.VoterSet;
import io.muster.snapshot.SnapshotStore;
import io.muster.wire.NodeKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The components of a running node that its administration, backups and shutdown share.
 *
 * @param loop the requests to the event loop
 */
public record NodeComponents(
        NodeContext context,
        GroupTable table,
        StatusView view,
        Mailbox<LoopRequest> loop,
        SnapshotStore snapshots,
        Releases releases,
        NodeEnvironment environment) {
    public MusterConfig config() {
        return context.config();
    }

    public NodeHealth health() {
        return context.health();
    }

    /** Returns all running groups by name. */
    public Map<String, LocalGroup> groups() {
        return table.all();
    }

    /** Throws if this node is a client, because only members perform administrative operations. */
    public void requireMember() {
        if (config().client()) {
            throw new ServiceException(
                    NodeCodes.ADMINISTRATION_ON_CLIENT,
                    ServiceException.Reason.MISUSE,
                    "node '" + config().node().id() + "' is a client, and administers nothing: call a member");
        }
    }

    public boolean isAbandoned(LocalGroup group) {
        return view.isAbandoned(group.driver().published());
    }

    /** Returns the number of voters that the cluster keeps, or 0 if its catalog has not adopted it. */
    public int clusterSize() {
        int configured = config().membership().autopilot().minVoters();
        return !context.peerAdmission().catalog().isAdopted()
                ? 0
                : configured > 0 ? configured : table.catalog().cluster().size();
    }

    /** Returns whether a member may be removed when it stops or is silent, because it is temporary or a surplus. */
    public boolean mayLeave(String id) {
        PermanentMembers permanent = PermanentMembers.of(config());
        if (!permanent.ids().isEmpty() || clusterSize() == 0) {
            return permanent.excludes(id);
        }
        VoterSet voters =
                table.catalogGroup().status().membership().electorate().voters();
        return !voters.contains(NodeKey.of(id)) || voters.size() > clusterSize();
    }

    /** Returns whether this node asks to be removed at an orderly stop. A mere learner is removed later. */
    public boolean leavesAtStop() {
        Membership.Member self = clusterSize() == 0
                ? null
                : table.catalogGroup().status().membership().member(context.self());
        return PermanentMembers.isTemporary(config())
                || (self != null
                        && MemberAlignment.votes(self)
                        && mayLeave(config().node().id()));
    }

    /** Returns the last published status of each group. */
    public List<Status> statuses() {
        return table.all().values().stream()
                .map(localGroup -> localGroup.driver().published().status())
                .toList();
    }

    /** Returns the statuses of the groups that are declared at startup and have a replica on every member. */
    public List<Status> staticGroups() {
        return table.commonGroups().stream()
                .map(localGroup -> localGroup.driver().published().status())
                .toList();
    }

    /**
     * Returns the statuses of the Raft groups that are replicated on every member. Shards that are assigned to selected
     * nodes are left out.
     */
    public List<Status> unplaced() {
        return table.all().values().stream()
                .filter(localGroup -> !localGroup.driver().placement().placed() && table.hasMembers(localGroup))
                .map(localGroup -> localGroup.driver().published().status())
                .toList();
    }

    /**
     * Returns the numeric identifiers of the nodes that are voters in at least one of the groups declared at startup.
     */
    public Set<Long> voters() {
        Set<Long> keys = new TreeSet<>();
        table.staticGroups().values().stream()
                .map(localGroup -> localGroup
                        .driver()
                        .published()
                        .status()
                        .membership()
                        .electorate()
                        .voters())
                .distinct()
                .forEach(voters -> keys.addAll(voters.keys()));
        return keys;
    }

    /** Returns the addresses of the members, leaders first. */
    public List<String> endpoints() {
        List<String> all = new ArrayList<>();
        Stream.concat(statuses().stream().map(Status::leader), context.knownMembers().members().keySet().stream())
                .map(context::addressOf)
                .filter(Objects::nonNull)
                .forEach(all::add);
        return all;
    }

    /** Returns the present status of a group, without the hash of its state. */
    public ClusterStatus glance(LocalGroup group) {
        return view().glance(
                        group.handle().name(),
                        group.driver().published(),
                        group.state(),
                        environment().nanoTime());
    }
}
