package io.muster.codec.shape;

import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Containers;
import io.muster.codec.type.HashTables;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.Wrappers;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Restores an object from a snapshot through the constructor that takes its fields. That constructor expects the
 * application's original arguments, but receives the stored field values, which it may reject or change. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is what a restore must keep
final class ConstructorRestore {

    private final Members members;
    private final MemberAccess.Factory factory;
    private final List<Field> fields;
    private final MemberAccess.@Nullable Factory blank;

    /** Creates an instance. {@code fields} lists each member's field, or is empty if the fields cannot be assigned. */
    ConstructorRestore(Class<?> type, Members members, MemberAccess.Factory factory, List<Field> fields) {

        this.members = members;
        this.factory = factory;
        this.fields = fields;
        this.blank = fields.isEmpty() ? null : BlankInstances.withoutConstructor(type);
    }

    /**
     * Creates the object from the decoded values of its members.
     *
     * @param stored for each member, whether the snapshot contains it
     * @param assigns whether the stored values replace those that the constructor has derived from them
     * @throws RuntimeException what the constructor throws, if the object cannot be created without it
     */
    Object make(@Nullable NoteReader notes, @Nullable Object[] values, boolean[] stored, boolean assigns) {
        Object made;
        try {
            made = construct(values);
        } catch (RuntimeException e) {
            // A write may have given the fields values that the constructor rejects, so try to bypass it.
            if (blank == null || !all(stored)) {
                throw e;
            }
            return members.set(blank.make(), values);
        }
        for (int i = 0; notes != null && assigns && i < fields.size(); i++) {
            Members.Member member = members.member(i);
            MemberAccess.Setter setter = member.setter();
            if (setter != null && stored[i] && !keeps(notes, i, member.getter().get(made), values[i])) {
                setter.set(made, values[i]);
            }
        }
        return made;
    }

    /** Returns whether the object is of a class that cannot be created without its constructor. */
    boolean needsConstructor() {
        return blank == null && !fields.isEmpty();
    }

    /** Returns whether the constructor has kept the values of the stored members. */
    boolean holds(Object made, @Nullable Object[] values, boolean[] stored) {
        return IntStream.range(0, values.length)
                .allMatch(i -> !stored[i]
                        || Objects.deepEquals(
                                values[i], members.member(i).getter().get(made)));
    }

    /** Counts the elements of each member before the constructor can remove any. Returns null if there are none. */
    long @Nullable [] sizes(@Nullable Object[] values) {
        long[] sizes = null;
        for (int i = 0; i < values.length; i++) {
            long size = size(members.member(i).shape(), values[i]);
            if (size > 0) {
                sizes = sizes == null ? new long[values.length] : sizes;
                sizes[i] = size;
            }
        }
        return sizes;
    }

    /** Records in the unpacker whether the constructor has removed elements. */
    void compareSizes(Unpacker in, long @Nullable [] sizes, Object made) {
        for (int i = 0; sizes != null && i < sizes.length; i++) {
            Members.Member member = members.member(i);
            // Looks at the field first, because an accessor may make a copy.
            MemberAccess.Getter field = member.field();
            if (sizes[i] > 0 && (field == null || size(member.shape(), field.get(made)) < sizes[i])) {
                in.noteSize(sizes[i], size(member.shape(), member.getter().get(made)));
            }
        }
    }

    /** Counts the elements of a container, and of the containers directly nested in it. */
    private static long size(Shape<?> shape, @Nullable Object value) {
        if (shape instanceof MapShape of && value instanceof Map<?, ?> map) {
            return sizeOfAll(of.inner(), map.values());
        }
        return shape instanceof CollectionShape of && value instanceof Collection<?> all
                ? sizeOfAll(of.inner(), all)
                : 0;
    }

    private static long sizeOfAll(Shape<?> inner, Collection<?> all) {
        return Shape.isContainer(inner)
                ? all.stream().mapToLong(each -> 1 + size(inner, each)).sum()
                : all.size();
    }

