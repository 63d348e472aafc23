package io.muster.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state machine of one member of one group: {@link #step} takes an input and produces effects. The package
 * documentation describes the contract with the driver. This class holds the rules common to all roles: terms, votes,
 * and halting on a violated invariant. It is confined to the thread that drives it.
 */
public final class Replica {
    private final ReplicaState state;
    private RoleState roleState;
    private boolean started;
    private @Nullable String halted;

    /**
     * Creates a replica for a node that hosts many Raft groups. Their elections are staggered, so that groups that lose
     * their leaders together do not all hold elections at once.
     *
     * @param spreadTicks the number of ticks over which the elections are spread; it also lengthens the election
     *     timeout, because a node busy with many elections answers late
     */
    public Replica(ReplicaConfig config, Restored restored, int spreadTicks) {
        this.state = new ReplicaState(config, restored, spreadTicks);
        this.roleState = new Follower(state);
    }

    /**
     * Handles one input. A violated invariant produces {@link Effect.Halt}, after which the replica refuses all
     * requests and ignores all messages.
     *
     * @param effects receives the resulting effects; must be the same instance in each call
     */
    public void step(Input input, Effects effects) {
        state.bind(effects);
        if (halted != null) {
            refuse(input, halted);
            return;
        }
        try {
            handle(input);
        } catch (InvariantViolation violation) {
            halted = String.valueOf(violation.getMessage());
            effects.halt(halted);
        }
    }

    private void handle(Input input) {
        switch (input) {
            case Input.Tick tick -> tick(tick.now());
            case Input.Received received -> receive(received.message());
            case Input.Proposed proposed -> roleState = roleState.onProposed(proposed.proposals());
            case Input.ReadAsked asked -> roleState = roleState.onReadAsked(asked.read(), asked.lease());
            case Input.MembershipAsked asked ->
                roleState = roleState.onMembershipAsked(asked.request(), asked.changes());
            case Input.TransferAsked asked -> roleState = roleState.onTransferAsked(asked.request(), asked.target());
            case Input.Persisted persisted -> {
                state.persisted(persisted.sequence());
                roleState = roleState.onPersisted();
            }
            case Input.Fetched fetched -> {
                if (fetched.reader() == 0) {
                    state.fetchedToApply(fetched.entries());
                } else {
                    roleState = roleState.onFetched(fetched.reader(), fetched.entries());
                }
            }
            case Input.Applied applied ->
                state.applied(
                        applied.index(), roleState instanceof Leader leader ? leader.matchedByAll() : Long.MAX_VALUE);
            case Input.SnapshotTaken taken -> {
                long base = taken.mark().last().index() - taken.retain();
                state.compact(taken.mark(), roleState instanceof Leader leader ? leader.compactionLimit(base) : base);
            }
            case Input.SnapshotFetched fetched -> fetched(fetched.mark());
            case Input.PeerUnreachable peer -> {
                state.unreachable.add(peer.peer());
                state.announcedPauses.remove(peer.peer());
                roleState = roleState.onUnreachable(peer.peer());
            }
            case Input.PeerReachable peer -> {
                state.unreachable.remove(peer.peer());
                roleState = roleState.onReachable(peer.peer());
            }
            case Input.PeerSilent peer -> {
                if (peer.silent()) {
                    state.heardPeers.remove(peer.peer());
                } else {
                    state.heardPeers.add(peer.peer());
                }
                roleState.onSilent(peer.peer(), peer.silent());
            }
            case Input.StoodStill still -> roleState = roleState.onPaused(still.since());
            case Input.PauseAnnounced pause -> {
                state.announcedPauses.values().removeIf(until -> until <= state.now());
                state.announcedPauses.put(pause.node(), pause.until());
            }
            case Input.Disowned disowned -> disown(disowned.now());
        }
    }

    private void fetched(SnapshotMark mark) {
        if (mark.last().term() > state.term()) {
            // The snapshot contains entries that a later leader committed.
            follow(mark.last().term());
        }
        // A leader needs no snapshot: it has all committed entries and commits only by counting replicas.
        if (roleState.role() == Role.LEADER || mark.last().index() <= state.commit()) {
            state.hold(mark);
            return;
        }
        state.install(mark);
        if (roleState.role() == Role.CANDIDATE) {
            // The campaign was based on a configuration that the snapshot has replaced.
            abandonCampaign();
        }
    }

    private void disown(boolean now) {
        state.disowned = now;
        if (now && roleState instanceof Leader leader && state.isSoleVoter()) {
            roleState = leader.stepDown();
        } else if (now && roleState instanceof Candidate) {
            abandonCampaign();
        } else if (!now && roleState instanceof Follower follower) {
            follower.awaitTurnToCampaign();
        }
    }

    private void refuse(Input input, String reason) {
        if (input instanceof Input.Proposed proposed) {
            for (Proposal each : proposed.proposals()) {
                state.effects.add(new Effect.RefuseProposal(each.token(), new Refusal.Halted(reason)));
            }
        } else if (input instanceof Input.ReadAsked asked) {
            state.effects.add(new Effect.RefuseRead(asked.read(), new Refusal.Halted(reason)));
        } else if (input instanceof Input.MembershipAsked asked) {
            state.effects.add(new Effect.RefuseRequest(asked.request(), new Refusal.Halted(reason)));
        } else if (input instanceof Input.TransferAsked asked) {
            state.effects.add(new Effect.RefuseRequest(asked.request(), new Refusal.Halted(reason)));
        }
    }

    private void tick(long now) {
        state.tick(now);
        if (started) {
            roleState = roleState.onTick();
        } else {
            started = true;
            roleState = Follower.afterStart(state);
            state.begin();
        }
    }

    /**
     * Returns the tick at which this replica's next timer expires, which may be in the past. Until then the replica
     * needs no periodic {@link Input.Tick}, so thousands of idle groups cost little. Code that skips ticks must pass
     * the current tick before it passes any other input.
     */
    public long due() {
        return started ? Math.min(state.due(), roleState.due()) : 0;
    }

    /**
     * Handles a message, even from a non-member: the sender may be a member in a newer configuration. Votes and
     * acknowledgements are checked against the current configuration when they are counted (Raft thesis, section 4.1).
     */
    private void receive(Message message) {
        boolean forUs = message.to() == state.config.self()
                && message.group() == state.config.group()
                && message.from() != state.config.self();
        if (!forUs) {
            return;
        }
        if (message instanceof Message.Vote vote) {
            answer(vote);
        } else if (message.term() < state.term() && !preVoteReply(message)) {
            reportTerm(message);
        } else {
            if (message.term() > state.term()) {
                follow(message.term());
            }
            dispatch(message);
        }
    }

    /**
     * Returns whether the message is a pre-vote reply. A node does not update its term when it grants a pre-vote, so a
     * valid reply can carry a lower term than the candidate's. The candidate therefore recognizes stale pre-vote
     * replies by their round number, not by their term.
     */
    private static boolean preVoteReply(Message message) {
        return message instanceof Message.VoteReply reply && reply.pre();
    }

    private void dispatch(Message message) {
        roleState = switch (message) {
            case Message.Append append -> roleState.onAppend(append);
            case Message.AppendReply reply -> roleState.onAppendReply(reply);
            case Message.Heartbeat beat -> roleState.onHeartbeat(beat);
            case Message.HeartbeatReply reply -> roleState.onHeartbeatReply(reply);
            case Message.VoteReply reply -> roleState.onVoteReply(reply);
            case Message.SnapshotOffer offer -> roleState.onSnapshotOffer(offer);
            case Message.TimeoutNow now -> roleState.onTimeoutNow(now);
            case Message.ReadIndex read -> roleState.onReadIndex(read);
            case Message.ReadIndexReply reply -> {
                answerRead(reply);
                yield roleState;
            }
            case Message.Vote _ -> roleState;
        };
    }

    private void answerRead(Message.ReadIndexReply reply) {
        // The caller has already checked the term of the reply (RD5).
        if (reply.granted()) {
            state.effects.add(new Effect.AnswerRead(reply.read(), reply.index()));
        } else {
            state.effects.add(new Effect.RefuseRead(reply.read(), new Refusal.NotLeader(state.leader)));
        }
    }

    /** Becomes a follower in a later term, with no vote cast. */
    private void follow(long term) {
        roleState.leave();
        state.enterTerm(term);
        state.leaderContact = ReplicaState.NEVER;
        roleState = new Follower(state);
        state.announce(roleState.role());
    }

    /**
     * Replies to a message from an earlier term with the current term, so that an outdated leader steps down. The reply
     * never acknowledges the request. The sender may since have become leader of the current term and reused the
     * request number. It would then mistake an acknowledgement for the answer to its new request (invariant RD2).
     */
    private void reportTerm(Message message) {
        int group = message.group();
        long self = state.config.self();
        switch (message) {
            case Message.Append append ->
                state.effects.sendWhenDurable(
                        new Message.AppendReply(
                                group, self, append.from(), state.term(), append.request(), false, 0, EntryId.ZERO),
                        state.termSequence());
            case Message.Heartbeat beat ->
                state.effects.sendWhenDurable(
                        new Message.HeartbeatReply(group, self, beat.from(), state.term(), 0, 0, 0),
                        state.termSequence());
            case Message.ReadIndex read ->
                state.effects.sendWhenDurable(
                        new Message.ReadIndexReply(group, self, read.from(), state.term(), read.read(), false, 0),
                        state.termSequence());
            case Message.ReadIndexReply reply ->
                state.effects.add(new Effect.RefuseRead(reply.read(), new Refusal.NotLeader(state.leader)));
            case Message.AppendReply _, Message.HeartbeatReply _, Message.VoteReply _ -> {}
            case Message.SnapshotOffer offer ->
                state.effects.sendWhenDurable(
                        new Message.AppendReply(
                                group, self, offer.from(), state.term(), offer.request(), false, 0, EntryId.ZERO),
                        state.termSequence());
            case Message.TimeoutNow _, Message.Vote _ -> {}
        }
    }

    /**
     * Answers a vote or pre-vote request (Raft thesis, sections 3.6.1, 4.2.3 and 9.6). A node in contact with a leader
     * refuses both and keeps its term. A pre-vote never changes the term or the vote (invariant E1).
     */
    private void answer(Message.Vote vote) {
        boolean upToDate = vote.last().atLeastAsUpToDateAs(state.log.last());
        boolean led = !vote.asked() && (roleState.role() == Role.LEADER || state.leaderIsFresh());
        state.needed |= state.config.witness() && !upToDate && !led;
        if (state.isQuiescent()) {
            roleState.onVoteWhileQuiescent(vote.from());
        }
        if (vote.pre()) {
            // The election would be for vote.term + 1, which must be above this node's term (E2).
            reply(vote, vote.term() >= state.term() && !led && !state.withholdsVotes() && upToDate);
            return;
        }
        if (vote.term() < state.term()) {
            reply(vote, false);
            return;
        }
        if (!vote.asked() && state.withholdsVotes()) {
            // Do not reply: the same request may be granted once the lease promise expires (E6).
            return;
        }
        if (vote.term() > state.term()) {
            if (led) {
                return;
            }
            follow(vote.term());
        }
        boolean free = state.votedFor() == 0 || state.votedFor() == vote.from();
        // A granted vote is repeated even if the log has grown since (E6).
        boolean granted = free && (upToDate || state.votedFor() == vote.from()) && roleState.role() != Role.LEADER;
        if (granted) {
            grant(vote.from());
        }
        reply(vote, granted);
    }

    private void grant(long candidate) {
        state.vote(candidate);
        if (roleState instanceof Follower follower) {
            follower.granted();
        } else {
            // This replica was running a pre-vote, which it now abandons.
            abandonCampaign();
        }
    }

    private void abandonCampaign() {
        roleState = new Follower(state);
        state.announce(roleState.role());
    }

    private void reply(Message.Vote to, boolean granted) {
        state.effects.sendWhenDurable(
                new Message.VoteReply(to.group(), to.to(), to.from(), state.term(), to.pre(), to.round(), granted),
                state.termSequence());
    }

    /**
     * Returns whether this replica is the leader and has log entries that are not yet durable on its own disk.
     *
     * @return true until an {@link Input.Persisted} reports that the leader's last entry is durable
     */
    public boolean isSyncing() {
        return halted == null && roleState instanceof Leader && state.durability.durableIndex() < state.log.lastIndex();
    }

    /** Returns the current term, at less cost than {@link #status()}. */
    public long term() {
        return state.term();
    }

    /** Returns the newest membership, committed or not. It is empty if none is known. */
    public Membership members() {
        return state.members();
    }

    /**
     * Returns the id of the log entry that holds the newest configuration. If the configuration came from a snapshot,
     * returns the id of the snapshot's last entry. If it came from neither, returns {@link EntryId#ZERO}.
     */
    public EntryId configuration() {
        return state.configurations.latestEntry();
    }

    /**
     * Returns the leader lease, during which reads need not contact other nodes, or null if there is none. After each
     * {@link #step}, the calling code must make this value visible to reading threads before it executes the step's
     * effects.
     */
    public @Nullable Lease lease() {
        return halted == null && roleState instanceof Leader leader ? leader.lease() : null;
    }

    /** Returns an immutable record of this replica's current role, term, log positions and membership. */
    public Status status() {
        List<Status.PeerStatus> peers = List.of();
        long contact = state.isQuiescent() ? state.quiescentUntil : state.leaderContact;
        long uncommitted = 0;
        int reads = 0;
        if (roleState instanceof Leader leader) {
            contact = state.isQuiescent() ? state.quiescentUntil : leader.quorumContact();
            uncommitted = leader.uncommittedBytes();
            reads = leader.waitingReads();
            peers = statusOf(leader.peers());
        }
        Role role = roleState.role();
        return new Status(
                role,
                state.term(),
                state.leader,
                state.commit(),
                state.feed.applied(),
                state.durability.durableIndex(),
                state.log.lastIndex(),
                role == Role.LEADER ? state.commit() : state.leaderCommit,
                contact,
                state.members(),
                state.configurations.latestIndex(),
                state.configurations.committed(state.commit()),
                state.snapshotIndex(),
                roleState instanceof Leader leader ? leader.successor() : 0,
                new Status.Backlog(
                        uncommitted,
                        reads,
                        state.effects.held(),
                        state.durability.unreported(),
                        state.feed.outstandingBytes()),
                peers);
    }

    private List<Status.PeerStatus> statusOf(List<FollowerProgress> peers) {
        Status.PeerStatus[] all = new Status.PeerStatus[peers.size()];
        for (int i = 0; i < all.length; i++) {
            FollowerProgress each = peers.get(i);
            all[i] = new Status.PeerStatus(
                    each.peer,
                    each.match(),
                    each.next(),
                    each.contact,
                    each.inflightBytes(),
                    each.isRestoring() && each.responds(state));
        }
        return List.of(all);
    }

    /** Returns the reason why this replica halted, or null if it is running. */
    public @Nullable String halted() {
        return halted;
    }
}
