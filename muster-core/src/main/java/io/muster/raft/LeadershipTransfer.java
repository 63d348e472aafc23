package io.muster.raft;

import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to a voter without waiting for an election timeout (Raft thesis, section 3.10). The leader stops
 * appending until the target holds the whole log, then tells it to campaign. If the target has not taken over within an
 * election timeout, the leader resumes (E5).
 */
final class LeadershipTransfer {
    private final ReplicaState state;
    private final Replication replication;
    private final LeaderLease lease;
    private long target;
    private long deadline;
    private boolean told;

    LeadershipTransfer(ReplicaState state, Replication replication, LeaderLease lease) {
        this.state = state;
        this.replication = replication;
        this.lease = lease;
    }

    /** Returns whether a transfer is in progress. */
    boolean underway() {
        return target != 0;
    }

    /** Returns the node key of the transfer target, or 0 if there is none. */
    long target() {
        return target;
    }

    /**
     * Starts transferring the leadership to the voter with the node key {@code wanted}, or to the most suitable voter
     * if the key is 0. Returns null if the transfer has started, and otherwise the reason why it cannot.
     */
    @Nullable
    Refusal begin(long wanted) {
        if (underway()) {
            return new Refusal.BadChange("a transfer to " + target + " is in progress");
        }
        FollowerProgress chosen = wanted == 0 ? best() : replication.peer(wanted);
        // An outgoing voter may be named explicitly, because it may be the only one with the whole log.
        if (chosen == null || !state.electorate().contains(chosen.peer)) {
            return new Refusal.BadChange(
                    wanted == 0 ? "no other voter can be reached" : "node " + wanted + " is no other voter");
        }
        if (state.unreachable.contains(chosen.peer)) {
            return new Refusal.BadChange("node " + chosen.peer + " cannot be reached");
        }
        target = chosen.peer;
        deadline = state.now() + state.config.timing().electionTicks();
        told = false;
        advance();
        return null;
    }

    private @Nullable FollowerProgress best() {
        FollowerProgress best = null;
        for (FollowerProgress each : replication.peers()) {
            boolean can = state.electorate().voters().contains(each.peer) && !state.unreachable.contains(each.peer);
            if (can && (best == null || each.match() > best.match())) {
                best = each;
            }
        }
        return best;
    }

    /**
     * Sends TimeoutNow to the intended new leader if it has stored the whole log (invariant E4), so that it starts an
     * election. Does nothing if no transfer is in progress or the message was already sent.
     */
    void advance() {
        FollowerProgress to = underway() && !told ? replication.peer(target) : null;
        if (to != null && to.match() == state.log.lastIndex()) {
            told = true;
            tell(to.peer);
        }
    }

    /** Tells a caught-up voter, if there is one, to campaign because this leader is about to step down. */
    void transferOnStepDown() {
        FollowerProgress successor = best();
        if (successor != null && successor.match() == state.log.lastIndex()) {
            tell(successor.peer);
        }
    }

    private void tell(long peer) {
        // Voters will vote for the target despite their lease promise (RD4).
        lease.giveUp();
        state.effects.send(new Message.TimeoutNow(
                state.config.group(), state.config.self(), peer, state.term(), state.log.last()));
    }

    void tick() {
        if (underway() && state.now() >= deadline) {
            target = 0;
        }
    }
}
