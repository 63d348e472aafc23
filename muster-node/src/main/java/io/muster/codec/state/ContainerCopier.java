package io.muster.codec.state;

import io.muster.LargeMap;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.CollectionForms;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.Graphs;
import io.muster.codec.shape.ReadBack;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.SortOrders;
import io.muster.codec.type.Containers;
import io.muster.codec.type.HashTables;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Copies a collection or map. Its content is its size, its {@link Form}, and its elements or keys and values. */
@SuppressWarnings("ReferenceEquality") // identity is what a restore must keep
final class ContainerCopier extends Copier {
    /** The classes whose instances cannot differ in their notes and tags. */
    private static final Set<Class<?>> UNIFORM = Set.of(
            LinkedList.class,
            ArrayDeque.class,
            LinkedHashSet.class,
            EnumMap.class,
            EnumSet.noneOf(Containers.Trait.class).getClass(),
            CopyOnWriteArrayList.class);

    /** The time to find the likeness of any other container, in copied values. */
    private static final int LIKENESS_VALUES = 4;

    private static final Form UNTAGGED = new Form(null, false, false, null);

    private final Containers.Kind<?> kind;
    private final Copier keys;
    private final @Nullable Copier values;

    // Examining a container takes much longer than copying a small one, so the results are kept by likeness.
    private final Map<Object, Examined> examined = new HashMap<>();
    private @Nullable Examined last;

    // The budget does not count the entries of a LargeMap, so one that many rows share is frozen and hashed only once.
    private final IdentityHashMap<LargeMap<?, ?>, Map<?, ?>> frozenMaps = new IdentityHashMap<>();
    private final IdentityHashMap<Map<?, ?>, Long> frozenDigests = new IdentityHashMap<>();

    /**
     * What the encoder would have asked the container.
     *
     * @param tag see {@link CollectionForms}
     * @param readsKeys whether the keys must be read back
     * @param frozen the entries of a {@link LargeMap}, which are then not on the tape
     */
    private record Form(
            @Nullable String tag,
            boolean readsKeys,
            boolean sorted,
            @Nullable Map<?, ?> frozen) {}

    private record Examined(@Nullable Object likeness, Occurrence occurrence, Form form) {}

    private record Likeness(Class<?> type, @Nullable Object detail, boolean flag) {}

    /** Creates the copier of a map, or of a collection if {@code values} is null. */
    ContainerCopier(
            Shape<Object> shape,
            Place place,
            Containers.Kind<?> kind,
            Shape<Object> keys,
            @Nullable Shape<Object> values) {
        super(shape, place);
        this.kind = kind;
        this.keys = part(keys, null);
        this.values = values == null ? null : part(values, null);
    }

    /** Returns whether a container is captured without visiting its elements. */
    static boolean freezes(Shape<?> shape, Object value) {
        return value instanceof LargeMap && Graphs.isDeferred(shape, value);
    }

    /** Returns a key that is equal only for containers with the same note and form, or null if none is known. */
    private @Nullable Object likeness(Object value) {
        Class<?> type = value.getClass();
        if (type == ArrayList.class || UNIFORM.contains(type)) {
            return type;
        }
        int size = Containers.size(value);
        if (size >= Packer.DEFERRED_MIN) {
            return null;
        }
        tape.charge(0, LIKENESS_VALUES + size);
        if (type == HashMap.class || type == HashSet.class || type == ConcurrentHashMap.class) {
            return new Likeness(type, HashTables.capacity(value), HashTables.followsFromContent(value));
        }
        if (type == TreeMap.class || type == TreeSet.class) {
            return Containers.comparator(value) == null ? type : null;
        }
        return type == LinkedHashMap.class || ContainerForms.isFixed(value)
                ? new Likeness(type, ContainerForms.of(value), false)
                : null;
    }

    @Override
    Object head(Object value, Object held) {
        Object likeness = place.root() || value != held || value == place.initial() ? null : likeness(value);
        if (likeness == null || last == null || !likeness.equals(last.likeness)) {
            last = examined.get(likeness);
        }
        if (last == null) {
            boolean readsKeys = !keys.plain
                    && (values != null || value instanceof Set || kind.sorted())
                    && SortOrders.comparator(value) == null;
            Form form = new Form(
                    CollectionForms.tag(value, place.initial(), kind), readsKeys, SortOrders.isSorted(value), null);
            last = new Examined(likeness, describe(value, held), form);
            if (likeness != null) {
                examined.put(likeness, last);
            }
            return last.occurrence;
        }
        if (likeness != ArrayList.class) {
            FieldNotes.requireKeys(shape, value);
        }
        Object head = last.occurrence.headOf(value);
        if (head != value && head != last.occurrence) {
            tape.charge(DESCRIBED_BYTES, 1);
        }
        return head;
    }

