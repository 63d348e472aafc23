package io.muster.raft;

import java.util.List;

/** The follower role: accepts entries from the leader of the current term, or waits for a leader. */
final class Follower extends NonLeader {
    private long deadline;
    // The highest index received in this term that is known to match the leader's log (invariant S9).
    private long verified;

    /** Creates a follower that waits a full election timeout for a leader. */
    Follower(ReplicaState state) {
        this(state, state.randomElectionTicks());
    }

    private Follower(ReplicaState state, int wait) {
        super(state);
        this.deadline = state.now() + wait;
        state.quiescentUntil = ReplicaState.NEVER;
    }

    /**
     * Creates the follower role in which a replica starts. Its first election timeout is short, so that a restarted
     * cluster elects a leader quickly.
     */
    static Follower afterStart(ReplicaState state) {
        state.eagerRounds = 3;
        int wait = state.config.timing().heartbeatTicks() / 2 + state.campaignDelayTicks();
        if (state.term() > 0) {
            // Just before it stopped, this voter may have promised a leader with a lease to withhold its vote.
            state.withholdVotes();
            wait = Math.max(wait, state.config.timing().bindingTicks() + wait / 2);
        }
        return new Follower(state, wait);
    }

    @Override
    public Role role() {
        if (!state.isLocalVoter()) {
            return Role.LEARNER;
        }
        return state.config.witness() ? Role.WITNESS : Role.FOLLOWER;
    }

    @Override
    public RoleState onTick() {
        if (state.now() < deadline) {
            return this;
        }
        if (state.leader != 0 && (state.isPausing(state.leader) || state.isPausing(state.config.self()))) {
            // Starts the timeout anew, so that the followers still campaign at different times.
            deadline = state.now() + state.randomElectionTicks();
            return this;
        }
        return state.mayCampaign() && !state.withholdsVotes() ? Candidate.preVote(state) : this;
    }

    @Override
    public long due() {
        return deadline;
    }

    /** Restarts the election timer after a vote was granted, to give the candidate time to win. */
    void granted() {
        deadline = state.now() + state.randomElectionTicks();
    }

    /** Keeps the voters from campaigning together when all of them regain the right to do so. */
    void awaitTurnToCampaign() {
        if (!state.isSoleVoter()) {
            deadline = Math.max(deadline, state.now() + state.campaignDelayTicks());
        }
    }

    private void hear(long leader, long commit) {
        boolean changed = state.leader != leader;
        state.leader = leader;
        state.leaderContact = state.now();
        state.leaderCommit = Math.max(state.leaderCommit, commit);
        state.heardCommit = Math.max(state.heardCommit, commit);
        state.eagerRounds = 0;
        state.needed = false;
        state.quiescentUntil = ReplicaState.NEVER;
        deadline = state.now() + state.randomElectionTicks();
        if (changed) {
            state.announce(role());
        }
    }

    @Override
    public RoleState onAppend(Message.Append message) {
        hear(message.from(), message.commit());
        EntryId prev = message.prev();
        if (prev.index() < state.log.base().index()) {
            return onOldAppend(message);
        }
        if (!state.log.containsEntry(prev)) {
            // A rejection depends only on the term being durable, not on any entry.
            state.effects.sendWhenDurable(
                    reply(message, false, prev.index(), state.log.lastAtOrBelow(prev)), state.termSequence());
            return this;
        }
        store(message.entries(), prev.index());
        long match = prev.index() + message.entries().size();
        verified = Math.max(verified, match);
        state.commitTo(Math.min(message.commit(), verified));
        // To be safe, the reply to a repeated or empty request also waits for all writes so far (YugabyteDB issue
        // 32875).
        state.effects.sendWhenDurable(reply(message, true, match, EntryId.ZERO), state.effects.issued());
        return this;
    }

