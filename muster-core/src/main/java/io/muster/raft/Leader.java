package io.muster.raft;

import io.muster.raft.quorum.VoterSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader role: appends, replicates and commits entries. It writes its own log in parallel with replication and
 * counts itself only up to its durable index. It commits only entries of its own term by counting replicas (Raft
 * thesis, section 3.6.2). It steps down after an election timeout without contact to a majority or without a response
 * from its own disk.
 */
final class Leader implements RoleState {
    private record Uncommitted(long lastIndex, long bytes) {}

    private final ReplicaState state;
    private final Replication replication;
    private final Reconfiguration reconfiguration;
    private final LeadershipTransfer transfer;
    private final ReadRounds reads;
    private final LeaderLease lease;
    private final Quiescence quiescence;
    private final Deque<Uncommitted> uncommitted = new ArrayDeque<>();
    private long uncommittedBytes;
    private long round;
    private long confirmedRound;
    private long beatAt;
    // Tick at which the leader steps down without further quorum contact. Recomputed when the voters change.
    private long stepDownAt;
    // The commit index sent in the most recent heartbeat broadcast.
    private long announcedCommit;

    private Leader(ReplicaState state) {
        this.state = state;
        this.replication = new Replication(state, state.log.lastIndex() + 1);
        this.reconfiguration = new Reconfiguration(state, replication);
        this.lease = new LeaderLease(state.config.timing());
        this.reads = new ReadRounds(state, lease);
        this.transfer = new LeadershipTransfer(state, replication, lease);
        this.quiescence = new Quiescence(state, replication);
        state.quiescentUntil = ReplicaState.NEVER;
    }

    /**
     * Creates the leader role for a replica that has won an election. Appends a no-op entry of the new term, because
     * committing it also commits the entries of earlier terms.
     */
    static Leader elected(ReplicaState state) {
        Leader leader = new Leader(state);
        state.leader = state.config.self();
        state.leaderContact = state.now();
        state.eagerRounds = 0;
        state.announce(Role.LEADER);
        leader.append(List.of(new Entry(state.log.lastIndex() + 1, state.term(), EntryKind.NOOP, Payload.EMPTY)));
        leader.beat();
        return leader;
    }

    @Override
    public Role role() {
        return Role.LEADER;
    }

    /**
     * Returns the index up to which the log may be compacted. This is {@code base}, or less if a follower that is
     * catching up from a snapshot still needs earlier entries.
     */
    long compactionLimit(long base) {
        return replication.compactionLimit(base);
    }

