package io.muster.codec.view;

import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.state.StateField;
import io.muster.codec.state.ValueCount;
import io.muster.codec.type.Containers;
import io.muster.codec.type.Wrappers;
import io.muster.codec.view.FieldImport.Entry;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Merges imported entries into one state field. The log holds such merges, so their results must not change. */
@SuppressWarnings({"unchecked", "NullAway"}) // the values have the types of the shapes, which may allow null
public final class FieldMerge {
    private final StateField field;
    private final Shape<?> shape;
    private final List<Entry> entries;

    FieldMerge(StateField field, Shape<?> shape, List<Entry> entries) {
        this.field = field;
        this.shape = shape;
        this.entries = entries;
    }

    /** The outcomes of the entries, and the action that brings them about. */
    public record Plan(List<LineOutcome> outcomes, Runnable change) {}

    /** Compares the entries with the field of an instance, and changes nothing. */
    public Plan plan(Object instance, boolean overwrite) {
        Object present = FieldView.of(field, instance).value();
        if (entries.stream().anyMatch(Entry::whole)) {
            return ofValue(instance, present, overwrite);
        } else if (shape instanceof ArrayShape array) {
            return ofArray(instance, array, present, overwrite);
        }
        Object container = present != null ? present : Objects.requireNonNull(shape.missing());
        boolean modifiable = present != null && isModifiable(present);
        // A bean that replaces an immutable container on each write gets a modifiable copy.
        Supplier<Object> target = () -> modifiable ? container : copyOf(container, instance);
        Plan plan = container instanceof Map || container instanceof Set
                ? ofKeys(container, target, overwrite)
                : ofElements((Collection<Object>) container, target, overwrite);
        if (!modifiable && field.isFinal()) {
            List<LineOutcome> kept = plan.outcomes.stream()
                    .map(outcome -> outcome.writes() ? LineOutcome.KEPT : outcome)
                    .toList();
            return new Plan(kept, () -> {});
        }
        return plan.outcomes.stream().anyMatch(LineOutcome::writes) ? plan : new Plan(plan.outcomes, () -> {});
    }

    private static boolean isModifiable(Object container) {
        return Containers.isModifiable(container)
                && !ContainerForms.isFixed(container)
                && !ContainerForms.isView(container)
                && !(Wrappers.isWrapper(container)
                        && new Wrappers().unwrap(container).readOnly());
    }

    private Object copyOf(Object container, Object instance) {
        Object content = new Wrappers().unwrap(container).target();
        Object copy = switch (content) {
            case SortedMap<?, ?> map when container instanceof Map -> new TreeMap<>(map.comparator());
            case SortedSet<?> set when container instanceof Set -> new TreeSet<>(set.comparator());
            default -> Objects.requireNonNull(shape.missing());
        };
        if (copy instanceof Map<?, ?> map) {
            ((Map<Object, Object>) map).putAll((Map<?, ?>) container);
        } else {
            ((Collection<Object>) copy).addAll((Collection<?>) container);
        }
        FieldView.assign(field, instance, copy);
        return copy;
    }

    private Plan ofValue(Object instance, @Nullable Object present, boolean overwrite) {
        Entry last = entries.getLast();
        long digest = FieldImport.digest(shape, present);
        boolean equal = digest == FieldImport.digest(shape, last.value());
        int elements = ValueCount.elements(shape, present);
        boolean absent =
                present == null || (elements == 0 && !field.isFinal()) || Objects.equals(last.initial(), digest);
        // The line of a container is null or empty, and an import removes no entries.
        boolean replaces = overwrite && elements < 0;
        LineOutcome outcome = last.whole() ? LineOutcome.of(equal || !absent, equal, replaces) : LineOutcome.KEPT;
        List<LineOutcome> outcomes = new ArrayList<>();
        for (Entry entry : entries.subList(0, entries.size() - 1)) {
            boolean repeated = entry.whole()
                    && FieldImport.digest(shape, entry.value()) == FieldImport.digest(shape, last.value());
            outcomes.add(repeated && outcome != LineOutcome.KEPT ? LineOutcome.UNCHANGED : LineOutcome.KEPT);
        }
        outcomes.add(outcome);
        return new Plan(outcomes, outcome.writes() ? () -> FieldView.assign(field, instance, last.value()) : () -> {});
    }

    /** An element that is null, zero or false counts as absent. */
    private Plan ofArray(Object instance, ArrayShape array, @Nullable Object present, boolean overwrite) {
        int length = present == null ? 0 : Array.getLength(present);
        Object blank = Array.get(Array.newInstance(array.element(), 1), 0);
        List<LineOutcome> outcomes = new ArrayList<>();
        for (Entry entry : entries) {
            boolean inside = entry.position() < length;
            Object element = inside ? Array.get(present, entry.position()) : blank;
            boolean equal = inside && isEqual(array.inner(), element, entry.value());
            outcomes.add(LineOutcome.of(equal || !Objects.equals(element, blank), equal, overwrite));
        }
        int needed = entries.stream().mapToInt(Entry::position).max().orElse(-1) + 1;
        if (needed > length + entries.size()) {
            // The file has a gap, or this is only a trial of a later part of it.
            return new Plan(outcomes, () -> {
                throw new IllegalArgumentException("the array would have a gap. Give all its elements in order");
            });
        }
        return new Plan(outcomes, () -> {
            Object target = needed > length ? Array.newInstance(array.element(), needed) : present;
            if (needed > length && present != null) {
                System.arraycopy(present, 0, target, 0, length);
            }
            written(outcomes).forEach(entry -> Array.set(target, entry.position(), entry.value()));
            FieldView.assign(field, instance, target);
        });
    }

