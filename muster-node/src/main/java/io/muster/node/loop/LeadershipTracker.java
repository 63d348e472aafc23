package io.muster.node.loop;

import io.muster.ClusterEvent;
import io.muster.duty.ConfinedTo;
import io.muster.node.events.EventHub;
import io.muster.node.membership.LeaderPlacement;
import io.muster.raft.Effect;
import io.muster.raft.Role;
import io.muster.raft.Write;
import java.util.Objects;

/** Tracks who leads one group, and publishes the events and metrics of each change. */
@ConfinedTo("loop")
final class LeadershipTracker {
    private final GroupContext group;
    private final EventHub events;
    private final LeaderPlacement placement;
    private final String self;
    private final CommitTimer commits;

    private long leader;
    private long term;
    // The term in which this node is the leader, or 0 if it is not the leader.
    private long ledTerm;
    private long ledFrom;
    // Whether this node is the leader and has committed the first entry of its term.
    private boolean acquired;

    LeadershipTracker(GroupContext group, EventHub events, LeaderPlacement placement) {
        this.group = group;
        this.events = events;
        this.placement = placement;
        this.commits = new CommitTimer(group);
        this.self = group.node().config().node().id();
    }

    /** Returns the key of the current leader, or 0 if it is unknown. */
    long leader() {
        return leader;
    }

    long term() {
        return term;
    }

    boolean leads() {
        return ledTerm != 0;
    }

    /** Returns the current term if this node is the leader and has committed an entry in it; otherwise 0. */
    long acquiredTerm() {
        return acquired ? ledTerm : 0;
    }

    void onWrite(Write write) {
        if (ledTerm != 0 && write instanceof Write.Append append) {
            ledFrom = ledFrom == 0 ? append.entries().get(0).index() : ledFrom;
            commits.appended(append.entries());
        }
    }

    /**
     * Returns whether this node loses its leadership through {@code next}, the Raft replica's report of its new role
     * and term.
     */
    boolean endsLeadership(Effect.Announce next) {
        return ledTerm != 0 && (next.role() != Role.LEADER || next.term() != ledTerm);
    }

    void onAnnounce(Effect.Announce next) {
        if (endsLeadership(next)) {
            release();
            ledTerm = 0;
        }
        if (next.role() == Role.LEADER && ledTerm == 0) {
            ledTerm = next.term();
            ledFrom = 0;
        }
        if (next.role() == Role.CANDIDATE && next.term() != term) {
            group.node().metrics().election();
        }
        boolean changed = next.leader() != leader || next.term() != term;
        leader = next.leader();
        term = next.term();
        if (changed && leader != 0) {
            group.node().metrics().leaderChanged();
            String name = Objects.requireNonNullElse(group.node().nameOf(leader), "?");
            events.publish(new ClusterEvent.LeaderElected(group.name(), term, name));
            if (placement.hasTransferred(term)) {
                events.publish(new ClusterEvent.LeadershipTransferred(group.name(), term, name));
            }
        }
    }

    void onCommit(long commit) {
        commits.committed(commit);
        // A witness publishes no LeadershipAcquired: it leads only until a node with state can take over.
        if (ledTerm != 0
                && !acquired
                && ledFrom != 0
                && commit >= ledFrom
                && !group.state().isWitness()) {
            acquired = true;
            events.publish(new ClusterEvent.LeadershipAcquired(group.name(), ledTerm, self));
        }
    }

    /**
     * Records that this node no longer leads the group. Publishes a {@code LeadershipLost} event if a {@code
     * LeadershipAcquired} event was published for the term.
     */
    void release() {
        commits.leadershipEnded();
        if (acquired) {
            acquired = false;
            events.publish(new ClusterEvent.LeadershipLost(group.name(), ledTerm, self));
        }
    }
}
