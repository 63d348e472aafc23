package io.muster.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Computes the lease during which no other leader can exist (Raft thesis, section 6.4.1). While lease reads are in use,
 * each heartbeat binds its receiver to withhold its vote for a fixed time, even after a lost connection, a later term
 * or a restart. The lease starts at the tick in which a round was sent, not at its replies. It is shorter than the
 * voters' promise by the possible clock drift (RD4).
 *
 * <p>The lease is separate from {@link ReadRounds} because it outlives the reads that requested it. Voters are not
 * bound permanently because that would delay the election of a successor.
 */
final class LeaderLease {
    /**
     * The number of a heartbeat round and the tick at which the leader sent it. Only the first round of each tick is
     * recorded.
     */
    private record Round(long number, long tick) {}

    private final int leaseTicks;
    private final int demandTicks;
    /** The heartbeat rounds that would extend the lease, but that no majority has answered yet. */
    private final Deque<Round> unconfirmed = new ArrayDeque<>();

    private long wantedUntil = ReplicaState.NEVER;
    private long end = ReplicaState.NEVER;
    private boolean givenUp;

    LeaderLease(ElectionTiming timing) {
        leaseTicks = timing.leaseTicks();
        demandTicks = timing.electionTicks();
    }

    /**
     * Records that a client has requested a lease read. For the next election timeout, each heartbeat asks the
     * followers to promise not to vote for a fixed time. The leader holds a lease while a majority is bound by that
     * promise.
     */
    void want(long now) {
        wantedUntil = now + demandTicks;
    }

    /**
     * Records the start of a heartbeat round, and returns whether the round should renew the leader lease. The
     * heartbeats of such a round ask the followers to promise not to vote for a fixed time.
     */
    boolean begins(long round, long now) {
        if (givenUp || leaseTicks == 0 || now >= wantedUntil) {
            // A reply to a later round does not prove that the voter received the binding ones.
            unconfirmed.clear();
            return false;
        }
        while (!unconfirmed.isEmpty() && unconfirmed.peekFirst().tick + leaseTicks <= now) {
            unconfirmed.removeFirst();
        }
        if (unconfirmed.isEmpty() || unconfirmed.peekLast().tick != now) {
            unconfirmed.addLast(new Round(round, now));
        }
        return true;
    }

    /** Extends the lease after a majority has answered the given heartbeat round or a later one. */
    void confirmed(long round) {
        while (!unconfirmed.isEmpty() && unconfirmed.peekFirst().number <= round) {
            end = unconfirmed.removeFirst().tick + leaseTicks;
        }
    }

    /** Returns the tick at which the lease expires, or a tick far in the past if there is no lease. */
    long end() {
        return end;
    }

    /**
     * Discards the lease because the membership has changed. A lease rests on the promise of a majority not to elect
     * another leader, and newly added voters have not made that promise.
     */
    void restart() {
        unconfirmed.clear();
        end = ReplicaState.NEVER;
    }

    /**
     * Disables leases for the rest of this term. Must be called before the leader sends TimeoutNow to transfer
     * leadership.
     *
     * <p>A lease rests on the voters' promise not to elect another leader, but that promise does not apply to the
     * target of a transfer. A delayed TimeoutNow can start the election even after the transfer has timed out, so no
     * later lease in this term would be safe.
     */
    void giveUp() {
        givenUp = true;
        restart();
    }
}