    /**
     * Handles an AppendEntries request that starts in the part of the log that this follower has already compacted.
     * Compacted entries are committed, so they must equal the leader's entries. They are skipped, and the rest of the
     * request is handled normally.
     */
    private RoleState onOldAppend(Message.Append message) {
        EntryId base = state.log.base();
        long skipped =
                Math.min(message.entries().size(), base.index() - message.prev().index());
        List<Entry> rest =
                message.entries().subList((int) skipped, message.entries().size());
        return onAppend(new Message.Append(
                message.group(),
                message.from(),
                message.to(),
                message.term(),
                message.request(),
                base,
                message.commit(),
                rest));
    }

    /**
     * Handles the leader's offer of a snapshot. The follower downloads the snapshot only if its log lacks the
     * snapshot's last entry. A log that has that entry also has all earlier entries, so the follower then just marks
     * them as committed and acknowledges them.
     */
    @Override
    public RoleState onSnapshotOffer(Message.SnapshotOffer message) {
        EntryId last = message.mark().last();
        hear(message.from(), last.index());
        boolean covered = last.index() <= state.commit();
        if (!covered && !state.log.containsEntry(last)) {
            // Wait until the term is durable: after a crash, the snapshot must not have a later term than the stored
            // one.
            if (state.termSequence() <= state.effects.persisted()) {
                state.effects.add(new Effect.FetchSnapshot(message.from(), message.mark()));
            }
            return this;
        }
        long present = state.log.termAt(last.index());
        Invariant.check(
                present < 0 || present == last.term(),
                "S14",
                () -> "snapshot of " + last + " but committed is an entry of term " + present);
        verified = Math.max(verified, last.index());
        state.commitTo(last.index());
        state.effects.sendWhenDurable(
                new Message.AppendReply(
                        message.group(),
                        message.to(),
                        message.from(),
                        state.term(),
                        message.request(),
                        true,
                        last.index(),
                        EntryId.ZERO),
                state.effects.issued());
        return this;
    }

    private void store(List<Entry> entries, long prevIndex) {
        int fresh = 0;
        while (fresh < entries.size()) {
            Entry entry = entries.get(fresh);
            long expected = prevIndex + 1 + fresh;
            Invariant.check(
                    entry.index() == expected && entry.term() <= state.term(),
                    "S3",
                    () -> "entry " + entry.id() + " where index " + expected + " was expected, in an append of term "
                            + state.term());
            long present = state.log.termAt(entry.index());
            if (present != entry.term()) {
                if (present >= 0) {
                    state.truncate(entry.index());
                }
                break;
            }
            fresh++;
        }
        if (fresh < entries.size()) {
            state.append(fresh == 0 ? entries : entries.subList(fresh, entries.size()));
        }
    }

    private Message.AppendReply reply(Message.Append to, boolean accepted, long match, EntryId hint) {
        return new Message.AppendReply(
                to.group(), to.to(), to.from(), state.term(), to.request(), accepted, match, hint);
    }

    @Override
    public RoleState onHeartbeat(Message.Heartbeat message) {
        hear(message.from(), message.commit());
        state.commitTo(Math.min(message.commit(), verified));
        if (message.binding()) {
            state.withholdVotes();
        }
        if (message.round() == Message.Heartbeat.NO_ROUND) {
            return this;
        }
        boolean isQuiescent = message.resting() && mayQuiesce(message);
        if (isQuiescent) {
            // Longer than the leader's quiescent period, so that the leader renews it in time.
            state.quiescentUntil = state.now() + 2L * state.config.timing().quiescentTicks();
            deadline = state.quiescentUntil;
        }
        state.effects.sendWhenDurable(
                new Message.HeartbeatReply(
                        message.group(),
                        message.to(),
                        message.from(),
                        state.term(),
                        message.round(),
                        message.sent(),
                        verified,
                        isQuiescent),
                state.termSequence());
        return this;
    }

