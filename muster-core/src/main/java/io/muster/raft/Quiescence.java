package io.muster.raft;

/**
 * Stops the heartbeats of an idle group. When its followers hold all entries and know the commit index, the leader
 * proposes in its heartbeats to quiesce. Heartbeats stop once all connected followers have agreed and form a majority
 * with the leader. From then on, node-level failure detection covers all groups together ({@link Input.PeerSilent} and
 * connection events). Any use of the group wakes it. Quiescence affects only heartbeats and timeouts: no vote, commit,
 * read or lease depends on it.
 *
 * <p>Notifications can be lost, so a follower that is woken by anything but the leader informs the leader, and every
 * quiescent period has a time limit.
 */
final class Quiescence {
    private final ReplicaState state;
    private final Replication replication;
    private long busyAt;
    // the first of the rounds that have asked to rest, one after the other; 0 if the last one has not
    private long asked;
    private boolean resting;
    // whether the last round has asked to rest: somebody may have done so, whoever has answered
    private boolean missed;

    Quiescence(ReplicaState state, Replication replication) {
        this.state = state;
        this.replication = replication;
        this.busyAt = state.now();
    }

    /** Whether there is nothing to do at this tick; what is written meanwhile is watched as always. */
    boolean lasts() {
        return resting && state.rests() && state.durability.unreported() == 0;
    }

    /** The first tick at which it may be over by itself. */
    long due() {
        return state.durability.unreported() == 0 ? state.restUntil : state.now();
    }

    /** It is over, or never was: those who rested have been heard all the time, by way of their nodes. */
    void end() {
        end(state.now());
    }

    /** It is over, and since a tick nobody was heard. */
    void end(long heard) {
        if (resting) {
            resting = false;
            state.restUntil = ReplicaState.NEVER;
            for (Progress each : replication.peers()) {
                if (rests(each)) {
                    each.contact = Math.max(each.contact, heard);
                }
            }
            asked = 0;
        }
    }

    /** Somebody needs the group, and may need it again soon. */
    void wake() {
        end();
        asked = 0;
        busyAt = state.now();
    }

    /**
     * A round of heartbeats leaves.
     *
     * @param idle whether the leader has nothing under way
     * @return whether this round asks to rest
     */
    boolean begins(long round, boolean idle) {
        boolean asks = idle && state.now() - busyAt >= state.idleTicks() && level();
        asked = !asks ? 0 : asked == 0 ? round : asked;
        missed = asks;
        fall();
        return asks;
    }

    private void fall() {
        if (!resting && asked > 0 && agreed()) {
            resting = true;
            state.restUntil = state.now() + state.config.timing().restTicks();
        }
    }

    /** A follower has answered a heartbeat, and rests if that had asked for it. */
    void answered(Progress from, Message.HeartbeatReply reply) {
        from.restedRound = reply.resting() ? reply.round() : 0;
        fall();
        check();
    }

    /** The node of a peer is out of contact: it was heard up to a tick, and is not waited for. */
    void lost(Progress peer, long heard) {
        if (resting && rests(peer)) {
            peer.contact = Math.max(heard, peer.contact);
        }
        peer.restedRound = 0;
        check();
    }

    /** Something has happened that may have ended what the silence is built on. */
    void check() {
        if (resting && !agreed()) {
            wake();
        }
    }

    /** The leadership ends. Whoever rests would wait as long as this node lives, so it answers what nobody asked. */
    void leave() {
        if (missed) {
            for (Progress each : replication.peers()) {
                state.effects.sendWhenDurable(
                        new Message.HeartbeatReply(
                                state.config.group(), state.config.self(), each.peer, state.term(), 0, 0, 0),
                        state.termSequence());
            }
        }
    }

    private boolean rests(Progress peer) {
        return asked > 0 && peer.restedRound >= asked;
    }

    private boolean agreed() {
        return level()
                && replication.peers().stream().allMatch(each -> state.absent(each.peer) || rests(each))
                && state.electorate().decidedBy(voter -> voter == state.config.self() || rests(voter));
    }

    private boolean rests(long voter) {
        Progress peer = replication.peer(voter);
        return peer != null && rests(peer) && !state.absent(voter);
    }

    /** Whether everything is committed and written down, here and with all who are in contact. */
    private boolean level() {
        long last = state.log.lastIndex();
        return state.committedInTerm()
                && state.commit() == last
                && state.durability.unreported() == 0
                && state.due() == Long.MAX_VALUE
                && !state.config.witness()
                && !state.electorate().joint()
                && replication.peers().stream()
                        .allMatch(each -> state.absent(each.peer) || (!each.probing() && each.match() == last));
    }
}
