package io.muster.log;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Invariant;
import io.muster.raft.Restored;
import io.muster.raft.TermRuns;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored Raft state of one group, with the rules that every change must obey. It is independent of the storage
 * layout, so the in-memory log, the disk log, recovery and custom logs all enforce the same rules. Each method throws
 * {@link io.muster.raft.InvariantViolation} for an illegal change. This class is not thread-safe.
 */
public final class GroupState {
    private final TermRuns terms = new TermRuns();
    // The configuration entries in the log, kept in memory because a starting replica needs them.
    private final List<Entry> configs = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;

    /** Creates the state of a new Raft group, with no term, vote or log entries. */
    public GroupState() {}

    /**
     * Creates the state of a recovered group, whose entries are then added with {@link #append(Entry)}.
     *
     * @param hardState the group's current term, vote and last saved commit index
     * @param base the entry after which the log starts
     */
    public GroupState(HardState hardState, EntryId base) {
        this.hardState = hardState;
        terms.startAt(base);
    }

    /**
     * {@return the group's current term, vote and last saved commit index, or {@link HardState#INITIAL} if none was
     * saved}
     */
    public HardState hardState() {
        return hardState;
    }

    /**
     * Returns the terms of all entries, which also give the bounds of the log.
     *
     * @return the live object, which must not be modified
     */
    public TermRuns terms() {
        return terms;
    }

    /**
     * Returns the group's hard state, the terms of its entries and its configuration entries, for {@link
     * LogStore#restored}.
     *
     * @return a copy that later changes do not affect
     */
    public Restored restored() {
        return new Restored(hardState, terms.copy(), configs);
    }

    /**
     * Appends an entry.
     *
     * @param entry the entry, which must continue the log
     */
    public void append(Entry entry) {
        append(entry.index(), entry.term());
        if (entry.kind() == EntryKind.CONFIG) {
            configured(entry);
        }
    }

    /**
     * Records the index and term of the next log entry. For a configuration entry, the caller must then call {@link
     * #configured}.
     */
    void append(long index, long term) {
        terms.add(index, term);
    }

    /** Adds the entry that was just appended to the group's list of configuration (membership) entries. */
    void configured(Entry config) {
        configs.add(config);
    }

    /**
     * Replaces the group's Raft hard state: its current term, its vote and its last saved commit index.
     *
     * @param next the new state; it must not lower the term or change the vote within a term
     */
    public void harden(HardState next) {
        HardState old = hardState;
        Invariant.check(next.term() >= old.term(), "S12", () -> "term decreases from " + old + " to " + next);
        Invariant.check(
                next.term() > old.term() || old.votedFor() == 0 || next.votedFor() == old.votedFor(),
                "S12",
                () -> "second vote in a term: " + old + ", then " + next);
        Invariant.check(
                next.commit() <= terms.lastIndex(),
                "S13",
                () -> "commit hint " + next.commit() + " above the last index " + terms.lastIndex());
        hardState = next;
    }

    /**
     * Removes the entries from an index onward.
     *
     * @param from the first index to remove; it must not be committed
     */
    public void truncate(long from) {
        Invariant.check(
                from > hardState.commit(),
                "S14",
                () -> "truncation from " + from + " but " + hardState.commit() + " is committed");
        Invariant.check(from >= 1, "S14", () -> "truncation from " + from);
        cut(from);
    }

    private void cut(long from) {
        terms.truncateFrom(from);
        configs.removeIf(config -> config.index() >= from);
    }

    /**
     * Adds {@code count} consecutive entries of one term during recovery. It is used for entries written before the
     * newest checkpoint. They replace any entries already recovered from that index on. Entries that do not continue
     * the log are ignored, because they were later truncated or compacted.
     *
     * @return the index of the first added entry, or 0 if all were ignored
     */
    long found(long index, int count, long term) {
        long first = Math.max(index, terms.base().index() + 1);
        boolean counts = first < index + count && first <= terms.lastIndex() + 1 && term >= terms.termAt(first - 1);
        if (!counts) {
            return 0;
        }
        cut(first);
        terms.add(first, term);
        terms.extendTo(index + count - 1);
        return first;
    }

    /**
     * Adds a configuration entry that recovery has read to the group's list of configurations. Does nothing if the
     * entry is already listed or is no longer in the log.
     */
    void foundConfig(Entry config) {
        boolean counts = config.index() > terms.base().index() && terms.termAt(config.index()) == config.term();
        boolean known = !configs.isEmpty() && configs.getLast().index() >= config.index();
        if (counts && !known) {
            configured(config);
        }
    }

    /**
     * Discards any recovered entries after {@code last}, which the log's newest checkpoint names as the group's last
     * entry. Returns whether the group's log now ends with exactly that entry.
     */
    boolean endsAt(EntryId last) {
        cut(last.index() + 1);
        return terms.last().equals(last);
    }

    /**
     * Compacts the group's log so that it starts just after {@code base}.
     *
     * @param base last entry that a snapshot covers
     * @return true if the log contained {@code base}, so the later entries were kept; false if all entries were
     *     discarded
     */
    public boolean startAt(EntryId base) {
        boolean same = terms.holds(base);
        Invariant.check(
                same || hardState.commit() <= base.index(),
                "S14",
                () -> "the log cannot start after " + base + ", which it lacks, but " + hardState.commit()
                        + " is committed");
        terms.startAt(base);
        configs.removeIf(config -> !same || config.index() <= base.index());
        return same;
    }
}
