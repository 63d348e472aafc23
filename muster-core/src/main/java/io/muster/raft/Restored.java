package io.muster.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state recovered from stable storage when a node starts.
 *
 * @param hardState newest term, vote and commit hint; the hint may be old, even below the base of the log
 * @param terms terms of all entries of the log, from which its base and its last index follow
 * @param configs the {@link EntryKind#CONFIG} entries of the log, in order; the voters must be known before any entry
 *     is read or applied. Only entries that the snapshot does not cover are kept, and none if the log does not hold the
 *     last entry of the snapshot
 * @param snapshot newest durable snapshot, null if there is none
 */
public record Restored(
        HardState hardState,
        TermRuns terms,
        List<Entry> configs,
        @Nullable SnapshotMark snapshot) {
    /**
     * Makes an immutable copy of {@code configs}, and checks that the saved commit index and the configuration entries
     * lie inside the log.
     */
    public Restored {
        configs = List.copyOf(configs);
        if (hardState.commit() > terms.lastIndex()) {
            throw new IllegalArgumentException("commit hint " + hardState.commit() + " is above the last index "
                    + terms.lastIndex() + ": acknowledged entries are missing from the log");
        }
        long before = terms.base().index();
        for (Entry config : configs) {
            if (config.kind() != EntryKind.CONFIG || config.index() <= before || !terms.holds(config.id())) {
                throw new IllegalArgumentException(
                        "entry is not a configuration of this log, or is out of order: " + config);
            }
            before = config.index();
        }
        if (snapshot != null && snapshot.last().index() >= terms.base().index()) {
            // A fetched snapshot may have become durable before the log was updated. If the log conflicts with it, the
            // log's configurations are discarded.
            EntryId end = snapshot.last();
            configs = terms.holds(end)
                    ? configs.stream()
                            .filter(each -> each.index() > end.index())
                            .toList()
                    : List.of();
        }
    }

    /**
     * Creates the state recovered from the storage of a node that has no snapshot.
     *
     * @param hardState the saved term, vote and commit index; the commit index may be out of date
     * @param terms terms of all entries of the log
     * @param configs the configuration entries of the log
     */
    public Restored(HardState hardState, TermRuns terms, List<Entry> configs) {
        this(hardState, terms, configs, null);
    }

    /**
     * Returns a copy with the given snapshot.
     *
     * @param found newest durable snapshot, null if there is none
     * @return the combined state of log and snapshot
     */
    public Restored with(@Nullable SnapshotMark found) {
        return new Restored(hardState, terms, configs, found);
    }

    /**
     * Returns the state of a new node.
     *
     * @return an empty log and no term
     */
    public static Restored empty() {
        return new Restored(HardState.INITIAL, new TermRuns(), List.of());
    }
}
