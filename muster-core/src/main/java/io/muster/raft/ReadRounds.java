package io.muster.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Confirms linearizable reads on the leader with the ReadIndex protocol (Raft thesis, section 6.4). A read records the
 * commit index on arrival and waits for a heartbeat round that starts later. No read is accepted until the leader has
 * committed an entry of its own term (RD1).
 */
final class ReadRounds {
    /**
     * A linearizable read that waits for a majority to confirm that this node is still the leader.
     *
     * @param reader the node key of the follower that asked, or 0 for a local caller
     * @param read the id of the read, chosen by the requesting node
     * @param index the commit index when the read arrived; not valid until this leader has committed an entry of its
     *     term
     * @param round the heartbeat round that a majority must answer
     */
    private record Waiting(long reader, long read, long index, long round) {}

    /** The number of rounds in one tick beyond which the leader saves messages by asking only a quorum. */
    private static final int FULL_ROUNDS = 4;

    private final ReplicaState state;
    private final LeaderLease lease;

    /** The reads that wait for a majority to answer their heartbeat round, oldest first. */
    private final Deque<Waiting> unconfirmed = new ArrayDeque<>();

    /**
     * The linearizable reads that wait for this leader to commit an entry of its own term. Until then its commit index
     * may be out of date.
     */
    private final List<Waiting> early = new ArrayList<>();

    private long countedTick;
    private int rounds;

    ReadRounds(ReplicaState state, LeaderLease lease) {
        this.state = state;
        this.lease = lease;
    }

    int size() {
        return unconfirmed.size() + early.size();
    }

    /**
     * Handles a request for a read index. The read is refused if too many are pending. A follower's read is answered at
     * once if {@code byLease} is set and the leader lease is valid. Any other read waits until a heartbeat round has
     * confirmed the leadership.
     *
     * <p>{@code reader} is the follower's node key, or 0 for a local read. {@code newRound} starts a heartbeat round
     * and returns its number.
     */
    void request(long reader, long read, boolean byLease, LongSupplier newRound) {
        Waiting request = new Waiting(reader, read, state.commit(), 0);
        if (byLease) {
            lease.want(state.now());
        }
        if (size() >= state.config.limits().pendingReads()) {
            refuse(request, new Refusal.Overloaded("pending reads"));
        } else if (state.committedInTerm()) {
            // A local reader has already checked the lease against the clock, which is more recent than the tick.
            if (byLease && reader != 0 && state.now() < lease.end()) {
                answer(request);
            } else {
                start(List.of(request), newRound);
            }
        } else {
            early.add(request);
        }
    }

    /** Counts a new round for reads, and returns whether this tick has already had many. */
    boolean countRound() {
        rounds = countedTick == state.now() ? rounds + 1 : 1;
        countedTick = state.now();
        return rounds > FULL_ROUNDS;
    }

    boolean awaitsFirstCommit() {
        return !early.isEmpty();
    }

    /**
     * Starts a heartbeat round for the linearizable reads that arrived before this leader had committed an entry of its
     * term. Called when the first such entry commits. {@code newRound} starts the round and returns its number.
     */
    void firstCommit(LongSupplier newRound) {
        List<Waiting> requests = List.copyOf(early);
        early.clear();
        start(requests, newRound);
    }

    private void start(List<Waiting> requests, LongSupplier newRound) {
        boolean soleVoter = state.isSoleVoter();
        // The confirming round must start after the reads arrived, and its number is never reused (RD2).
        long round = soleVoter ? 0 : newRound.getAsLong();
        for (Waiting each : requests) {
            unconfirmed.addLast(new Waiting(each.reader(), each.read(), state.commit(), round));
        }
        if (soleVoter) {
            // This also answers the reads that arrived while there were other voters.
            confirm(Long.MAX_VALUE);
        }
    }

    /** Answers the reads of all heartbeat rounds up to the given one, which a majority has acknowledged. */
    void confirm(long round) {
        while (!unconfirmed.isEmpty() && unconfirmed.peekFirst().round <= round) {
            answer(unconfirmed.removeFirst());
        }
    }

    /** Refuses all pending reads because the leadership has ended. */
    void refuseAll() {
        early.forEach(each -> refuse(each, new Refusal.NotLeader(0)));
        early.clear();
        unconfirmed.forEach(each -> refuse(each, new Refusal.NotLeader(0)));
        unconfirmed.clear();
    }

    private void answer(Waiting read) {
        if (read.reader() == 0) {
            state.effects.add(new Effect.AnswerRead(read.read(), read.index()));
        } else {
            state.effects.send(reply(read, true));
        }
    }

    private void refuse(Waiting read, Refusal refusal) {
        if (read.reader() == 0) {
            state.effects.add(new Effect.RefuseRead(read.read(), refusal));
        } else {
            state.effects.send(reply(read, false));
        }
    }

    private Message reply(Waiting to, boolean granted) {
        return new Message.ReadIndexReply(
                state.config.group(),
                state.config.self(),
                to.reader(),
                state.term(),
                to.read(),
                granted,
                granted ? to.index() : 0);
    }
}
