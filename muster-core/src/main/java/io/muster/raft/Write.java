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
     * Returns the position of this write among the storage writes of its replica.
     *
     * @return 1 for the first write, 2 for the second, and so on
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
     * Asks storage to replace the saved term, vote and commit index. The saved commit index may lag behind the real
     * one; it only saves work after a restart.
     *
     * @param state the new values
     */
    record SaveHardState(int group, long sequence, HardState state) implements Write {}

    /**
     * Asks storage to remove the log entry at an index and all later entries, because they conflict with the leader's
     * log.
     *
     * @param from first removed index
     * @param term term of that leader
     */
    record TruncateSuffix(int group, long sequence, long from, long term) implements Write {}

    /**
     * Removes the log entries up to and including {@code base}, which a durable snapshot covers. If the log does not
     * contain {@code base}, all entries are removed; see {@link TermRuns#startAt}. Storage can therefore execute this
     * write, or repeat it during recovery, without reading the snapshot.
     *
     * @param base last entry that the snapshot covers
     */
    record CompactPrefix(int group, long sequence, EntryId base) implements Write {}
}
