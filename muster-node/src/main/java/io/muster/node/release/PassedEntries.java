package io.muster.node.release;

import io.muster.node.state.ReleaseView;
import io.muster.node.state.ReplayInput;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.SnapshotMark;
import io.muster.release.Switch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The log entries that a standby has not applied since its newest snapshot, read back for a replay. Confined to its
 * caller.
 */
final class PassedEntries {
    private final ReleasedGroup group;
    private final long seal;
    private final long opened;
    private final @Nullable SnapshotMark from;
    private final long first;
    private final long last;
    private final List<Entry> entries = new ArrayList<>();
    private @Nullable CompletableFuture<List<Entry>> page;
    private @Nullable RecordedOutcomes outcomes;
    private long bytes;

    PassedEntries(ReleasedGroup group, ReleaseView view, Switch pending) {
        this.group = group;
        this.seal = pending.seal();
        this.opened = view.ledger().opened();
        this.from = group.newestSnapshot();
        this.first = from == null ? 1 : from.last().index() + 1;
        this.last = Math.max(seal, group.state().applied());
    }

    /**
     * Continues to read the log, and returns whether all entries and their recorded outcomes have been read.
     *
     * @throws IllegalStateException if they cannot be read
     */
    boolean read(Runnable wake) {
        if (page != null && page.isDone()) {
            List<Entry> found = page.resultNow();
            bytes += Entry.bytes(found);
            // The entries are on the heap already, and the state that they build needs as much again.
            if (found.isEmpty() || !group.heap().fitsAfterMeasuring(bytes)) {
                throw new IllegalStateException(
                        found.isEmpty()
                                ? "the log was compacted meanwhile. Try again"
                                : "the heap has no room for the writes to replay. Give this node more");
            }
            entries.addAll(found);
            page = null;
        }
        if (page == null && first + entries.size() <= last) {
            page = group.read(first + entries.size(), last);
            var _ = page.thenRun(wake);
        }
        if (page == null && outcomes == null) {
            outcomes = new RecordedOutcomes(group, entries, wake);
        }
        return outcomes != null && outcomes.collect();
    }

    /** Returns how often each write of the active release is among the entries. */
    SortedMap<String, Long> writes() {
        SortedMap<String, Long> writes = new TreeMap<>();
        for (Entry entry : entries) {
            if (entry.kind() == EntryKind.COMMAND && entry.index() > opened && entry.index() < seal) {
                ReplayInput.writesOf(entry, group.state().handler()).forEach(each -> writes.merge(each, 1L, Long::sum));
            }
        }
        return writes;
    }

    /** Returns the input of a replay, once {@link #read} has returned true. A call may take long. */
    ReplayInput input(ActiveOutline outline, ReleaseView view) {
        boolean same = outline.isSameBuild(view);
        return new ReplayInput(
                seal,
                from,
                entries,
                Objects.requireNonNull(outcomes)::at,
                same ? List.of() : outline.changed(view, writes().keySet()),
                same,
                outline.migrates(view));
    }
}