    private Plan ofKeys(Object container, Supplier<Object> target, boolean overwrite) {
        boolean isMap = container instanceof Map;
        Shape<?> keys = shape instanceof MapShape map ? map.key() : ((CollectionShape) shape).inner();
        Collection<Object> known = isMap ? ((Map<Object, Object>) container).keySet() : (Collection<Object>) container;
        // An object without equals is found only by its content.
        Map<Long, Object> byContent = new HashMap<>();
        if (!keys.isPlain()) {
            known.forEach(key -> byContent.put(FieldImport.digest(keys, key), key));
        }
        List<Object> twins = entries.stream()
                .map(entry -> byContent.isEmpty()
                        ? entry.key()
                        : byContent.getOrDefault(FieldImport.digest(keys, entry.key()), entry.key()))
                .toList();
        Map<Object, Object> values = isMap ? valuesOf((Map<Object, Object>) container, twins) : Map.of();
        List<LineOutcome> outcomes = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            boolean present = contains(known, twins.get(i));
            boolean equal = present
                    && (shape instanceof MapShape map
                            ? isEqual(map.inner(), values.get(twins.get(i)), entry.value())
                            : keys.isPlain() || byContent.containsKey(FieldImport.digest(keys, entry.key())));
            outcomes.add(LineOutcome.of(present, equal, overwrite));
        }
        return new Plan(outcomes, () -> {
            Object into = target.get();
            for (int i = 0; i < entries.size(); i++) {
                if (outcomes.get(i).writes() && into instanceof Map<?, ?> map) {
                    ((Map<Object, Object>) map).put(twins.get(i), entries.get(i).value());
                } else if (outcomes.get(i).writes()) {
                    ((Collection<Object>) into).remove(twins.get(i));
                    ((Collection<Object>) into).add(entries.get(i).value());
                }
            }
        });
    }

    private static boolean contains(Collection<Object> keys, @Nullable Object key) {
        return key == null ? keys.stream().anyMatch(Objects::isNull) : keys.contains(key);
    }

    /** A lookup in a {@code LinkedHashMap} may move the entry, which would change this replica alone. */
    private static Map<Object, Object> valuesOf(Map<Object, Object> map, List<Object> keys) {
        Object target = Wrappers.isWrapper(map) ? new Wrappers().unwrap(map).target() : map;
        if (!(target instanceof LinkedHashMap) || keys.stream().noneMatch(map::containsKey)) {
            return map;
        }
        Map<Object, Object> found = new HashMap<>();
        keys.forEach(key -> found.put(key, null));
        map.forEach(found::replace);
        return found;
    }

    private Plan ofElements(Collection<Object> container, Supplier<Object> target, boolean overwrite) {
        Shape<?> inner = ((CollectionShape) shape).inner();
        List<ListMerge.Element> elements = new ArrayList<>();
        for (Entry entry : entries) {
            // The elements of a set have no position.
            int occurrence = entry.position() < 0 ? Math.max(1, entry.occurrence()) : entry.occurrence();
            int position = entry.position() < 0 ? Integer.MAX_VALUE : entry.position();
            elements.add(new ListMerge.Element(FieldImport.digest(inner, entry.value()), position, occurrence));
        }
        List<Object> present = container instanceof RandomAccess && container instanceof List<Object> list
                ? list
                : Arrays.asList(container.toArray());
        ListMerge merge =
                ListMerge.of(present.size(), i -> FieldImport.digest(inner, present.get(i)), elements, overwrite);
        return new Plan(merge.outcomes(), () -> {
            Collection<Object> into = (Collection<Object>) target.get();
            Iterator<Integer> indexes = merge.indexes().iterator();
            if (merge.indexes().getFirst() == into.size()
                    && merge.indexes().getLast()
                            == into.size() + merge.indexes().size() - 1
                    && merge.indexes().stream().sorted().toList().equals(merge.indexes())) {
                written(merge.outcomes()).forEach(entry -> into.add(entry.value()));
                return;
            }
            List<Object> all = new ArrayList<>(present.subList(0, merge.retained()));
            written(merge.outcomes()).forEach(entry -> all.add(indexes.next(), entry.value()));
            into.clear();
            into.addAll(all);
        });
    }

    private List<Entry> written(List<LineOutcome> outcomes) {
        List<Entry> written = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            if (outcomes.get(i).writes()) {
                written.add(entries.get(i));
            }
        }
        return written;
    }

    private static boolean isEqual(Shape<?> shape, @Nullable Object present, @Nullable Object imported) {
        return FieldImport.digest(shape, present) == FieldImport.digest(shape, imported);
    }
}
