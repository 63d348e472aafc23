package io.muster.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * Tracks the membership configurations in the log. The newest one takes effect when it is appended, committed or not;
 * if its entry is truncated, the previous one applies again (Raft thesis, section 4.1; S17). They are kept apart from
 * the log because they are still needed after their entries have left memory or been compacted.
 */
final class Configurations {
    /** A configuration and the id of its log entry. The entry of the oldest configuration may already be compacted. */
    private record Configuration(EntryId entry, Membership membership) {
        long index() {
            return entry.index();
        }
    }

    private final Deque<Configuration> history = new ArrayDeque<>();
    // The newest configuration, which is also the last element of history. It has its own field because the
    // replica reads it several times for every input.
    private Configuration latest;

    /**
     * Initializes the configurations from the recovered log.
     *
     * @param base membership before the first entry of the log
     * @param covered last entry to which {@code base} is known to apply, or {@link EntryId#ZERO}
     * @param entries the configuration entries of the log
     */
    Configurations(Membership base, EntryId covered, List<Entry> entries) {
        latest = new Configuration(covered, base);
        history.addLast(latest);
        entries.forEach(this::appended);
    }

    /** Returns the newest membership configuration, which is in force whether or not it is committed. */
    Membership latest() {
        return latest.membership;
    }

    /**
     * Returns the id of the log entry that holds the current configuration. If the configuration came from a snapshot,
     * returns the id of the snapshot's last entry.
     */
    EntryId latestEntry() {
        return latest.entry;
    }

    /** Returns the log index of the newest membership configuration, committed or not. */
    long latestIndex() {
        return latestEntry().index();
    }

    /** Returns the newest configuration at or before the commit index. */
    Membership committed(long commit) {
        return latestIndex() <= commit ? latest() : at(commit);
    }

    /** Returns the membership at an index, or the oldest known membership if the index precedes it. */
    Membership at(long index) {
        Membership found = history.getFirst().membership;
        for (Configuration each : history) {
            if (each.index() <= index) {
                found = each.membership;
            }
        }
        return found;
    }

    /** Records an appended entry if it is a configuration. */
    void appended(Entry entry) {
        if (entry.kind() == EntryKind.CONFIG && entry.index() > latestIndex()) {
            latest = new Configuration(entry.id(), Membership.decode(entry.payload()));
            history.addLast(latest);
        }
    }

    /**
     * Drops the membership configurations at log index {@code from} and later, because those entries were truncated.
     * The newest remaining configuration applies again.
     */
    void truncated(long from) {
        while (latestIndex() >= from) {
            history.removeLast();
            latest = history.getLast();
        }
    }

    /** Drops the configurations that were superseded at or before the index. */
    void forgetBefore(long index) {
        while (history.size() > 1 && second().index() <= index) {
            history.removeFirst();
        }
    }

    private Configuration second() {
        Iterator<Configuration> oldest = history.iterator();
        oldest.next();
        return oldest.next();
    }

    /**
     * Discards all known configurations and adopts the membership of a snapshot. Called when the snapshot, which ends
     * at the entry {@code last}, has replaced the whole log.
     */
    void replaced(Membership membership, EntryId last) {
        history.clear();
        latest = new Configuration(last, membership);
        history.addLast(latest);
    }
}
