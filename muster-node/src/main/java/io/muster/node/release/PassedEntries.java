package io.muster.node.release;

import io.muster.apply.Envelope;
import io.muster.node.state.ReleaseView;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.release.Switch;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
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
     * Continues to read the log, and returns whether all entries have been read.
     *
     * @throws IllegalStateException if they cannot be read
     */
    boolean read(Runnable wake) {
        if (page != null && page.isDone()) {
            List<Entry> found = page.resultNow();
            bytes += Entry.bytes(found);
            if (found.isEmpty() || bytes > Runtime.getRuntime().maxMemory() / 4) {
                throw new IllegalStateException(
                        found.isEmpty()
                                ? "the log was compacted meanwhile. Try again"
                                : "the writes to replay exceed a quarter of the heap. Give this node more");
            }
            entries.addAll(found);
            page = null;
        }
        if (page == null && first + entries.size() <= last) {
            page = group.read(first + entries.size(), last);
            var unused = page.thenRun(wake);
        }
        return page == null;
    }

    /** Returns how often each write of the active release is among the entries. */
    SortedMap<String, Long> writes() {
        SortedMap<String, Long> writes = new TreeMap<>();
        for (Entry entry : entries) {
            if (entry.kind() == EntryKind.COMMAND && entry.index() > opened && entry.index() < seal) {
                Envelope.commands(entry.payload().toArray())
                        .forEach(each -> writes.merge(describe(each), 1L, Long::sum));
            }
        }
        return writes;
    }

    private String describe(byte[] command) {
        try {
            return group.state().handler().describe(command);
        } catch (RuntimeException e) {
            return "a malformed command";
        }
    }

    /**
     * Builds a base by applying the entries with this node's code. {@code changed} tells whether that code may apply
     * some write differently from the active release.
     */
    CompletableFuture<List<Payload>> replay(boolean changed, LongConsumer running) {
        return group.tasks().baseOfReplay(seal, from, entries, changed, running);
    }
}
