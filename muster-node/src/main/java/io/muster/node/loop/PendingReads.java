package io.muster.node.loop;

import io.muster.MusterException;
import io.muster.NoQuorumException;
import io.muster.ReadTimeoutException;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.ReadCall;
import io.muster.node.call.RefusalMapper;
import io.muster.node.peer.NodePorts;
import io.muster.node.threads.AnswerRunner;
import io.muster.raft.Input;
import io.muster.raft.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Batches the reads that wait for a read index or for the state to reach it.
 *
 * <p>All reads that wait at the end of a loop iteration share one ReadIndex request. An unanswered request is repeated
 * under a new id, because a reply to the old id may predate a read. Lease reads use a separate, cheaper request.
 *
 * <p>When the index is applied, the caller runs its query under the shared lock.
 */
@ConfinedTo("loop")
final class PendingReads {
    private static final long RETRY_NANOS_MIN = Duration.ofMillis(50).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();

    /**
     * A batch of reads that may run once this node has applied the log up to {@code index}. {@code asked} is the time
     * at which their ReadIndex request was sent, or null if they needed no such request.
     */
    private record Confirmed(long index, @Nullable Long asked, List<ReadCall> calls) {}

    private final NodePorts node;
    private final Consumer<Input> replica;
    private final LongConsumer admitted;
    private final ReadLeases readLeases;
    private final Duration election;
    private final long retryNanos;
    private final Lane quorum;
    private final Lane leader;
    private final PriorityQueue<Confirmed> confirmed = new PriorityQueue<>(Comparator.comparingLong(Confirmed::index));
    private boolean leaderKnown;

    /**
     * Creates the read queue of a group.
     *
     * @param seed the first id for ReadIndex requests, which differs for each start of the node
     * @param admitted receives the read index just before the reads may run
     */
    PendingReads(NodePorts node, long seed, Consumer<Input> replica, LongConsumer admitted, ReadLeases readLeases) {
        this.node = node;
        this.replica = replica;
        this.admitted = admitted;
        this.readLeases = readLeases;
        this.election = node.config().timing().electionTimeout();
        this.retryNanos = Math.max(
                RETRY_NANOS_MIN, node.config().timing().heartbeatInterval().toNanos());
        this.quorum = new Lane(seed & ~1L, false);
        this.leader = new Lane(seed | 1L, true);
    }

    /**
     * A queue of reads that are confirmed together by one ReadIndex request at a time.
     *
     * <p>Each group has two such queues. The queue for lease reads uses odd request ids, and the queue for quorum reads
     * uses even ids. The id in a reply therefore identifies the queue.
     */
    private final class Lane {
        private final boolean byLease;
        private List<ReadCall> fresh = new ArrayList<>();
        private List<ReadCall> asking = new ArrayList<>();
        // The id of the first ReadIndex request that was sent for the current batch of reads. Each retry gets a new id.
        // A reply is valid for the batch if its id lies between this id and lastId.
        private long firstId;
        private long lastId;
        private long askedAt;
        private long askAgainAt;

        Lane(long seed, boolean byLease) {
            this.lastId = seed;
            this.byLease = byLease;
        }

        boolean waits() {
            return !fresh.isEmpty() || !asking.isEmpty();
        }

        void sendRequests(long now) {
            if (!asking.isEmpty()) {
                if (askAgainAt - now <= 0) {
                    ask(now);
                }
            } else if (!fresh.isEmpty()) {
                asking = fresh;
                fresh = new ArrayList<>();
                firstId = lastId + 2;
                askedAt = now;
                ask(now);
            }
        }

        private void ask(long now) {
            askAgainAt = now + retryNanos;
            lastId += 2;
            replica.accept(new Input.ReadAsked(lastId, byLease));
        }

        void answered(long id, long index, long applied) {
            if (asking.isEmpty() || id < firstId || id > lastId) {
                return;
            }
            asking.removeIf(call -> answerAtOnce(call, index));
            // An earlier refusal no longer explains a timeout.
            asking.forEach(call -> call.refusal = null);
            Confirmed next = new Confirmed(index, askedAt, asking);
            asking = new ArrayList<>();
            if (index <= applied) {
                admit(next);
            } else {
                confirmed.add(next);
            }
        }

        void refused(long id, Refusal refusal, long now) {
            if (asking.isEmpty() || id != lastId) {
                return;
            }
            MusterException reason = RefusalMapper.of(refusal, null, node::nameOf, election);
            for (ReadCall call : asking) {
                call.refusal = reason;
            }
            askAgainAt = now + PAUSE_NANOS;
        }

        void tick(long now) {
            fresh = expire(fresh, now, "no round of the quorum has begun");
            asking = expire(asking, now, "the quorum has not confirmed it");
        }
    }

