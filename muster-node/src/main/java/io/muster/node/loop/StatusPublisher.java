package io.muster.node.loop;

import io.muster.ClusterEvent;
import io.muster.duty.ConfinedTo;
import io.muster.node.events.EventHub;
import io.muster.node.membership.MembershipEvents;
import io.muster.node.storage.Generation;
import io.muster.raft.Membership;
import io.muster.raft.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Publishes the status of one group to other threads, with the membership and quorum events that follow from it. */
@ConfinedTo("loop")
final class StatusPublisher {
    private final GroupContext group;
    private final int heartbeatTicks;
    private final EventHub hub;
    private final LeadershipTracker leadership;

    private final String self;
    private final long recoveredAt;
    private final MembershipEvents membershipEvents;
    private final ApplyLag lag = new ApplyLag();
    private volatile PublishedStatus published;
    private boolean quorum;

    StatusPublisher(
            GroupContext group,
            int heartbeatTicks,
            EventHub hub,
            LeadershipTracker leadership,
            Status initial,
            long recoveredAt) {

        // The first entry has no command. A group that begins beside running callers must not refuse their reads for
        // it.
        this.recoveredAt = Generation.isEstablished(recoveredAt) ? recoveredAt : 0;
        this.group = group;
        this.heartbeatTicks = heartbeatTicks;
        this.hub = hub;
        this.leadership = leadership;

        this.self = group.node().config().node().id();
        this.membershipEvents = new MembershipEvents(group.name(), self, initial.membership());
        this.published = new PublishedStatus(
                initial,
                0,
                false,
                ApplyLag.Seen.NOTHING,
                0,
                -1,
                group.node().config().client() ? LeaderReport.NONE : null);
    }

    /** Returns the group's Raft status as the event loop last made it visible to other threads. Thread-safe. */
    PublishedStatus published() {
        return published;
    }

    ApplyLag lag() {
        return lag;
    }

    /**
     * Records that this process was paused from {@code sinceTick} until {@code tick}. That period does not count as
     * contact with a quorum.
     */
    void onPause(long sinceTick, long tick) {
        lag.away(tick + heartbeatTicks);
        published = published.heardUntil(sinceTick);
    }

    /**
     * Makes the replica's latest status visible to other threads, and publishes an event for each membership change
     * since the previous call.
     *
     * @param proposals the number of entries that this node proposed and has not applied yet
     * @param tick the latest tick that the replica has seen
     */
    void publish(Status status, @Nullable LeaderReport remote, int proposals, long tick, long now) {
        long applied = group.state().applied();
        boolean current = group.state().term() == status.term();
        lag.heard(status.quorumContact(), status.leaderCommit(), current);
        ApplyLag.Seen behind = lag.update(applied, status.leaderCommit(), current, now);
        boolean recovered = applied >= recoveredAt;
        List<ClusterEvent> events = membershipEvents.since(status);
        if (!events.isEmpty()) {
            events.forEach(hub::publish);
        }
        Membership before = published.status().membership();
        if (!status.membership().equals(before)) {
            group.node().membersChanged();
            group.node().peerAdmission().joinRequests().dropRemovedMembers(before, status.membership());
        }
        // Caps the previous contact at the current tick. A quiescent group records a contact time in the future, which
        // no longer holds once the group wakes.
        long contact = Math.max(Math.min(published.quorumContact(), tick), status.quorumContact());
        contact = remote == null ? contact : Math.max(contact, remote.quorumContact());
        published =
                new PublishedStatus(status, leadership.acquiredTerm(), recovered, behind, proposals, contact, remote);
    }

    /** Publishes an event if the group has gained or lost a leader with a quorum. */
    void onQuorum(boolean has, long tick) {
        if (has == quorum
                || (published.remote() != null && !group.node().config().client())) {
            return;
        }
        quorum = has;
        if (has) {
            hub.publish(new ClusterEvent.QuorumRegained(group.name(), leadership.term(), self));
        } else {
            lag.away(Math.min(published.quorumContact(), tick));
            hub.publish(new ClusterEvent.QuorumLost(group.name(), leadership.term(), self));
        }
    }
}
