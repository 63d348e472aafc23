package io.muster.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks which part of the log is on stable storage. Reports from storage arrive late and may refer to entries that
 * have since been overwritten.
 */
final class Durability {
    /**
     * A storage write that has not been reported durable yet. {@code lastIndex} is the last log index that will be
     * durable with this write; a later truncation of the log lowers it.
     */
    private static final class Pending {
        private final long sequence;
        private final long since;
        private long lastIndex;

        Pending(long sequence, long lastIndex, long since) {
            this.sequence = sequence;
            this.lastIndex = lastIndex;
            this.since = since;
        }
    }

    private final Deque<Pending> pending = new ArrayDeque<>();
    private long durableIndex;

    Durability(long durableIndex) {
        this.durableIndex = durableIndex;
    }

    /** Returns the highest index that is durable and still part of the log. */
    long durableIndex() {
        return durableIndex;
    }

    /** Returns the number of writes not yet reported durable. */
    int unreported() {
        return pending.size();
    }

    /** Returns the tick at which the oldest pending write was issued, or {@code now} if there is none. */
    long waitingSince(long now) {
        return pending.isEmpty() ? now : pending.peekFirst().since;
    }

    /** Records an issued write. {@code lastIndex} is the last index of the log after that write. */
    void issued(long sequence, long lastIndex, long now) {
        pending.addLast(new Pending(sequence, lastIndex, now));
    }

    /**
     * Records that the entries from index {@code from} on were removed from the log. Lowers the durable index, and
     * prevents writes that are still in progress from marking the removed indexes as durable.
     */
    void truncated(long from) {
        durableIndex = Math.min(durableIndex, from - 1);
        for (Pending each : pending) {
            each.lastIndex = Math.min(each.lastIndex, from - 1);
        }
    }

    /** Records that a snapshot ending at the index has replaced the whole log. */
    void replaced(long index) {
        truncated(index + 1);
        durableIndex = index;
    }

    /** Records that all writes up to the sequence number are durable. */
    void persisted(long sequence) {
        while (!pending.isEmpty() && pending.peekFirst().sequence <= sequence) {
            durableIndex = Math.max(durableIndex, pending.removeFirst().lastIndex);
        }
    }
}
