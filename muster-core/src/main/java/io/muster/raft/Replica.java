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
    private RoleState part;
    private boolean started;
    private @Nullable String halted;

    /**
     * Makes a replica from what was found on stable storage.
     *
     * @param config what it is told about itself
     * @param restored what it had made durable before
     */
    public Replica(ReplicaConfig config, Restored restored) {
        this(config, restored, 0);
    }

    /**
     * Makes a replica on a node with very many groups.
     *
     * @param config the fixed settings
     * @param restored what was found on stable storage
     * @param spreadTicks the period over which the elections of all groups are spread when they lose their leaders at
     *     once; it also lengthens the election timeout, because such a node answers late
     */
    public Replica(ReplicaConfig config, Restored restored, int spreadTicks) {
        this.state = new ReplicaState(config, restored, spreadTicks);
        this.part = new Follower(state);
    }

    /**
     * Handles one input. A broken invariant ends in {@link Effect.Halt}; afterwards nothing is answered any more.
     *
     * @param input what happened
     * @param effects where to put what is to be done; the same instance in each call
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
            case Input.Proposed proposed -> part = part.onProposed(proposed.proposals());
            case Input.ReadAsked asked -> part = part.onReadAsked(asked.read(), asked.lease());
            case Input.MembershipAsked asked -> part = part.onMembershipAsked(asked.request(), asked.changes());
            case Input.TransferAsked asked -> part = part.onTransferAsked(asked.request(), asked.target());
            case Input.Persisted persisted -> {
                state.persisted(persisted.sequence());
                part = part.onPersisted();
            }
            case Input.Fetched fetched -> {
                if (fetched.reader() == 0) {
                    state.fetchedToApply(fetched.entries());
                } else {
                    part = part.onFetched(fetched.reader(), fetched.entries());
                }
            }
            case Input.Applied applied -> state.applied(applied.index());
            case Input.SnapshotTaken taken -> {
                long base = taken.mark().last().index() - taken.retain();
                state.compact(taken.mark(), part instanceof Leader leader ? leader.keeps(base) : base);
            }
            case Input.SnapshotFetched fetched -> fetched(fetched.mark());
            case Input.PeerUnreachable peer -> {
                state.unreachable.add(peer.peer());
                part = part.onUnreachable(peer.peer());
            }
            case Input.PeerReachable peer -> {
                state.unreachable.remove(peer.peer());
                part = part.onReachable(peer.peer());
            }
            case Input.PeerSilent peer -> {
                if (peer.silent()) {
                    state.speaking.remove(peer.peer());
                } else {
                    state.speaking.add(peer.peer());
                }
                part.onSilent(peer.peer(), peer.silent());
            }
            case Input.StoodStill still -> part = part.onStoodStill(still.since());
            case Input.Disowned disowned -> disown(disowned.now());
        }
    }

    private void fetched(SnapshotMark mark) {
        if (mark.last().term() > state.term()) {
            // a follower has given what a later leader had committed
            follow(mark.last().term());
        }
        // a leader holds all that is committed, and commits by counting only
        if (part.role() == Role.LEADER || mark.last().index() <= state.commit()) {
            state.hold(mark);
            return;
        }
        state.install(mark);
        if (part.role() == Role.CANDIDATE) {
            // whom it asks, and whether it may, stood in the log that is gone
            giveUp();
        }
    }

    private void disown(boolean now) {
        state.disowned = now;
        if (now && part instanceof Leader leader && state.decidesAlone()) {
            part = leader.stepDown();
        } else if (now && part instanceof Candidate) {
            giveUp();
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
            part = part.onTick();
        } else {
            started = true;
            part = Follower.afterStart(state);
            state.begin();
        }
    }

    /**
     * The first tick that matters. Ticks before it need not be given, if the newest one is given before any other
     * input: a node may have thousands of groups that wait.
     *
     * @return a tick, perhaps one that has passed
     */
    public long due() {
        return started ? Math.min(state.due(), part.due()) : 0;
    }

    /**
     * Also from a node that is no member by this log: it may be one by a newer log. Whose answers count is another
     * question, and each of those who count looks at the configuration in force (thesis, section 4.1).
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
            teachTerm(message);
        } else {
            if (message.term() > state.term()) {
                follow(message.term());
            }
            dispatch(message);
        }
    }

    /** Its sender may be in an earlier term: granting changed nothing there. The round number says what it answers. */
    private static boolean preVoteReply(Message message) {
        return message instanceof Message.VoteReply reply && reply.pre();
    }

    private void dispatch(Message message) {
        part = switch (message) {
            case Message.Append append -> part.onAppend(append);
            case Message.AppendReply reply -> part.onAppendReply(reply);
            case Message.Heartbeat beat -> part.onHeartbeat(beat);
            case Message.HeartbeatReply reply -> part.onHeartbeatReply(reply);
            case Message.VoteReply reply -> part.onVoteReply(reply);
            case Message.SnapshotOffer offer -> part.onSnapshotOffer(offer);
            case Message.TimeoutNow now -> part.onTimeoutNow(now);
            case Message.ReadIndex read -> part.onReadIndex(read);
            case Message.ReadIndexReply reply -> {
                answerRead(reply);
                yield part;
            }
            case Message.Vote vote -> part;
        };
    }

    private void answerRead(Message.ReadIndexReply reply) {
        // the term was checked against our own before we got here (RD5)
        if (reply.granted()) {
            state.effects.add(new Effect.AnswerRead(reply.read(), reply.index()));
        } else {
            state.effects.add(new Effect.RefuseRead(reply.read(), new Refusal.NotLeader(state.leader)));
        }
    }

    /** A later term exists: follow whoever leads it, with no vote given yet. */
    private void follow(long term) {
        part.leave();
        state.enterTerm(term);
        state.leaderContact = ReplicaState.NEVER;
        part = new Follower(state);
        state.announce(part.role());
    }

    /**
     * An old leader must learn that its term is over, else it would never step down while nobody else can win. The
     * lesson carries our term but answers nothing: its receiver may lead that very term by now, and must not take it
     * as an answer to a question that it asked there under the same number (RD2).
     */
    private void teachTerm(Message message) {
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
            case Message.AppendReply reply -> {}
            case Message.HeartbeatReply reply -> {}
            case Message.VoteReply reply -> {}
            case Message.SnapshotOffer offer ->
                state.effects.sendWhenDurable(
                        new Message.AppendReply(
                                group, self, offer.from(), state.term(), offer.request(), false, 0, EntryId.ZERO),
                        state.termSequence());
            case Message.TimeoutNow late -> {}
            case Message.Vote vote -> {}
        }
    }

    /**
     * Pre-vote and vote (thesis, sections 3.6.1, 4.2.3 and 9.6). A node that hears a live leader refuses both, and
     * then a request does not even raise its term; a pre-vote changes nothing here in any case (E1).
     */
    private void answer(Message.Vote vote) {
        boolean upToDate = vote.last().atLeastAsUpToDateAs(state.log.last());
        boolean led = !vote.asked() && (part.role() == Role.LEADER || state.leaderIsFresh());
        state.needed |= state.config.witness() && !upToDate && !led;
        if (state.rests()) {
            part.onDisturbed(vote.from());
        }
        if (vote.pre()) {
            // the election would be for vote.term + 1, which must be above our own term (E2)
            reply(vote, vote.term() >= state.term() && !led && !state.withholdsVotes() && upToDate);
            return;
        }
        if (vote.term() < state.term()) {
            reply(vote, false);
            return;
        }
        if (!vote.asked() && state.withholdsVotes()) {
            // silence, since the same question may get another answer in a moment (E6)
            return;
        }
        if (vote.term() > state.term()) {
            if (led) {
                return;
            }
            follow(vote.term());
        }
        boolean free = state.votedFor() == 0 || state.votedFor() == vote.from();
        // a vote that was given stays given, whatever has come into the log since (E6)
        boolean granted = free && (upToDate || state.votedFor() == vote.from()) && part.role() != Role.LEADER;
        if (granted) {
            grant(vote.from());
        }
        reply(vote, granted);
    }

    private void grant(long candidate) {
        state.vote(candidate);
        if (part instanceof Follower follower) {
            follower.granted();
        } else {
            // it was only asking for pre-votes itself
            giveUp();
        }
    }

    private void giveUp() {
        part = new Follower(state);
        state.announce(part.role());
    }

    private void reply(Message.Vote to, boolean granted) {
        state.effects.sendWhenDurable(
                new Message.VoteReply(to.group(), to.to(), to.from(), state.term(), to.pre(), to.round(), granted),
                state.termSequence());
    }

    /**
     * Returns whether this replica leads and waits for its disk to sync entries.
     *
     * @return true until the {@link Input.Persisted} of its last entry
     */
    public boolean isSyncing() {
        return halted == null && part instanceof Leader && state.durability.durableIndex() < state.log.lastIndex();
    }

    /**
     * Who the members are by its newest configuration, committed or not.
     *
     * @return nobody if it knows none
     */
    public Membership members() {
        return state.members();
    }

    /**
     * Where its newest configuration comes from.
     *
     * @return its entry, or a later one up to which it holds; {@link EntryId#ZERO} if there is none
     */
    public EntryId configuration() {
        return state.configurations.latestEntry();
    }

    /**
     * For how long this replica may answer reads by itself, at level LEASE. To be known to readers before anything that
     * the same step has asked for leaves.
     *
     * @return null if it may not
     */
    public @Nullable Lease lease() {
        return halted == null && part instanceof Leader leader ? leader.lease() : null;
    }

    /**
     * A look at this replica.
     *
     * @return a snapshot that later steps do not change
     */
    public Status status() {
        List<Status.PeerStatus> peers = List.of();
        long contact = state.rests() ? state.restUntil : state.leaderContact;
        long uncommitted = 0;
        int reads = 0;
        if (part instanceof Leader leader) {
            contact = state.rests() ? state.restUntil : leader.quorumContact();
            uncommitted = leader.uncommittedBytes();
            reads = leader.waitingReads();
            peers = statusOf(leader.peers());
        }
        Role role = part.role();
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
                part instanceof Leader leader ? leader.successor() : 0,
                new Status.Backlog(
                        uncommitted,
                        reads,
                        state.effects.held(),
                        state.durability.unreported(),
                        state.feed.outstandingBytes()),
                peers);
    }

    private static List<Status.PeerStatus> statusOf(List<Progress> peers) {
        Status.PeerStatus[] all = new Status.PeerStatus[peers.size()];
        for (int i = 0; i < all.length; i++) {
            Progress each = peers.get(i);
            all[i] = new Status.PeerStatus(each.peer, each.match(), each.next(), each.contact, each.inflightBytes());
        }
        return List.of(all);
    }

    /**
     * Why this replica takes no further part.
     *
     * @return null while it does
     */
    public @Nullable String halted() {
        return halted;
    }
}