    /** Returns the highest index that every follower has acknowledged. */
    long matchedByAll() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < peers().size(); i++) {
            least = Math.min(least, peers().get(i).match());
        }
        return least;
    }

    List<FollowerProgress> peers() {
        return replication.peers();
    }

    long uncommittedBytes() {
        return uncommittedBytes;
    }

    /** Returns the node key of the voter to which leadership is being transferred, or 0 if there is none. */
    long successor() {
        return transfer.target();
    }

    int waitingReads() {
        return reads.size();
    }

    /**
     * Returns the lease during which this leader may serve reads without contacting other nodes. Returns null if it has
     * none, so that a read must first confirm the leadership with a round of heartbeats.
     */
    @Nullable
    Lease lease() {
        // A sole voter always has a lease, because no other node can be elected.
        long end = state.isSoleVoter() ? state.now() + state.config.timing().leaseTicks() : lease.end();
        return state.now() < end && state.committedInTerm() ? new Lease(end, state.commit()) : null;
    }

    long quorumContact() {
        return replication.quorumContact();
    }

    private void append(List<Entry> entries) {
        appendLocally(entries);
        replication.sendToAll();
    }

    private void appendLocally(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.bytes();
            if (entry.kind() == EntryKind.CONFIG) {
                lease.restart();
            }
        }
        state.append(entries);
        if (state.configurations.latestIndex() >= entries.getFirst().index()) {
            stepDownAt = state.now();
            replication.follow(entries.getFirst().index());
        }
        uncommitted.addLast(new Uncommitted(entries.getLast().index(), bytes));
        uncommittedBytes += bytes;
    }

    @Override
    public RoleState onTick() {
        if (quiescence.remainsQuiescent()) {
            return this;
        }
        quiescence.end();
        long heard = Math.min(replication.quorumContact(), state.durability.waitingSince(state.now()));
        stepDownAt = heard + state.stepDownTicks();
        if (state.now() >= stepDownAt) {
            if (state.announcedPauses.keySet().stream().noneMatch(state::isPausing)) {
                return stepDown();
            }
            stepDownAt = state.now() + state.config.timing().heartbeatTicks();
        }
        transfer.tick();
        reconfiguration.tick();
        if (state.now() >= beatAt) {
            beat();
        } else if (state.commit() > announcedCommit) {
            announceCommit();
        }
        return this;
    }

    @Override
    public long due() {
        if (state.isQuiescent()) {
            return quiescence.due();
        }
        boolean urgent = state.commit() > announcedCommit || transfer.underway();
        return urgent ? state.now() : Math.min(beatAt, stepDownAt);
    }

    /** Refuses pending reads and becomes a follower without a known leader. */
    RoleState stepDown() {
        leave();
        state.leader = 0;
        state.leaderContact = ReplicaState.NEVER;
        Follower follower = new Follower(state);
        state.announce(follower.role());
        return follower;
    }

    private void beat() {
        if (announcedCommit >= state.configurations.latestIndex()) {
            replication.forget();
        }
        round++;
        beatAt = state.now() + state.config.timing().heartbeatTicks();
        boolean binding = lease.begins(round, state.now());
        // A binding heartbeat renews the leader's lease. Heartbeats are binding for at most one election timeout after
        // a lease read, which also restarts the idle time that must pass before the group can become quiescent.
        beat(round, binding, quiescence.begins(round, reads.size() == 0 && !transfer.underway()));
    }

    /** Announces the commit index without waiting for the next heartbeat round. Followers do not reply. */
    private void announceCommit() {
        beat(Message.Heartbeat.NO_ROUND, false, false);
    }

    private void beat(long number, boolean binding, boolean resting) {
        announcedCommit = state.commit();
        state.leaderCommit = state.commit();
        for (FollowerProgress to : replication.peers()) {
            beat(to, number, binding, resting);
        }
    }

    private void beat(FollowerProgress to, long number, boolean binding, boolean resting) {
        state.effects.send(new Message.Heartbeat(
                state.config.group(),
                state.config.self(),
                to.peer,
                state.term(),
                number,
                state.commit(),
                to.probing() ? 0 : to.next() - 1,
                binding,
                resting));
    }

    @Override
    public RoleState onProposed(List<Proposal> proposals) {
        quiescence.wake();
        List<Entry> entries = new ArrayList<>(proposals.size());
        long index = state.log.lastIndex();
        long freeBytes = state.config.limits().uncommittedBytes() - uncommittedBytes;
        for (Proposal proposal : proposals) {
            Refusal refusal = refusal(proposal, freeBytes);
            if (refusal != null) {
                state.effects.add(new Effect.RefuseProposal(proposal.token(), refusal));
                continue;
            }
            Entry entry = new Entry(++index, state.term(), proposal.kind(), proposal.payload());
            entries.add(entry);
            freeBytes -= entry.bytes();
            state.effects.add(new Effect.Accepted(proposal.token(), entry.id()));
        }
        if (!entries.isEmpty()) {
            appendLocally(entries);
            replication.sendToAll();
        }
        return this;
    }

    private @Nullable Refusal refusal(Proposal proposal, long freeBytes) {
        int size = proposal.payload().size();
        if (state.config.witness()) {
            // A witness has no state machine to compute the result.
            return new Refusal.NotLeader(0);
        }
        if (size > state.config.limits().entryBytes()) {
            return new Refusal.TooLarge(size, state.config.limits().entryBytes());
        }
        if (transfer.underway()) {
            return new Refusal.HandingOver(transfer.target());
        }
        if (!state.electorate().decidedBy(replication::isReachable)) {
            VoterSet voters = state.electorate().voters();
            int reachable = (int)
                    voters.keys().stream().filter(replication::isReachable).count();
            return new Refusal.NoQuorum(reachable, voters.majority());
        }
        boolean idle =
                uncommittedBytes == 0 && freeBytes == state.config.limits().uncommittedBytes();
        if (!idle && size + Entry.OVERHEAD > freeBytes) {
            return new Refusal.Overloaded("uncommitted bytes");
        }
        return null;
    }

    @Override
    public RoleState onPersisted() {
        return advance();
    }

    /** Advances the commit index, and any leadership transfer in progress, after a member has stored more entries. */
    private RoleState advance() {
        if (state.commit() < state.log.lastIndex()) {
            maybeCommit();
        }
        transfer.advance();
        if (!reconfiguration.leaderIsRemoved()) {
            return this;
        }
        // Before stepping down, announce that the removal is committed (Raft thesis, section 4.2.2).
        beat();
        transfer.transferOnStepDown();
        return stepDown();
    }

    private void maybeCommit() {
        long index = replication.durableOnMajority();
        if (index <= state.commit() || state.log.termAt(index) != state.term()) {
            return;
        }
        Invariant.check(
                state.log.termAt(index) == state.term(), "S8", () -> "commit of " + index + " in term " + state.term());
        state.commitTo(index);
        replication.markPrompt(FollowerProgress::match, index);
        while (!uncommitted.isEmpty() && uncommitted.peekFirst().lastIndex <= index) {
            uncommittedBytes -= uncommitted.removeFirst().bytes;
        }
        if (reads.awaitsFirstCommit()) {
            reads.firstCommit(this::startRound);
        }
        Entry end = reconfiguration.end();
        if (end != null) {
            append(List.of(end));
        }
    }

    @Override
    public RoleState onMembershipAsked(long request, List<Membership.Change> changes) {
        quiescence.wake();
        Refusal refusal = reconfiguration.refusal(changes);
        answer(request, refusal);
        if (refusal == null) {
            append(List.of(reconfiguration.begin(changes)));
        }
        return this;
    }

    @Override
    public RoleState onTransferAsked(long request, long target) {
        quiescence.wake();
        answer(request, transfer.begin(target));
        return this;
    }

    private void answer(long request, @Nullable Refusal refusal) {
        state.effects.add(refusal == null ? new Effect.Began(request) : new Effect.RefuseRequest(request, refusal));
    }

    @Override
    public RoleState onSnapshotOffer(Message.SnapshotOffer message) {
        throw secondLeader(message);
    }

    @Override
    public RoleState onTimeoutNow(Message.TimeoutNow message) {
        throw secondLeader(message);
    }

    @Override
    public RoleState onAppendReply(Message.AppendReply message) {
        FollowerProgress from = replication.peer(message.from());
        if (message.accepted() && message.match() > state.log.lastIndex()) {
            // The follower is ahead of this log, so it has installed a snapshot that stems from a later leader.
            return stepDown();
        }
        if (from != null) {
            from.contact = state.now();
            replication.replied(from, message);
            quiescence.check();
            return advance();
        }
        return this;
    }

    @Override
    public RoleState onHeartbeatReply(Message.HeartbeatReply message) {
        FollowerProgress from = replication.peer(message.from());
        // A reply with round 0 confirms nothing: it only reports a term or ends quiescence.
        if (from != null && message.round() > 0) {
            from.contact = state.now();
            from.ackedRound = Math.max(from.ackedRound, Math.min(message.round(), round));
            replication.heartbeatReplied(from, message);
            long confirmed = replication.confirmedRound();
            if (confirmed > confirmedRound) {
                confirmedRound = confirmed;
                replication.markPrompt(each -> each.ackedRound, confirmed);
            }
            lease.confirmed(confirmed);
            reads.confirm(confirmed);
            quiescence.answered(from, message);
        } else {
            quiescence.wake();
        }
        return this;
    }

    @Override
    public RoleState onReadAsked(long read, boolean byLease) {
        ask(0, read, byLease);
        return this;
    }

    @Override
    public RoleState onReadIndex(Message.ReadIndex message) {
        ask(message.from(), message.read(), message.lease());
        return this;
    }

    private void ask(long reader, long read, boolean byLease) {
        quiescence.wake();
        reads.request(reader, read, byLease, () -> startReadRound(reader));
    }

    /**
     * Starts a heartbeat round for a read, and returns its number. Frequent rounds go only to a quorum: to the follower
     * that asks, or for the leader's own reads to the followers that confirmed the last round. The next tick asks all,
     * so a failed follower delays a read by at most a tick.
     */
    private long startReadRound(long reader) {
        boolean suffices = reader == 0
                ? confirmedRound == round
                : state.electorate().decidedBy(voter -> voter == reader || voter == state.config.self());
        if (!reads.countRound() || !suffices) {
            return startRound();
        }
        round++;
        beatAt = Math.min(beatAt, state.now() + 1);
        boolean binding = lease.begins(round, state.now());
        for (FollowerProgress to : replication.peers()) {
            if (reader == 0 ? to.prompt : to.peer == reader) {
                beat(to, round, binding, false);
            }
        }
        return round;
    }

    /** Starts a heartbeat round and returns its number. */
    private long startRound() {
        beat();
        return round;
    }

    @Override
    public RoleState onUnreachable(long peer) {
        FollowerProgress progress = replication.peer(peer);
        if (progress != null) {
            replication.restart(progress);
            quiescence.lost(progress, state.now());
        }
        return this;
    }

    @Override
    public void onSilent(long peer, boolean silent) {
        FollowerProgress progress = replication.peer(peer);
        if (progress != null && silent) {
            quiescence.lost(progress, state.now() - state.config.timing().silentTicks());
        } else if (progress != null) {
            quiescence.wake();
        }
    }

    @Override
    public RoleState onPaused(long since) {
        quiescence.end(since);
        return onTick();
    }

    @Override
    public void onVoteWhileQuiescent(long by) {
        quiescence.wake();
    }

    @Override
    public RoleState onReachable(long peer) {
        FollowerProgress progress = replication.peer(peer);
        if (progress != null) {
            quiescence.wake();
            replication.restart(progress);
            beat();
            replication.send(progress);
        }
        return this;
    }

    @Override
    public RoleState onFetched(long reader, List<Entry> entries) {
        FollowerProgress progress = replication.peer(reader);
        if (progress != null) {
            replication.fetched(progress, entries);
        }
        return this;
    }

    @Override
    public RoleState onAppend(Message.Append message) {
        throw secondLeader(message);
    }

    @Override
    public RoleState onHeartbeat(Message.Heartbeat message) {
        throw secondLeader(message);
    }

    @Override
    public void leave() {
        quiescence.leave();
        reads.refuseAll();
    }

    private static InvariantViolation secondLeader(Message message) {
        return new InvariantViolation(
                "S1", "two leaders in term " + message.term() + ": " + message.from() + " and this node");
    }
}
