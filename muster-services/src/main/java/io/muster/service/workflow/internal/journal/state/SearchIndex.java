package io.muster.service.workflow.internal.journal.state;

import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.SearchPages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The executions of one shard by attribute, type and state, each the latest start first. It is derived from the rows.
 * Apply changes it, and queries on many threads read it.
 */
final class SearchIndex {
    private static final String ALL = "";

    private final TreeMap<Bucket, NavigableSet<Item>> buckets = new TreeMap<>();

    /** An execution. Its attributes take no part in the order. */
    record Item(long started, RunKey key, SortedMap<String, String> attributes) implements Comparable<Item> {
        @Override
        public int compareTo(Item other) {
            return started != other.started ? Long.compare(other.started, started) : key.compareTo(other.key);
        }
    }

    private record Bucket(String attribute, String type, WorkflowState state) implements Comparable<Bucket> {
        @Override
        public int compareTo(Bucket other) {
            int order = attribute.compareTo(other.attribute);
            order = order != 0 ? order : type.compareTo(other.type);
            return order != 0 ? order : state.compareTo(other.state);
        }
    }

    /** Returns the estimated heap bytes of the index entries for some attributes. */
    static long weight(SortedMap<String, String> attributes) {
        return attributes.isEmpty()
                ? 0
                : names(attributes).stream()
                        .mapToLong(name -> 300L + 2L * name.length())
                        .sum();
    }

    private static List<String> names(SortedMap<String, String> attributes) {
        return attributes.entrySet().stream()
                .map(each -> each.getKey() + '=' + each.getValue())
                .toList();
    }

    void add(Item item, WorkflowState state) {
        add(new Bucket(ALL, item.key().type(), state), item);
        if (!item.attributes().isEmpty()) {
            names(item.attributes())
                    .forEach(name -> add(new Bucket(name, item.key().type(), state), item));
        }
    }

    private void add(Bucket bucket, Item item) {
        buckets.computeIfAbsent(bucket, _ -> new TreeSet<>()).add(item);
    }

    void remove(Item item, WorkflowState state) {
        remove(new Bucket(ALL, item.key().type(), state), item);
        if (!item.attributes().isEmpty()) {
            names(item.attributes())
                    .forEach(name -> remove(new Bucket(name, item.key().type(), state), item));
        }
    }

    private void remove(Bucket bucket, Item item) {
        buckets.computeIfPresent(bucket, (_, items) -> items.remove(item) && items.isEmpty() ? null : items);
    }

    private SortedMap<Bucket, NavigableSet<Item>> bucketsOf(String attribute) {
        WorkflowState first = Collections.min(List.of(WorkflowState.values()));
        return buckets.subMap(new Bucket(attribute, "", first), new Bucket(attribute + '\0', "", first));
    }

    private List<NavigableSet<Item>> matching(String attribute, WorkflowSearch search, String typePrefix) {
        return bucketsOf(attribute).entrySet().stream()
                .filter(each -> each.getKey().type().startsWith(typePrefix))
                .filter(each -> search.type() == null
                        || search.type().equals(each.getKey().type()))
                .filter(each -> search.state() == null
                        || search.state() == each.getKey().state())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the first matches after the cursor. It scans the index of the rarest attribute, and tests the others. */
    List<RunKey> find(WorkflowSearch search, int max) {
        return find(search, "", max);
    }

    /** Like the other {@code find}, among the types whose names have a prefix. */
    List<RunKey> find(WorkflowSearch search, String typePrefix, int max) {
        SearchPages.Position position = SearchPages.after(search);
        Item after = new Item(position.started(), new RunKey(position.type(), position.key()), search.attributes());
        long since = SearchPages.millis(search.since(), 0);
        List<NavigableSet<Item>> candidates = names(search.attributes()).stream()
                .map(name -> matching(name, search, typePrefix))
                .min(Comparator.comparingLong(
                        sets -> sets.stream().mapToLong(NavigableSet::size).sum()))
                .orElseGet(() -> matching(ALL, search, typePrefix));
        List<Item> found = new ArrayList<>();
        for (NavigableSet<Item> items : candidates) {
            int end = found.size() + max;
            // A loop, because a stream would first count the elements of the tail set.
            for (Item item : items.tailSet(after, false)) {
                if (found.size() == end || item.started() < since) {
                    break;
                }
                if (item.attributes().entrySet().containsAll(search.attributes().entrySet())) {
                    found.add(item);
                }
            }
        }
        return found.stream().sorted().limit(max).map(Item::key).toList();
    }

    /** Returns whether the filters of a search select an execution. */
    static boolean selects(WorkflowSearch search, Item item, WorkflowState state) {
        return (search.type() == null || search.type().equals(item.key().type()))
                && (search.state() == null || search.state() == state)
                && item.started() >= SearchPages.millis(search.since(), 0)
                && item.started() < SearchPages.millis(search.before(), Long.MAX_VALUE)
                && item.attributes().entrySet().containsAll(search.attributes().entrySet());
    }

    List<WorkflowSearch.Count> counts() {
        return bucketsOf(ALL).entrySet().stream()
                .map(each -> new WorkflowSearch.Count(
                        each.getKey().type(),
                        each.getKey().state(),
                        each.getValue().size()))
                .toList();
    }
}
