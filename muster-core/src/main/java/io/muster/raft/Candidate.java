package io.muster.raft;

import io.muster.raft.quorum.Tally;

/**
 * The candidate role: runs a pre-vote, which changes no state on any node, and then an election in a new term. Each
 * round has its own number and tally, so late replies from another round are ignored (E3).
 */
final class Candidate extends NonLeader {
    private final boolean pre;
    private final boolean forTransfer;
    private final long round;
    private final Tally tally;
    private long deadline;
    // The sequence number of the storage write that saves the candidate's vote for itself. That vote counts only once
    // the write is durable.
    private final long voteSequence;

    private Candidate(ReplicaState state, boolean pre, boolean forTransfer) {
        super(state);
        this.pre = pre;
        this.forTransfer = forTransfer;
        this.round = state.random.next() >>> 1;
        this.tally = new Tally(state.electorate());
        this.deadline = state.now() + state.nextRoundTicks();
        this.voteSequence = state.termSequence();
        state.quiescentUntil = ReplicaState.NEVER;
    }

    /** Starts a pre-vote. A sole voter proceeds directly to the election. */
    static RoleState preVote(ReplicaState state) {
        state.leader = 0;
        Candidate candidate = new Candidate(state, true, false);
        candidate.tally.count(state.config.self(), true);
        if (candidate.tally.won()) {
            return campaign(state, false);
        }
        state.announce(Role.CANDIDATE);
        candidate.requestVotes();
        return candidate;
    }

    /**
     * Starts an election in a new term. {@code forTransfer} is true if the leader asked this replica to campaign in
     * order to hand leadership over to it.
     */
    static RoleState campaign(ReplicaState state, boolean forTransfer) {
        state.enterTerm(state.term() + 1);
        state.vote(state.config.self());
        Candidate candidate = new Candidate(state, false, forTransfer);
        state.announce(Role.CANDIDATE);
        candidate.requestVotes();
        return candidate.onPersisted();
    }

    private void requestVotes() {
        for (long voter : state.electorate().keys()) {
            if (voter != state.config.self()) {
                // A request reveals this node's term, so the term must be durable first (S11).
                state.effects.sendWhenDurable(
                        new Message.Vote(
                                state.config.group(),
                                state.config.self(),
                                voter,
                                state.term(),
                                pre,
                                round,
                                state.log.last(),
                                forTransfer),
                        state.termSequence());
            }
        }
    }

    @Override
    public Role role() {
        return Role.CANDIDATE;
    }

    @Override
    public RoleState onTick() {
        // Always restart with a pre-vote, so that an isolated candidate does not raise its term at every timeout.
        return state.now() >= deadline ? preVote(state) : this;
    }

    @Override
    public long due() {
        return deadline;
    }

    @Override
    public RoleState onVoteReply(Message.VoteReply message) {
        if (message.pre() != pre || message.round() != round) {
            return this;
        }
        tally.count(message.from(), message.granted());
        return decide();
    }

    @Override
    public RoleState onPersisted() {
        if (!pre && state.effects.persisted() >= voteSequence) {
            tally.count(state.config.self(), true);
            return decide();
        }
        return this;
    }

    private RoleState decide() {
        if (!tally.won()) {
            return this;
        }
        return pre ? campaign(state, false) : Leader.elected(state);
    }

    @Override
    public RoleState onAppend(Message.Append message) {
        return new Follower(state).onAppend(message);
    }

    @Override
    public RoleState onHeartbeat(Message.Heartbeat message) {
        return new Follower(state).onHeartbeat(message);
    }

    @Override
    public RoleState onSnapshotOffer(Message.SnapshotOffer message) {
        return new Follower(state).onSnapshotOffer(message);
    }

    @Override
    public RoleState onTimeoutNow(Message.TimeoutNow message) {
        return new Follower(state).onTimeoutNow(message);
    }

    @Override
    long knownLeader() {
        return 0;
    }

    @Override
    public RoleState onReadAsked(long read, boolean lease) {
        state.effects.add(new Effect.RefuseRead(read, new Refusal.NotLeader(0)));
        return this;
    }

    @Override
    public RoleState onUnreachable(long peer) {
        return this;
    }

    @Override
    public RoleState onReachable(long peer) {
        // The peer may have missed the request and may campaign too. Retry soon, in the group's voter order.
        if (pre) {
            state.eagerRounds = Math.max(state.eagerRounds, 1);
            long turn = state.now() + state.campaignDelayTicks();
            // On a node with many groups, elections are staggered. Keeping an earlier deadline would undo that.
            deadline = state.spreadTicks > 0 ? turn : Math.min(deadline, turn);
        }
        return this;
    }

    @Override
    public RoleState onHeartbeatReply(Message.HeartbeatReply message) {
        return this;
    }

    @Override
    public void onSilent(long peer, boolean silent) {
        // A candidate does not depend on any particular peer.
    }

    @Override
    public void onVoteWhileQuiescent(long by) {
        // A candidate is never quiescent.
    }
}
