package io.muster.raft;

import java.util.List;

/**
 * The in-memory view of the log: the terms of all entries, and the newest entries themselves. Older entries are fetched
 * from stable storage on demand, so memory use does not grow with the log.
 */
final class LogTail {
    /** The bytes of recent entries that stay in memory anyway. A new leader sends them to a slower follower. */
    private static final long RECENT_BYTES = 256 << 10;

    private final TermRuns terms;
    private final long bytesMax;
    // A ring buffer of the newest size entries.
    private Entry[] ring = new Entry[64];
    private int head;
    private int size;
    private long bytes;

    LogTail(TermRuns terms, long bytesMax) {
        this.terms = terms.copy();
        this.bytesMax = bytesMax;
    }

    /** Returns whether the entry is in the log or is the last compacted entry. */
    boolean containsEntry(EntryId entry) {
        return terms.holds(entry);
    }

    /** Returns the id of the last compacted entry, or {@code EntryId.ZERO} if the log has never been compacted. */
    EntryId base() {
        return terms.base();
    }

    long lastIndex() {
        return terms.lastIndex();
    }

    EntryId last() {
        return terms.last();
    }

    long termAt(long index) {
        return terms.termAt(index);
    }

    EntryId lastAtOrBelow(EntryId bound) {
        return terms.lastAtOrBelow(bound.index(), bound.term());
    }

    void append(Entry entry) {
        terms.add(entry.index(), entry.term());
        if (size == ring.length) {
            grow();
        }
        ring[(head + size) & (ring.length - 1)] = entry;
        size++;
        bytes += entry.bytes();
    }

    void truncateFrom(long from) {
        while (size > 0 && terms.lastIndex() >= from) {
            int at = (head + size - 1) & (ring.length - 1);
            bytes -= ring[at].bytes();
            clear(at);
            size--;
            terms.truncateFrom(terms.lastIndex());
        }
        terms.truncateFrom(from);
    }

    /**
     * Discards the entries up to and including {@code base}. If the log does not contain that entry, discards all
     * entries; see {@link TermRuns#startAt}.
     */
    void startAt(EntryId base) {
        boolean all = !terms.holds(base);
        while (size > 0 && (all || firstInMemory() <= base.index())) {
            dropFirst();
        }
        terms.startAt(base);
    }

    /**
     * Evicts the oldest log entries from memory until the rest fit in {@code bytesMax}. Entries after the index {@code
     * durable} are always kept, because they are not safely on disk yet.
     */
    void trim(long durable) {
        while (bytes > bytesMax && size > 0 && firstInMemory() <= durable) {
            dropFirst();
        }
    }

    /**
     * Evicts the entries up to {@code unneeded}, which must be durable, except for the most recent ones. If they stayed
     * until the next snapshot, the collector would copy them in each young collection.
     */
    void release(long unneeded) {
        while (size > 0 && firstInMemory() <= unneeded && bytes - ring[head].bytes() >= RECENT_BYTES) {
            dropFirst();
        }
    }

    private void dropFirst() {
        bytes -= ring[head].bytes();
        clear(head);
        head = (head + 1) & (ring.length - 1);
        size--;
    }

    /**
     * Returns the entries from {@code from} to {@code to} that fit the byte limit, but at least one.
     *
     * @return the entries, or an empty list if the first one is not in memory
     */
    List<Entry> slice(long from, long to, long maxBytes) {
        if (from < firstInMemory() || from > lastIndex()) {
            return List.of();
        }
        if (from == Math.min(to, lastIndex())) {
            // The common case. The list is immutable, so callers need not copy it.
            return List.of(at(from));
        }
        int count = 0;
        long sum = 0;
        for (long last = Math.min(to, lastIndex()); from + count <= last; count++) {
            sum += at(from + count).bytes();
            if (count > 0 && sum > maxBytes) {
                break;
            }
        }
        Entry[] entries = new Entry[count];
        for (int i = 0; i < count; i++) {
            entries[i] = at(from + i);
        }
        return List.of(entries);
    }

    private Entry at(long index) {
        return ring[(head + (int) (index - firstInMemory())) & (ring.length - 1)];
    }

    private long firstInMemory() {
        return terms.lastIndex() - size + 1;
    }

    private void grow() {
        Entry[] larger = new Entry[ring.length * 2];
        for (int i = 0; i < size; i++) {
            larger[i] = ring[(head + i) & (ring.length - 1)];
        }
        ring = larger;
        head = 0;
    }

    @SuppressWarnings("NullAway") // Only free slots of the ring hold null.
    private void clear(int at) {
        ring[at] = null;
    }
}
