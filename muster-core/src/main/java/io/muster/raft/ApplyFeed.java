package io.muster.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Feeds committed entries to the state machine in order and exactly once. It never passes the local durable index, and
 * it limits the bytes handed over but not yet applied.
 */
final class ApplyFeed {
    private record Handed(long lastIndex, long bytes) {}

    private final LogTail log;
    private final long bytesMax;
    private final Deque<Handed> outstanding = new ArrayDeque<>();
    private long outstandingBytes;
    private long handed;
    private long applied;
    private boolean fetching;

    /**
     * A feed that goes on behind what is applied.
     *
     * @param from last index that the state machine holds already, from a snapshot
     */
    ApplyFeed(LogTail log, long bytesMax, long from) {
        this.log = log;
        this.bytesMax = bytesMax;
        this.handed = from;
        this.applied = from;
    }

    /** The state machine is replaced by a snapshot; what was being read for it is of no use any more. */
    void restore(long index) {
        handed = index;
        fetching = false;
    }

    long applied() {
        return applied;
    }

    long outstandingBytes() {
        return outstandingBytes;
    }

    /** Hands over what may be applied now. */
    void advance(long upTo, Effects effects) {
        while (handed < upTo && !fetching && outstandingBytes < bytesMax) {
            long room = bytesMax - outstandingBytes;
            List<Entry> entries = log.slice(handed + 1, upTo, room);
            if (entries.isEmpty()) {
                fetching = true;
                effects.add(new Effect.Fetch(0, handed + 1, upTo, room));
            } else {
                hand(entries, effects);
            }
        }
    }

    /** Entries that were no longer in memory have been read. */
    void fetched(List<Entry> entries, long upTo, Effects effects) {
        Entry first = entries.getFirst();
        if (!fetching || first.index() <= handed) {
            // asked for before a snapshot took its place
            return;
        }
        fetching = false;
        Entry last = entries.getLast();
        Invariant.check(
                first.index() == handed + 1 && last.index() <= upTo && log.termAt(last.index()) == last.term(),
                "S5",
                () -> "fetched entries " + first.id() + " to " + last.id() + " for apply, expected the entries after "
                        + handed + " up to " + upTo);
        hand(entries, effects);
        advance(upTo, effects);
    }

    private void hand(List<Entry> entries, Effects effects) {
        long bytes = Entry.bytes(entries);
        handed = entries.getLast().index();
        outstanding.addLast(new Handed(handed, bytes));
        outstandingBytes += bytes;
        effects.add(new Effect.Apply(entries));
    }

    /** The state machine got this far. */
    void applied(long index) {
        Invariant.check(
                index >= applied && index <= handed,
                "S12",
                () -> "applied index " + index + " reported after " + applied + ", but entries were delivered up to "
                        + handed);
        applied = index;
        while (!outstanding.isEmpty() && outstanding.peekFirst().lastIndex <= index) {
            outstandingBytes -= outstanding.removeFirst().bytes;
        }
    }
}
