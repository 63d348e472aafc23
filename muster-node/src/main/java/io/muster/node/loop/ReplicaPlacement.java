package io.muster.node.loop;

import io.muster.GroupException;
import io.muster.MusterConfig;
import io.muster.duty.ConfinedTo;
import io.muster.node.membership.MembershipCoordinator;
import io.muster.node.peer.MemberInfo;
import io.muster.node.state.ReadAccess;
import io.muster.node.storage.GroupIds;
import io.muster.node.write.WriteRouter;
import io.muster.raft.Effect;
import io.muster.raft.EntryId;
import io.muster.raft.Membership;
import io.muster.raft.Replica;
import io.muster.raft.Role;
import io.muster.raft.Status;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node serves a group from its own replica, and otherwise which node its calls go to.
 *
 * <p>Every node has a driver for every shard. Where a shard is not placed, the replica is empty and hears no leader, so
 * the driver forwards writes to the leader of the newest {@link LeaderReport}. Sessions and calls in flight belong to
 * the driver, and so outlast the replica.
 */
@ConfinedTo("loop")
public final class ReplicaPlacement {
    private final GroupContext group;
    private final long self;
    private final WriteRouter calls;
    private final MembershipCoordinator coordinator;

    private boolean placed;
    private long floor = -1;
    private volatile boolean holds = true;
    private volatile LeaderReport report = LeaderReport.NONE;
    private Effect.Announce announced = new Effect.Announce(Role.FOLLOWER, 0, 0);
    private long routed;

    // The id of the configuration entry for which mayVote() last computed its result. The result is cached until the
    // configuration changes, because it is needed for every input to the Raft replica.
    private @Nullable EntryId checked;
    private boolean trusted;

    ReplicaPlacement(GroupContext group, WriteRouter calls, MembershipCoordinator coordinator) {
        this.group = group;
        this.self = group.node().self();
        this.calls = calls;
        this.coordinator = coordinator;
    }

    /**
     * Sets the initial placement from the node's configuration: a client holds no replica, and a placed shard has
     * replicas on selected nodes only.
     */
    void start() {
        MusterConfig config = group.node().config();
        if (config.client() || (group.id() > 0 && GroupIds.isPlaced(group.name(), config))) {
            placed = true;
            coordinator.admitWhile(() -> false);
        } else if (group.id() == GroupIds.CATALOG) {
            coordinator.promoteBy(() -> group.node().peerAdmission().catalog().promotionsInCatalog());
        } else {
            coordinator.admitWhile(() -> !group.node().peerAdmission().catalog().isAdopted());
            coordinator.promoteBy(() -> group.node().peerAdmission().catalog().promotionsInGroups());
        }
        if (config.client()) {
            holds = false;
        }
    }

    /** Returns whether the group is replicated on selected nodes only. Thread-safe. */
    public boolean placed() {
        return placed;
    }

    /**
     * Forbids this replica to vote until it has a configuration entry with a log index greater than {@code index}. A
     * negative index removes the restriction.
     *
     * <p>This is needed after the replica's log was deleted or lost. Old configurations may still list the node as a
     * voter, although the node no longer has the entries that it acknowledged.
     */
    public void floor(long index) {
        floor = index;
        checked = null;
    }

    /** Returns whether this node serves the group from its own replica. Thread-safe. */
    public boolean holds() {
        return holds;
    }

    /**
     * Returns the latest report in which the shard's leader announced itself and the shard's members, or {@link
     * LeaderReport#NONE} if none has arrived. Thread-safe.
     */
    public LeaderReport report() {
        return report;
    }

    /** Returns the exception for a call that needs a local replica when there is none. */
    public GroupException notHere() {
        return ReadAccess.notHere(group.name());
    }

    /**
     * Returns whether this replica may vote in elections.
     *
     * <p>A replica whose log was deleted or lost no longer has the entries that it acknowledged, so its vote would be
     * unsafe. The replica may vote again once a newer configuration lists this node with the id of its current data
     * directory.
     */
    boolean mayVote(Replica replica) {
        if (floor >= 0 && !replica.configuration().equals(checked)) {
            checked = replica.configuration();
            Membership.Member member = replica.members().member(self);
            // Falls back to the committed configuration: until its removal is committed, this node's vote may be
            // needed.
            member = member == null ? replica.status().committed().member(self) : member;
            long data = group.node().peerAdmission().peerRegistry().directoryId(self);
            trusted = checked.index() > floor
                    && member != null
                    && (data == 0 || MemberInfo.of(member).directoryId() == data);
        }
        return floor < 0 || trusted;
    }

    /**
     * Decides again whether this node can serve the group's calls from its own replica. Returns null if it can.
     * Otherwise returns the latest {@link LeaderReport}, which names the remote leader and the members of the group.
     */
    @Nullable
    LeaderReport update(Status status, Replica replica, boolean dropping, long now) {
        if (!placed) {
            return null;
        }
        boolean votes = status.membership().electorate().contains(self) && mayVote(replica);
        // A new voter serves once it has applied its own promotion, so that it never makes the node unready.
        boolean current = holds || group.state().applied() >= status.membershipIndex();
        boolean next = !dropping && (status.role() == Role.LEADER || (votes && current));
        if (next != holds) {
            holds = next;
            reroute(now);
        }
        return next ? null : report;
    }

    /**
     * Returns the highest log index that this node knows to be committed, even if the local log does not contain that
     * entry.
     */
    long knownCommit(Status status) {
        return Math.max(
                Math.max(status.commit(), status.leaderCommit()),
                report.commit().index());
    }

    void onAnnounce(Effect.Announce next, long now) {
        announced = next;
        route(now);
    }

    /**
     * Stores a message in which the shard's leader announces itself and the shard's members. If the leader has changed,
     * this node's calls are redirected to the new one. Returns false, and ignores the message, if a newer one is
     * already stored.
     */
    boolean onReport(LeaderReport next, long now) {
        if (!next.commit().atLeastAsUpToDateAs(report.commit())) {
            return false;
        }
        report = next;
        reroute(now);
        return true;
    }

    private long leader() {
        boolean reported = !holds
                && announced.role() != Role.LEADER
                && report.leader() != self
                && (announced.leader() == 0 || report.commit().term() >= announced.term());
        return reported ? report.leader() : announced.leader();
    }

    private void reroute(long now) {
        if (leader() != routed) {
            route(now);
        }
    }

    private void route(long now) {
        routed = leader();
        calls.leaderIs(routed, announced.role() == Role.LEADER, now);
        coordinator.leaderIs(routed, announced.role() == Role.LEADER);
    }
}
