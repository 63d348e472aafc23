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
    /** The first heartbeat round sent in a tick. */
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
     * Records that a read has asked for a lease. For the next election timeout, heartbeats ask the voters to withhold
     * their votes, which establishes and renews the lease.
     */
    void want(long now) {
        wantedUntil = now + demandTicks;
    }

    /** Records the start of a heartbeat round and returns whether it asks voters to withhold their votes. */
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

    /** Discards the lease when the voters change, because the new voters have not promised to withhold their votes. */
    void restart() {
        unconfirmed.clear();
        end = ReplicaState.NEVER;
    }

    /**
     * Disables leases for the rest of this term. Must be called before the leader tells another voter to take over.
     * Voters elect that successor even if they have promised to withhold their votes. The message may also arrive after
     * the transfer has timed out, so no later lease of this term is safe.
     */
    void giveUp() {
        givenUp = true;
        restart();
    }
}
