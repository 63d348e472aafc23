package io.muster.service.workflow.internal.journal.state;

import io.muster.service.internal.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The unread signals of one execution, during apply. */
record SignalBuffer(JournalTables tables, RunKey key) {
    private SortedMap<Long, String> unread() {
        return tables.unread(key);
    }

    /** Returns the name of each signal, oldest first. */
    List<String> names() {
        SortedMap<Long, String> unread = unread();
        return unread.isEmpty() ? List.of() : List.copyOf(unread.values());
    }

    /** Returns the oldest signals, as many as fit a size. */
    List<JournalTables.Signal> oldest(long maxBytes) {
        List<JournalTables.Signal> found = new ArrayList<>();
        long bytes = 0;
        for (long number : unread().keySet()) {
            JournalTables.Signal signal = tables.signals.require(new JournalTables.SignalKey(key, number));
            bytes += signal.value().size();
            if (bytes > maxBytes) {
                break;
            }
            found.add(signal);
        }
        return List.copyOf(found);
    }

    boolean full() {
        return unread().size() >= JournalTables.SIGNALS_MAX;
    }

    void add(String name, Bytes value) {
        put(tables.serials.next(), name, value);
    }

    /** Makes a signal the oldest one again. */
    void putBack(String name, Bytes value) {
        put(unread().isEmpty() ? 0 : unread().firstKey() - 1, name, value);
    }

    private void put(long number, String name, Bytes value) {
        tables.signals.put(new JournalTables.SignalKey(key, number), new JournalTables.Signal(name, value));
    }

    /** Removes the oldest signal of a name, and returns its value or null. */
    @Nullable
    Bytes take(String name) {
        for (Map.Entry<Long, String> unread : unread().entrySet()) {
            if (unread.getValue().equals(name)) {
                var signal = tables.signals.remove(new JournalTables.SignalKey(key, unread.getKey()));
                return Objects.requireNonNull(signal).value();
            }
        }
        return null;
    }

    void clear() {
        for (long number : List.copyOf(unread().keySet())) {
            tables.signals.remove(new JournalTables.SignalKey(key, number));
        }
    }
}
