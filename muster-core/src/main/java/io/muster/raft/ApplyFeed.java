package io.muster.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Feeds committed entries to the state machine in order and exactly once. It never passes the local durable index, and
 * it limits the bytes handed over but not yet applied.
 */
final class ApplyFeed {
    private record Batch(long lastIndex, long bytes) {}

    private final LogTail log;
    private final long bytesMax;
    private final Deque<Batch> outstanding = new ArrayDeque<>();
    private long outstandingBytes;
    private long delivered;
    private long applied;
    private boolean fetching;

    /**
     * Prepares to pass committed entries to the state machine, starting after the index {@code from} that was restored
     * from a snapshot. {@code bytesMax} limits the bytes that have been passed on but not yet applied.
     */
    ApplyFeed(LogTail log, long bytesMax, long from) {
        this.log = log;
        this.bytesMax = bytesMax;
        this.delivered = from;
        this.applied = from;
    }

    /**
     * Skips all entries up to {@code index}, because the state machine is being restored from a snapshot that includes
     * them. If older entries are still being read from storage, the result of that read will be ignored.
     */
    void restore(long index) {
        delivered = index;
        fetching = false;
    }

    long applied() {
        return applied;
    }

    long outstandingBytes() {
        return outstandingBytes;
    }

    /**
     * Passes the entries up to {@code upTo} to the state machine. Stops early when the bytes that wait to be applied
     * reach their limit.
     */
    void advance(long upTo, Effects effects) {
        while (delivered < upTo && !fetching && outstandingBytes < bytesMax) {
            long freeBytes = bytesMax - outstandingBytes;
            List<Entry> entries = log.slice(delivered + 1, upTo, freeBytes);
            if (entries.isEmpty()) {
                fetching = true;
                effects.add(new Effect.Fetch(0, delivered + 1, upTo, freeBytes));
            } else {
                deliver(entries, effects);
            }
        }
    }

    /** Passes entries that were read back from storage to the state machine. */
    void fetched(List<Entry> entries, long upTo, Effects effects) {
        Entry first = entries.getFirst();
        if (!fetching || first.index() <= delivered) {
            // This fetch was requested before a snapshot was restored.
            return;
        }
        fetching = false;
        Entry last = entries.getLast();
        Invariant.check(
                first.index() == delivered + 1 && last.index() <= upTo && log.termAt(last.index()) == last.term(),
                "S5",
                () -> "fetched entries " + first.id() + " to " + last.id() + " for apply, expected the entries after "
                        + delivered + " up to " + upTo);
        deliver(entries, effects);
        advance(upTo, effects);
    }

    private void deliver(List<Entry> entries, Effects effects) {
        long bytes = Entry.bytes(entries);
        delivered = entries.getLast().index();
        outstanding.addLast(new Batch(delivered, bytes));
        outstandingBytes += bytes;
        effects.add(new Effect.Apply(entries));
    }

    /** Records that the state machine has applied all entries up to the index. */
    void applied(long index) {
        Invariant.check(
                index >= applied && index <= delivered,
                "S12",
                () -> "applied index " + index + " reported after " + applied + ", but entries were delivered up to "
                        + delivered);
        applied = index;
        while (!outstanding.isEmpty() && outstanding.peekFirst().lastIndex <= index) {
            outstandingBytes -= outstanding.removeFirst().bytes;
        }
    }
}
