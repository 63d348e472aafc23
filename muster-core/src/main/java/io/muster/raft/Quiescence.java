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
    // The number of the heartbeat round in which the leader began to propose suspending heartbeats, or 0 if the leader
    // is not proposing that now. A follower's agreement counts only if it answers this round or a later one.
    private long firstProposalRound;
    private boolean quiescent;
    // Whether the leader's latest heartbeats proposed to suspend heartbeats while the group is idle. A follower stops
    // expecting heartbeats as soon as it accepts the proposal. The leader must allow for that even if it has received
    // no reply.
    private boolean proposed;

    Quiescence(ReplicaState state, Replication replication) {
        this.state = state;
        this.replication = replication;
        this.busyAt = state.now();
    }

    /**
     * Returns whether heartbeats are still suspended and the leader has nothing to do in this tick. Returns false while
     * a storage write is pending, because the leader must notice if its disk hangs.
     */
    boolean remainsQuiescent() {
        return quiescent && state.isQuiescent() && state.durability.unreported() == 0;
    }

    /** Returns the tick at which a leader that has suspended its heartbeats must run again, even without an input. */
    long due() {
        return state.durability.unreported() == 0 ? state.quiescentUntil : state.now();
    }

    /**
     * Resumes heartbeats if they were suspended because the group was idle. Sets the last contact time of each follower
     * that agreed to the suspension to the current tick. Those followers are known to be alive, because a loss of
     * contact with their nodes would have been reported.
     */
    void end() {
        end(state.now());
    }

    /**
     * Resumes heartbeats if they were suspended because the group was idle. Followers that agreed to the suspension
     * count as having been in contact until at least the tick {@code heard}.
     */
    void end(long heard) {
        if (quiescent) {
            quiescent = false;
            state.quiescentUntil = ReplicaState.NEVER;
            for (FollowerProgress each : replication.peers()) {
                if (isQuiescent(each)) {
                    each.contact = Math.max(each.contact, heard);
                }
            }
            firstProposalRound = 0;
        }
    }

    /**
     * Resumes heartbeats if they were suspended, and restarts the idle time that must pass before they can be suspended
     * again.
     */
    void wake() {
        end();
        firstProposalRound = 0;
        busyAt = state.now();
    }

    /** Records the start of a heartbeat round, and returns whether the round should propose to suspend heartbeats. */
    boolean begins(long round, boolean idle) {
        boolean proposes = idle && state.now() - busyAt >= state.idleTicks() && allCaughtUp();
        firstProposalRound = !proposes ? 0 : firstProposalRound == 0 ? round : firstProposalRound;
        proposed = proposes;
        quiesceIfAgreed();
        return proposes;
    }

    private void quiesceIfAgreed() {
        if (!quiescent && firstProposalRound > 0 && agreed()) {
            quiescent = true;
            state.quiescentUntil = state.now() + state.config.timing().quiescentTicks();
        }
    }

    /**
     * Records whether a follower's heartbeat reply agrees to suspend heartbeats while the group is idle. Suspends them
     * once all connected followers have agreed.
     */
    void answered(FollowerProgress from, Message.HeartbeatReply reply) {
        from.quiescedRound = reply.resting() ? reply.round() : 0;
        quiesceIfAgreed();
        check();
    }

    /**
     * Records that the leader has not heard from a follower's node since the tick {@code heard}, and cancels that
     * follower's agreement to suspend heartbeats. Resumes heartbeats if too few followers still agree.
     */
    void lost(FollowerProgress peer, long heard) {
        if (quiescent && isQuiescent(peer)) {
            peer.contact = Math.max(heard, peer.contact);
        }
        peer.quiescedRound = 0;
        check();
    }

    /**
     * Resumes an idle group's heartbeats if they may no longer stay suspended. They stay suspended only while all
     * connected followers are caught up, agree to the suspension, and form a majority with the leader.
     */
    void check() {
        if (quiescent && !agreed()) {
            wake();
        }
    }

    /**
     * Tells the followers of an idle group that this leader has stepped down. While heartbeats are suspended, a
     * follower assumes that the leader is in office as long as the leader's node is up. Without this notification the
     * followers would not start an election. The notification is a {@code HeartbeatReply}, which a follower does not
     * otherwise receive from its leader.
     */
    void leave() {
        if (proposed) {
            for (FollowerProgress each : replication.peers()) {
                state.effects.sendWhenDurable(
                        new Message.HeartbeatReply(
                                state.config.group(), state.config.self(), each.peer, state.term(), 0, 0, 0),
                        state.termSequence());
            }
        }
    }

    private boolean isQuiescent(FollowerProgress peer) {
        return firstProposalRound > 0 && peer.quiescedRound >= firstProposalRound;
    }

    private boolean agreed() {
        return allCaughtUp()
                && replication.peers().stream().allMatch(each -> state.isUnresponsive(each.peer) || isQuiescent(each))
                && state.electorate().decidedBy(voter -> voter == state.config.self() || isQuiescent(voter));
    }

    private boolean isQuiescent(long voter) {
        FollowerProgress peer = replication.peer(voter);
        return peer != null && isQuiescent(peer) && !state.isUnresponsive(voter);
    }

    /** Returns whether all entries are committed and durable, locally and on every reachable peer. */
    private boolean allCaughtUp() {
        long last = state.log.lastIndex();
        return state.committedInTerm()
                && state.commit() == last
                && state.durability.unreported() == 0
                && state.due() == Long.MAX_VALUE
                && !state.config.witness()
                && !state.electorate().joint()
                && replication.peers().stream()
                        .allMatch(each -> state.isUnresponsive(each.peer) || (!each.probing() && each.match() == last));
    }
}
