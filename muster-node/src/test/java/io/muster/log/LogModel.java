package io.muster.log;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A reference model of the log, which applies one record at a time. */
final class LogModel {
    /** The state of one group: its hard state, its last compacted entry and the entries after it. */
    record State(HardState hardState, EntryId base, List<Entry> entries) {
        State {
            entries = List.copyOf(entries);
        }

        long last() {
            return base.index() + entries.size();
        }

        List<Entry> configs() {
            return entries.stream()
                    .filter(entry -> entry.kind() == EntryKind.CONFIG)
                    .toList();
        }
    }

    private final TreeMap<Integer, State> groups = new TreeMap<>();

    LogModel() {}

    LogModel(LogModel other) {
        groups.putAll(other.groups);
    }

    static final State EMPTY = new State(HardState.INITIAL, EntryId.ZERO, List.of());

    State of(int group) {
        return groups.getOrDefault(group, EMPTY);
    }

    /** Splits a write batch into single records, since a crash may keep any prefix of them. */
    static List<Write> records(List<Write> unit) {
        List<Write> records = new ArrayList<>();
        for (Write write : unit) {
            if (write instanceof Write.Append append) {
                for (Entry entry : append.entries()) {
                    records.add(new Write.Append(append.group(), append.sequence(), List.of(entry)));
                }
            } else {
                records.add(write);
            }
        }
        return records;
    }

    LogModel apply(List<Write> unit) {
        for (Write write : unit) {
            State old = of(write.group());
            List<Entry> entries = new ArrayList<>(old.entries);
            State next = switch (write) {
                case Write.Append append -> {
                    entries.addAll(append.entries());
                    yield new State(old.hardState, old.base, entries);
                }
                case Write.SaveHardState save -> new State(save.state(), old.base, entries);
                case Write.TruncateSuffix truncate -> {
                    entries.removeIf(entry -> entry.index() >= truncate.from());
                    yield new State(old.hardState, old.base, entries);
                }
                case Write.CompactPrefix compact -> {
                    EntryId base = compact.base();
                    boolean same = base.equals(old.base)
                            || entries.stream().anyMatch(entry -> entry.id().equals(base));
                    entries.removeIf(entry -> !same || entry.index() <= base.index());
                    yield new State(old.hardState, base, entries);
                }
            };
            groups.put(write.group(), next);
        }
        return this;
    }

    /** Returns whether groups 1 to 4 of a log match this model. */
    boolean heldBy(LogStore log) {
        for (int group = 1; group <= 4; group++) {
            State expected = of(group);
            Restored restored = log.restored(group);
            long first = expected.base.index() + 1;
            boolean same = restored.hardState().equals(expected.hardState)
                    && restored.terms().base().equals(expected.base)
                    && restored.terms().lastIndex() == expected.last()
                    && restored.configs().equals(expected.configs())
                    && log.read(group, first, Long.MAX_VALUE, Long.MAX_VALUE).equals(expected.entries);
            if (!same) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        groups.forEach((group, state) -> text.append(group)
                .append(": ")
                .append(state.hardState)
                .append(" last ")
                .append(state.last())
                .append("; "));
        return text.toString();
    }
}
