package io.muster.node.state;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** How the replay of another release's writes compares with what that release did. Confined to one thread at a time. */
public final class ReplayFindings {
    static final String DROPPED = "dropped: ";
    static final String CHANGED = "changed: ";
    static final String UNCHECKED = "unchecked: ";

    private final SortedMap<String, Long> calls = new TreeMap<>();

    /** Counts one call of each write. The label is empty for calls that the replay has run. */
    void add(String label, List<String> writes) {
        writes.forEach(write -> calls.merge(label + write, 1L, Long::sum));
    }

    /** Returns the numbers of calls, as {@link io.muster.Administration#forceRelease} does. */
    public SortedMap<String, Long> calls() {
        return new TreeMap<>(calls);
    }

    /** Returns the findings that contradict what callers were told, each with its number of calls. */
    public List<String> losses() {
        return calls.entrySet().stream()
                .filter(each ->
                        each.getKey().startsWith(DROPPED) || each.getKey().startsWith(CHANGED))
                .map(each -> each.getKey() + " (" + each.getValue() + ")")
                .toList();
    }
}
