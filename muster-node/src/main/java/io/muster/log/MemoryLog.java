package io.muster.log;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.Invariant;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An in-memory {@link LogStore} for tests and disposable state. It enforces the same rules as the disk log. Confined to
 * one thread.
 */
public final class MemoryLog implements LogStore {
    private static final class Group {
        private final GroupState state = new GroupState();
        // The entries that have not been compacted, in order.
        private final List<Entry> entries = new ArrayList<>();

        /** Converts a log index to a position in the group's in-memory list of entries. */
        private int placeOf(long index) {
            return (int) (index - 1 - state.terms().base().index());
        }

        void append(Entry entry) {
            state.append(entry);
            entries.add(entry);
        }

        void truncate(long from) {
            state.truncate(from);
            entries.subList(Math.min(placeOf(from), entries.size()), entries.size())
                    .clear();
        }

        void startAt(EntryId base) {
            int gone = placeOf(base.index() + 1);
            boolean same = state.startAt(base);
            entries.subList(0, same ? gone : entries.size()).clear();
        }
    }

    private final TreeMap<Integer, Group> groups = new TreeMap<>();
    private volatile LogStats stats = LogStats.ZERO;
    private boolean closed;
    // Whether the log is still usable; false after a write has violated an invariant.
    private boolean usable = true;

    /** Creates an empty log. */
    public MemoryLog() {}

    @Override
    public Restored restored(int group) {
        Group found = groups.get(group);
        return found == null ? Restored.empty() : found.state.restored();
    }

    @Override
    public SortedSet<Integer> groups() {
        return new TreeSet<>(groups.keySet());
    }

    @Override
    public void write(List<Write> writes) {
        checkOpen();
        if (writes.isEmpty()) {
            return;
        }
        usable = false;
        long entries = 0;
        for (Write write : writes) {
            Group group = groups.computeIfAbsent(write.group(), _ -> new Group());
            switch (write) {
                case Write.Append append -> {
                    append.entries().forEach(group::append);
                    entries += append.entries().size();
                }
                case Write.SaveHardState save -> group.state.harden(save.state());
                case Write.TruncateSuffix truncate -> group.truncate(truncate.from());
                case Write.CompactPrefix compact -> group.startAt(compact.base());
            }
        }
        usable = true;
        LogStats old = stats;
        stats = new LogStats(
                old.units() + 1,
                old.writes() + writes.size(),
                old.entries() + entries,
                0,
                0,
                0,
                0,
                0,
                old.entriesRead());
    }

    @Override
    public void forget(int group) {
        checkOpen();
        groups.remove(group);
    }

    @Override
    public void force() {
        checkOpen();
    }

    @Override
    public List<Entry> read(int group, long from, long to, long maxBytes) {
        checkOpen();
        Group found = groups.get(group);
        if (found == null || from <= found.state.terms().base().index()) {
            return List.of();
        }
        List<Entry> result = new ArrayList<>();
        long bytes = 0;
        long last = Math.min(to, found.state.terms().lastIndex());
        for (long index = from; index <= last; index++) {
            Entry entry = found.entries.get(found.placeOf(index));
            bytes += entry.bytes();
            if (bytes > maxBytes && !result.isEmpty()) {
                break;
            }
            result.add(entry);
        }
        return Collections.unmodifiableList(result);
    }

    @Override
    public long span(int group) {
        checkOpen();
        Group found = groups.get(group);
        return found == null
                ? 0
                : found.entries.stream().mapToLong(Entry::bytes).sum();
    }

    @Override
    public void mark() {
        checkOpen();
    }

    @Override
    public void prepare() {
        // A log in memory has no segments to prepare.
    }

    @Override
    public LogStats stats() {
        return stats;
    }

    @Override
    public void close() {
        closed = true;
    }

    private void checkOpen() {
        Invariant.check(!closed, "log", () -> "the log is used after it was closed");
        Invariant.check(usable, "log", () -> "the log is used after it rejected a write");
    }
}
