package io.muster.cli;

import io.muster.codec.view.LineOutcome;
import io.muster.json.Json;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Counts the outcomes of an import for each field, collection and entity type. */
final class ImportReport {
    private static final int ENTRIES_SHOWN = 20;
    private static final int KEY_MAX = 100;

    private final Map<String, Map<LineOutcome, Long>> counts = new LinkedHashMap<>();
    private final Map<LineOutcome, List<String>> examples = new EnumMap<>(LineOutcome.class);
    private final Set<String> differing = new LinkedHashSet<>();
    private final Set<String> differingLists = new LinkedHashSet<>();
    private final Map<String, Map<?, ?>> endsOfCutLists = new LinkedHashMap<>();

    private final Set<String> changes = new TreeSet<>();
    private final Map<String, Long> presentElements = new HashMap<>();
    private final Set<String> restartedLists = new TreeSet<>();

    /** The counts of one source. {@code kept} entries differ from the file. */
    public record Row(String target, long added, long replaced, long unchanged, long kept, long expired) {}

    void add(Map<?, ?> entry, LineOutcome outcome) {
        String source = InputLines.sourceOf(entry);
        counts.computeIfAbsent(source, _ -> new EnumMap<>(LineOutcome.class)).merge(outcome, 1L, Long::sum);
        boolean element = entry.containsKey("positional");
        boolean byValue = entry.containsKey("occurrence");
        if (element && !byValue && outcome == LineOutcome.UNCHANGED) {
            presentElements.merge(source, positionOf(entry) + 1, Math::max);
        } else if (element && outcome.writes() && (byValue || positionOf(entry) == 0)) {
            restartedLists.add(source);
        }
        if (element && (outcome == LineOutcome.REPLACED || endsOfCutLists.containsKey(source))) {
            endsOfCutLists.put(source, entry);
        }
        if (outcome == LineOutcome.KEPT && (element || !entry.containsKey("key"))) {
            differing.add(source);
            differingLists.add(element ? source : "");
            return;
        }
        List<String> shown = examples.computeIfAbsent(outcome, _ -> new ArrayList<>());
        if (shown.size() <= ENTRIES_SHOWN) {
            String key = entry.containsKey("key") ? " " + Json.write(entry.get("key")) : "";
            shown.add(
                    shown.size() == ENTRIES_SHOWN
                            ? "and more"
                            : source + key.substring(0, Math.min(key.length(), KEY_MAX)));
        }
    }

    private static long positionOf(Map<?, ?> element) {
        return element.get("key") instanceof Number position ? position.longValue() : -1;
    }

    void addChanges(List<String> sentences) {
        changes.addAll(sentences);
    }

    /** Returns whether an entry is an element that its list had in its place. */
    boolean wasPresent(Map<?, ?> entry) {
        return entry.containsKey("positional")
                && !entry.containsKey("occurrence")
                && positionOf(entry) < presentElements.getOrDefault(InputLines.sourceOf(entry), 0L);
    }

    /** Returns the lists and queues that lack the file's first element, or differ from the file. */
    Set<String> listsWithoutBeginning() {
        Set<String> all = new TreeSet<>(restartedLists);
        differingLists.stream().filter(source -> !source.isEmpty()).forEach(all::add);
        return all;
    }

    /** Names the entries and fields that differ from the file, and stay. */
    List<String> kept() {
        return Stream.concat(differing.stream(), examples.getOrDefault(LineOutcome.KEPT, List.of()).stream())
                .toList();
    }

    /** Returns whether an entry is an element of a list that differs from the file. */
    boolean isOfDifferingList(Map<?, ?> entry) {
        return entry.containsKey("positional") && differingLists.contains(InputLines.sourceOf(entry));
    }

    /** Returns the file's last element of each list that is cut at a difference. */
    List<Map<?, ?>> endsOfCutLists() {
        return List.copyOf(endsOfCutLists.values());
    }

    boolean hasDifferingLists() {
        return differingLists.stream().anyMatch(source -> !source.isEmpty());
    }

    /** Returns whether a single value or a list has stayed although it differs. */
    boolean hasDifferingFields() {
        return !differing.isEmpty();
    }

    boolean hasAdded() {
        return examples.containsKey(LineOutcome.ADDED);
    }

    /** Returns the number of entries that were added or replaced. */
    long written() {
        return rows().stream().mapToLong(row -> row.added + row.replaced).sum();
    }

    private List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        counts.forEach((source, of) -> rows.add(new Row(
                source,
                of.getOrDefault(LineOutcome.ADDED, 0L),
                of.getOrDefault(LineOutcome.REPLACED, 0L),
                of.getOrDefault(LineOutcome.UNCHANGED, 0L),
                of.getOrDefault(LineOutcome.KEPT, 0L),
                of.getOrDefault(LineOutcome.EXPIRED, 0L))));
        return rows;
    }

    void print(Output output, boolean dryRun) {
        output.table(rows(), "target", "added", "replaced", "unchanged", "kept", "expired");
        changes.forEach(output::note);
        for (LineOutcome outcome : dryRun ? List.of(LineOutcome.ADDED, LineOutcome.REPLACED) : List.<LineOutcome>of()) {
            examples.getOrDefault(outcome, List.of())
                    .forEach(
                            entry -> output.note("would be " + outcome.name().toLowerCase(Locale.ROOT) + ": " + entry));
        }
        examples.getOrDefault(LineOutcome.KEPT, List.of())
                .forEach(entry -> output.note("differs from the file, and is kept: " + entry));
        differing.forEach(source -> output.note("muster: " + source + " differs from the file, and is kept"));
        if (hasDifferingFields() || examples.containsKey(LineOutcome.KEPT)) {
            output.note("pass --overwrite to take the file's values. It cuts a list at its first difference, and"
                    + " replaces no queue, no final immutable field, and no entity that has a stored call");
        }
        if (dryRun) {
            output.note("nothing was written");
        }
    }
}
