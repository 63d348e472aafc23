package io.muster.raft;

import java.util.List;

/**
 * An effect that changes stable storage. The writes of a replica are numbered from 1 and must become durable in that
 * order; {@link Input.Persisted} reports them by number. Numbers are never reused, so a late report for overwritten
 * entries cannot be mistaken for a report about their replacements (etcd's append ABA race).
 */
public sealed interface Write extends Effect {
    /**
     * Returns the group whose storage changes.
     *
     * @return the group id
     */
    int group();

    /**
     * Returns the sequence number of this write.
     *
     * @return a number that starts at 1 and increases by one
     */
    long sequence();

    /**
     * Adds entries at the end of the log.
     *
     * @param entries one or more consecutive entries
     */
    record Append(int group, long sequence, List<Entry> entries) implements Write {
        /** Makes an immutable copy of {@code entries}. */
        public Append {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Replaces term, vote and commit hint.
     *
     * @param state the new values
     */
    record SaveHardState(int group, long sequence, HardState state) implements Write {}

    /**
     * Removes the entry at an index and all later entries.
     *
     * @param from first removed index
     * @param term term of the leader whose log differs
     */
    record TruncateSuffix(int group, long sequence, long from, long term) implements Write {}

    /**
     * Compacts the log up to an entry that a durable snapshot covers. {@link TermRuns#startAt} defines which entries
     * remain. The result depends only on this record and the log, so storage and replay need no other information.
     *
     * @param base last entry that the snapshot covers
     */
    record CompactPrefix(int group, long sequence, EntryId base) implements Write {}
}
