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
    /** A configuration and its entry; the first one may lie before the log. */
    private record Placed(EntryId entry, Membership membership) {
        long index() {
            return entry.index();
        }
    }

    private final Deque<Placed> placed = new ArrayDeque<>();
    // the last of them: every step asks for it several times
    private Placed latest;

    /**
     * What a restart has found.
     *
     * @param base membership before the first entry of the log
     * @param covered entry up to which it is known to hold, {@link EntryId#ZERO} if it never was one
     * @param entries the configuration entries of the log
     */
    Configurations(Membership base, EntryId covered, List<Entry> entries) {
        latest = new Placed(covered, base);
        placed.addLast(latest);
        entries.forEach(this::appended);
    }

    /** The configuration in force. */
    Membership latest() {
        return latest.membership;
    }

    /** Entry of the configuration in force, or a later one up to which it holds. */
    EntryId latestEntry() {
        return latest.entry;
    }

    /** Index of the configuration in force. */
    long latestIndex() {
        return latestEntry().index();
    }

    /** The newest configuration up to a commit index. */
    Membership committed(long commit) {
        return latestIndex() <= commit ? latest() : at(commit);
    }

    /** Who they were by the entries up to an index; the oldest that is known if that is later. */
    Membership at(long index) {
        Membership found = placed.getFirst().membership;
        for (Placed each : placed) {
            if (each.index() <= index) {
                found = each.membership;
            }
        }
        return found;
    }

    /** Notes an entry if it is a configuration. */
    void appended(Entry entry) {
        if (entry.kind() == EntryKind.CONFIG && entry.index() > latestIndex()) {
            latest = new Placed(entry.id(), Membership.decode(entry.payload()));
            placed.addLast(latest);
        }
    }

    /** Everything from an index on was cut off. */
    void truncated(long from) {
        while (latestIndex() >= from) {
            placed.removeLast();
            latest = placed.getLast();
        }
    }

    /** Nobody will ask about what was before an index again. */
    void forgetBefore(long index) {
        while (placed.size() > 1 && second().index() <= index) {
            placed.removeFirst();
        }
    }

    private Placed second() {
        Iterator<Placed> oldest = placed.iterator();
        oldest.next();
        return oldest.next();
    }

    /** The log was replaced by a snapshot: no configuration of the replaced part is in force any more. */
    void replaced(Membership membership, EntryId last) {
        placed.clear();
        latest = new Placed(last, membership);
        placed.addLast(latest);
    }
}
