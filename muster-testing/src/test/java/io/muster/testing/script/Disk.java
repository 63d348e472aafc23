package io.muster.testing.script;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.TermRuns;
import io.muster.raft.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The disk of a scripted node: its durable content and its pending writes. */
final class Disk {
    /** A minimal in-memory log with a term and a vote. */
    static final class Log {
        private EntryId base = EntryId.ZERO;
        private final List<Entry> entries = new ArrayList<>();
        private HardState state = HardState.INITIAL;

        EntryId base() {
            return base;
        }

        /** Returns the entries after the base. */
        List<Entry> entries() {
            return entries;
        }

        HardState state() {
            return state;
        }

        /** Returns the recovered state of this log with the given term and vote. */
        Restored restored(HardState found) {
            TermRuns terms = new TermRuns();
            terms.startAt(base);
            entries.forEach(entry -> terms.add(entry.index(), entry.term()));
            List<Entry> configs = entries.stream()
                    .filter(entry -> entry.kind() == EntryKind.CONFIG)
                    .toList();
            return new Restored(found, terms, configs);
        }

        private void apply(Write write) {
            switch (write) {
                case Write.Append append -> entries.addAll(append.entries());
                case Write.TruncateSuffix cut -> entries.removeIf(entry -> entry.index() >= cut.from());
                case Write.SaveHardState save -> state = save.state();
                case Write.CompactPrefix compact -> {
                    EntryId next = compact.base();
                    boolean same = entries.stream().anyMatch(entry -> entry.id().equals(next)) || next.equals(base);
                    entries.removeIf(entry -> !same || entry.index() <= next.index());
                    base = next;
                }
            }
        }

        private void become(Log other) {
            base = other.base;
            entries.clear();
            entries.addAll(other.entries);
            state = other.state;
        }
    }

    private final Log durable = new Log();
    private final Log issued = new Log();
    private final Deque<Write> waiting = new ArrayDeque<>();

    Log durable() {
        return durable;
    }

    Log issued() {
        return issued;
    }

    Deque<Write> waiting() {
        return waiting;
    }

    void issue(Write write) {
        waiting.addLast(write);
        issued.apply(write);
    }

    /** Makes the oldest waiting write durable. */
    long force() {
        Write write = waiting.removeFirst();
        durable.apply(write);
        return write.sequence();
    }

    int crash(int kept) {
        for (int i = 0; i < kept; i++) {
            force();
        }
        int lost = waiting.size();
        waiting.clear();
        issued.become(durable);
        return lost;
    }

    List<Entry> read(long from, long to, long maxBytes) {
        List<Entry> found = new ArrayList<>();
        long bytes = 0;
        for (Entry entry : issued.entries) {
            if (entry.index() >= from && entry.index() <= to) {
                bytes += entry.bytes();
                if (!found.isEmpty() && bytes > maxBytes) {
                    break;
                }
                found.add(entry);
            }
        }
        return found;
    }
}