    @Override
    void copyContent(Object value) {
        Form form = last == null ? UNTAGGED : last.form;
        int size = values == null ? ((Collection<?>) value).size() : ((Map<?, ?>) value).size();
        tape.addNumber(size);
        if (freezes(shape, value)) {
            tape.add(new Form(
                    form.tag, false, false, frozenMaps.computeIfAbsent((LargeMap<?, ?>) value, LargeMap::freeze)));
            return;
        }
        tape.add(form);
        Tape.require(size
                == (values == null ? copyElements((Collection<?>) value) : copyEntries((Map<?, ?>) value, values)));
    }

    private int copyElements(Collection<?> elements) {
        int count = 0;
        if (elements.getClass() == ArrayList.class) {
            // Saves an iterator for each row.
            for (ArrayList<?> list = (ArrayList<?>) elements; count < list.size(); count++) {
                copyKey(list.get(count));
            }
        } else {
            for (Object element : elements) {
                copyKey(element);
                count++;
            }
        }
        return count;
    }

    private int copyEntries(Map<?, ?> map, Copier ofValues) {
        if (map.getClass() == HashMap.class && keys.plain && kind.nullKeys() && kind.nullValues()) {
            // Much faster than the iterator.
            map.forEach((key, value) -> {
                keys.tape.add(key);
                ofValues.copy(value, null);
            });
            return map.size();
        }
        // The encoder reorders the entries that an equal key hides.
        boolean mayHide = !keys.plain && place.notes() != null && Containers.hasNoOrder(map);
        int count = 0;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            Object value = entry.getValue();
            Tape.require((value != null || kind.nullValues()) && (!mayHide || map.get(entry.getKey()) == value));
            copyKey(entry.getKey());
            ofValues.copy(value, null);
            count++;
        }
        return count;
    }

    private void copyKey(@Nullable Object key) {
        Tape.require(key != null || kind.nullKeys());
        keys.copy(key, null);
    }

    @Override
    public int size() {
        return (int) tape.peekNumber();
    }

    @Override
    public void writeContent(Packer out, Occurrence.Visitor visitor) {
        int size = (int) tape.nextNumber();
        Form form = (Form) Objects.requireNonNull(tape.next());
        CollectionForms.writeTag(out, form.tag, values != null);
        if (values == null) {
            out.array(size);
        } else {
            out.map(size);
        }
        if (form.frozen == null) {
            for (int i = 0; i < size; i++) {
                if (form.readsKeys && out.readsBack()) {
                    keys.lookAhead(() -> readKeyBack(out, form.sorted));
                }
                keys.write(out, visitor);
                if (values != null) {
                    values.write(out, visitor);
                }
            }
        } else if (values != null && visitor.encodes()) {
            for (Map.Entry<?, ?> entry : form.frozen.entrySet()) {
                keys.shape.put(out, entry.getKey());
                values.shape.put(out, entry.getValue());
            }
        }
        out.end();
    }

    private void readKeyBack(Packer out, boolean sorted) {
        Object head = keys.tape.next();
        if (head != null) {
            // A key without a target is an immutable container or an empty array.
            Object target = Occurrence.of(head).target();
            ReadBack.key(out, keys.shape, target == null ? Collection.class : target.getClass(), keys.alone(), sorted);
        }
    }

    @Override
    long digestContent(int depth) {
        long sum = tape.nextNumber();
        Form form = (Form) Objects.requireNonNull(tape.next());
        if (form.frozen != null) {
            return frozenDigests.computeIfAbsent(form.frozen, map -> shape.digest(map, depth));
        }
        int below = Digests.below(depth);
        for (long left = sum; left > 0; left--) {
            long key = keys.digest(below);
            long digest = values == null ? key : Digests.then(key, values.digest(below));
            sum = kind.ordered() ? Digests.then(sum, digest) : sum + Digests.mix(digest);
        }
        return Digests.mix(sum);
    }
}