    /**
     * Queues a read that cannot run yet. The read waits for a ReadIndex reply, or for this node to apply a given log
     * index.
     */
    void arrive(ReadCall call, long applied, long committed) {
        switch (call.need) {
            case QUORUM, COMMIT_INDEX -> quorum.fresh.add(call);
            case LEADER -> leader.fresh.add(call);
            case SEEN -> {
                if (call.index <= committed) {
                    await(call, applied);
                } else {
                    quorum.fresh.add(call);
                }
            }
            case INDEX -> await(call, applied);
        }
    }

    private static boolean answerAtOnce(ReadCall call, long index) {
        if (call.need != ReadCall.Need.COMMIT_INDEX) {
            return false;
        }
        call.commitIndex = index;
        call.mayRun.settle(true);
        return true;
    }

    private void await(ReadCall call, long applied) {
        if (call.index <= applied) {
            call.mayRun.settle(true);
        } else {
            confirmed.add(new Confirmed(call.index, null, List.of(call)));
        }
    }

    /**
     * Sends a ReadIndex request for the waiting reads if none is in flight, or repeats an overdue one. Called at the
     * end of each event loop iteration.
     */
    void sendRequests(long now) {
        quorum.sendRequests(now);
        leader.sendRequests(now);
        readLeases.roundOpen(!quorum.asking.isEmpty());
    }

    /**
     * Returns whether any read is pending. If so, the group needs timer ticks to retry reads and enforce their
     * deadlines.
     */
    boolean hasPending() {
        return quorum.waits() || leader.waits() || !confirmed.isEmpty();
    }

    private Lane laneOf(long id) {
        return (id & 1) == 0 ? quorum : leader;
    }

    /**
     * Handles the reply to the ReadIndex request {@code id}. The reads that waited for it may run once this node has
     * applied the log up to {@code index}. {@code applied} is the highest index applied so far.
     */
    void answered(long id, long index, long applied) {
        laneOf(id).answered(id, index, applied);
    }

    void refused(long id, Refusal refusal, long now) {
        laneOf(id).refused(id, refusal, now);
    }

    /** Lets the reads run that were waiting for the state machine to apply {@code index} or a lower log index. */
    void applied(long index) {
        for (Confirmed next = confirmed.peek(); next != null && next.index <= index; next = confirmed.peek()) {
            admit(confirmed.remove());
        }
    }

    /** Returns whether any read is waiting for entries to be applied. */
    boolean awaitsState() {
        return !confirmed.isEmpty();
    }

    private void admit(Confirmed next) {
        if (next.asked != null) {
            readLeases.caughtUpAsOf(next.asked);
            admitted.accept(next.index);
        }
        boolean batch = AnswerRunner.PROCESS.beginBatch();
        try {
            for (ReadCall call : next.calls) {
                call.mayRun.settle(true);
            }
        } finally {
            AnswerRunner.PROCESS.endBatch(batch);
        }
    }

    /**
     * Records the new leader's key, which is 0 if no leader is known. Unanswered ReadIndex requests are sent again to a
     * new leader, because the old one will not answer them.
     */
    void leaderIs(long key, long now) {
        leaderKnown = key != 0;
        if (leaderKnown) {
            quorum.askAgainAt = now;
            leader.askAgainAt = now;
        }
    }

    void tick(long now) {
        quorum.tick(now);
        leader.tick(now);
        if (!confirmed.isEmpty()) {
            List<Confirmed> all = new ArrayList<>(confirmed);
            confirmed.clear();
            for (Confirmed next : all) {
                List<ReadCall> left = expire(next.calls, now, "this node has not applied index " + next.index);
                if (!left.isEmpty()) {
                    confirmed.add(new Confirmed(next.index, next.asked, left));
                }
            }
        }
    }

    private List<ReadCall> expire(List<ReadCall> calls, long now, String waitsFor) {
        if (calls.isEmpty()) {
            return calls;
        }
        List<ReadCall> kept = new ArrayList<>(calls.size());
        for (ReadCall call : calls) {
            if (call.deadline - now <= 0) {
                call.mayRun.settleFailure(failure(call, waitsFor));
            } else {
                kept.add(call);
            }
        }
        return kept;
    }

    private MusterException failure(ReadCall call, String waitsFor) {
        @Nullable MusterException refusal = call.refusal;
        if (refusal instanceof NoQuorumException) {
            return refusal;
        }
        return leaderKnown || call.need == ReadCall.Need.INDEX
                ? new ReadTimeoutException(waitsFor)
                : new NoQuorumException("no leader is known", election, null);
    }

    /** Fails all pending reads. */
    void close(MusterException failure) {
        List<ReadCall> all = new ArrayList<>();
        for (Lane lane : List.of(quorum, leader)) {
            all.addAll(lane.fresh);
            all.addAll(lane.asking);
            lane.fresh.clear();
            lane.asking.clear();
        }
        confirmed.forEach(next -> all.addAll(next.calls));
        confirmed.clear();
        for (ReadCall call : all) {
            call.mayRun.settleFailure(failure);
        }
    }
}