    static boolean all(boolean[] stored) {
        for (boolean each : stored) {
            if (!each) {
                return false;
            }
        }
        return true;
    }

    private Object construct(@Nullable Object[] values) {
        try {
            return factory.make(values);
        } catch (RuntimeException e) {
            // Retry with modifiable copies: a constructor may sort or filter a collection argument in place.
            @Nullable Object[] copies = new @Nullable Object[values.length];
            boolean copied = false;
            for (int i = 0; i < values.length; i++) {
                copies[i] = modifiable(members.member(i).shape(), values[i]);
                copied |= copies[i] != values[i];
            }
            if (!copied) {
                throw e;
            }
            return factory.make(copies);
        }
    }

    /** Returns a value in which all directly nested collections and maps are modifiable. */
    @SuppressWarnings("NullAway") // a copy is of the kind that decoding makes for these elements
    private static @Nullable Object modifiable(Shape<?> shape, @Nullable Object value) {
        boolean fixed = value != null && (ContainerForms.isFixed(value) || Wrappers.isWrapper(value));
        if (shape instanceof CollectionShape of
                && value instanceof Collection<?> elements
                && (fixed || Shape.isContainer(of.inner()))) {
            Collection<Object> copy = of.kind().make().apply(Containers.comparator(value));
            elements.forEach(element -> copy.add(modifiable(of.inner(), element)));
            return copy;
        }
        if (shape instanceof MapShape of
                && value instanceof Map<?, ?> entries
                && (fixed || Shape.isContainer(of.inner()))) {
            Map<Object, Object> copy = of.kind().make().apply(Containers.comparator(value));
            entries.forEach((key, each) -> copy.put(key, modifiable(of.inner(), each)));
            return copy;
        }
        return value;
    }

    /**
     * Returns whether a field can keep {@code own}, the collection or map that the constructor assigned, and if so
     * gives it the decoded content. Keeping it is preferred, because it may be sorted, and a transient field may refer
     * to it.
     */
    private boolean keeps(NoteReader notes, int member, @Nullable Object own, @Nullable Object decoded) {
        if (own == decoded) {
            return true;
        }
        if (own == null
                || decoded == null
                || !Shape.isContainer(members.member(member).shape())
                || !(decoded instanceof Collection || decoded instanceof Map)) {
            return false;
        }
        Wrappers.Unwrapped made = notes.unwrap(own);
        Wrappers.Unwrapped read = notes.unwrap(decoded);
        if (notes.isShared(read.target())) {
            return false;
        }
        String form = ContainerForms.of(made.target());
        boolean alike =
                made.names().equals(read.names()) && (form == null || form.equals(ContainerForms.of(read.target())));
        if (!alike) {
            // Snapshots of Muster versions without notes record neither wrappers nor immutability.
            boolean synchronizes = !made.names().isEmpty() && !made.readOnly();
            return !notes.hasNotes()
                    && (synchronizes || Modifier.isFinal(fields.get(member).getModifiers()))
                    && own.equals(decoded);
        }
        if (form == null) {
            // The constructor's container may be a view of the decoded one, so it must not be cleared.
            return sameSequence(own, decoded);
        }
        int capacity = HashTables.capacity(read.target());
        return (sameSequence(own, decoded) && HashTables.capacity(made.target()) == capacity)
                || refills(made.target(), read.target(), capacity);
    }

    private static boolean refills(Object target, Object content, int capacity) {
        return target != content
                && ContainerForms.replaceContent(target, content, capacity)
                && (capacity == 0 || !HashTables.isHashTable(target) || HashTables.capacity(target) == capacity);
    }

    private static boolean sameSequence(Object one, Object other) {
        return sequence(one).equals(sequence(other));
    }

    private static List<?> sequence(Object container) {
        return new ArrayList<>(
                container instanceof Map<?, ?> map
                        ? map.entrySet()
                        : container instanceof Collection<?> elements ? elements : List.of(container));
    }
}
