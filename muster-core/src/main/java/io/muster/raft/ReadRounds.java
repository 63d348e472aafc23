package io.muster.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Confirms linearizable reads on the leader with the ReadIndex protocol (Raft thesis, section 6.4). A read records the
 * commit index on arrival and waits for a heartbeat round that starts later. No read is accepted until the leader has
 * committed an entry of its own term (RD1).
 */
final class ReadRounds {
    /**
     * A read that waits for confirmation of the leadership.
     *
     * @param reader node key of the asking follower, 0 for a local caller
     * @param read the id chosen by the requesting node
     * @param index commit index at arrival, meaningless while it waits for the first commit
     * @param round the round that confirms it
     */
    record Waiting(long reader, long read, long index, long round) {}

    private final Deque<Waiting> confirmed = new ArrayDeque<>();
    private final List<Waiting> early = new ArrayList<>();

    int size() {
        return confirmed.size() + early.size();
    }

    /** Queues a read that arrived before the first commit of the term. */
    void addEarly(long reader, long read) {
        early.add(new Waiting(reader, read, 0, 0));
    }

    /** Removes and returns the reads that arrived before the first commit of the term. */
    List<Waiting> takeEarly() {
        List<Waiting> taken = List.copyOf(early);
        early.clear();
        return taken;
    }

    void add(Waiting waiting) {
        confirmed.addLast(waiting);
    }

    /** Removes and returns the reads that are confirmed once a majority has answered the given heartbeat round. */
    List<Waiting> takeConfirmed(long round) {
        List<Waiting> taken = new ArrayList<>();
        while (!confirmed.isEmpty() && confirmed.peekFirst().round <= round) {
            taken.add(confirmed.removeFirst());
        }
        return taken;
    }

    /** Removes and returns all pending reads. */
    List<Waiting> takeAll() {
        List<Waiting> taken = new ArrayList<>(takeEarly());
        taken.addAll(confirmed);
        confirmed.clear();
        return taken;
    }
}