    /**
     * Returns whether this follower can accept the leader's proposal to suspend heartbeats while the group is idle. The
     * follower must have stored and committed the leader's whole log. The two nodes must also be in contact, because
     * without heartbeats only a loss of that contact reveals that the leader has failed.
     */
    private boolean mayQuiesce(Message.Heartbeat message) {
        long last = state.log.lastIndex();
        return message.sent() == last
                && verified == last
                && state.commit() == last
                && state.durability.durableIndex() == last
                && !state.isUnresponsive(message.from());
    }

    /**
     * Asks the leader to resume the heartbeats that it suspended while the group was idle, and restarts the election
     * timer. The timer runs from {@code heard}, the tick of the last contact with the leader's node.
     */
    private void wake(long heard) {
        state.quiescentUntil = ReplicaState.NEVER;
        state.leaderContact = heard;
        deadline = heard + state.randomElectionTicks();
        state.effects.sendWhenDurable(
                new Message.HeartbeatReply(
                        state.config.group(), state.config.self(), state.leader, state.term(), 0, 0, 0),
                state.termSequence());
    }

    @Override
    public void onSilent(long peer, boolean silent) {
        if (state.isQuiescent() && peer == state.leader) {
            long silentSince = state.now() - state.config.timing().silentTicks();
            wake(silent ? Math.max(silentSince, state.leaderContact) : state.now());
        }
    }

    @Override
    public RoleState onPaused(long since) {
        if (state.isQuiescent()) {
            // While paused, the node may have missed the end of quiescence.
            wake(since);
        }
        return this;
    }

    @Override
    public void onVoteWhileQuiescent(long by) {
        // A vote request from the leader shows that it has stepped down, so it does not count as leader contact.
        wake(by == state.leader ? state.leaderContact : state.now());
    }

    /**
     * Handles the leader's request to take over leadership. If this follower is eligible and has stored the leader's
     * whole log, it starts an election at once. The pre-vote is skipped, because voters reject pre-votes while they
     * have a working leader.
     */
    @Override
    public RoleState onTimeoutNow(Message.TimeoutNow message) {
        boolean complete = state.log.last().equals(message.last())
                && state.durability.durableIndex() == message.last().index();
        return complete && state.isLocalVoter() && state.mayCampaign() && !state.config.witness()
                ? Candidate.campaign(state, true)
                : this;
    }

    @Override
    public RoleState onReadAsked(long read, boolean lease) {
        if (state.leader == 0) {
            state.effects.add(new Effect.RefuseRead(read, new Refusal.NotLeader(0)));
        } else {
            state.effects.sendWhenDurable(
                    new Message.ReadIndex(
                            state.config.group(), state.config.self(), state.leader, state.term(), read, lease),
                    state.termSequence());
        }
        return this;
    }

    @Override
    long knownLeader() {
        return state.leader;
    }

    @Override
    public RoleState onUnreachable(long peer) {
        if (peer == state.leader) {
            // A broken connection only suggests that the leader has failed. The pre-vote will confirm it.
            state.leader = 0;
            state.leaderContact = ReplicaState.NEVER;
            state.quiescentUntil = ReplicaState.NEVER;
            state.eagerRounds = 8;
            deadline = state.soonestVote() + state.campaignDelayTicks();
            state.announce(role());
        }
        return this;
    }

    @Override
    public RoleState onReachable(long peer) {
        if (state.isQuiescent() && peer == state.leader) {
            // The leader may have restarted as a follower.
            wake(state.now());
        }
        if (state.leader == 0) {
            state.eagerRounds = Math.max(state.eagerRounds, 2);
            long turn = state.soonestVote() + state.campaignDelayTicks();
            deadline = state.spreadTicks > 0 ? turn : Math.min(deadline, turn);
        }
        return this;
    }

    @Override
    public RoleState onHeartbeatReply(Message.HeartbeatReply message) {
        if (state.isQuiescent() && message.from() == state.leader) {
            // A heartbeat reply from the leader signals that it has stepped down.
            wake(state.now());
        }
        return this;
    }

    @Override
    public RoleState onPersisted() {
        return this;
    }
}
