package io.muster.codec.state;

import io.muster.codec.shape.CollectionForms;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Scalar;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.type.Containers;
import io.muster.codec.type.HashTables;
import io.muster.codec.type.Wrappers;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which {@link Note} one value needs to behave the same after a restore, and reports a value for which no note
 * suffices. Confined to one thread.
 */
@SuppressWarnings("ReferenceEquality") // identity is what a restore must keep
final class ValueNotes {
    /** The form of a map entry whose value cannot be set. */
    static final String IMMUTABLE_ENTRY = "SimpleImmutableEntry";

    private static final String USE_THE_CONSTRUCTOR = "Create it in the initializer of a field and never replace it";
    private static final Class<?> ENTRY_OF = Map.entry(0, 0).getClass();

    /** The instances of a class that its own constants hold, with the names of these constants. */
    private static final ClassValue<Map<Object, String>> CONSTANTS = new ClassValue<>() {
        @Override
        @SuppressWarnings("IdentityHashMapUsage") // used only for lookups
        protected Map<Object, String> computeValue(Class<?> type) {
            Map<Object, String> constants = new IdentityHashMap<>();
            for (Field field : type.getDeclaredFields()) {
                int modifiers = field.getModifiers();
                if (Modifier.isStatic(modifiers)
                        && Modifier.isFinal(modifiers)
                        && field.getType().isAssignableFrom(type)) {
                    try {
                        field.setAccessible(true);
                        constants.put(field.get(null), type.getSimpleName() + "." + field.getName());
                    } catch (IllegalAccessException e) {
                        throw new IllegalStateException(e);
                    }
                }
            }
            return constants;
        }
    };

    private final Wrappers wrappers;

    ValueNotes(Wrappers wrappers) {
        this.wrappers = wrappers;
    }

    /**
     * The initial content of the field that holds a value, as the constructor assigned it.
     *
     * @param object the initial object without its wrappers; null if there is none
     * @param refillable whether decoding may fill that object, because nothing else can refer to it
     * @param exact whether the object comes from the instance being saved, and not from a sample instance of its class
     */
    record Initial(Wrappers.@Nullable Unwrapped object, boolean refillable, boolean exact) {}

    /** Returns the note for a value that is neither a collection nor a map. */
    Note ofObject(Shape<?> shape, Object value, Consumer<String> changes) {
        Class<?> type = value.getClass();
        if (shape instanceof Scalar && value instanceof Date && type != Date.class) {
            changes.accept("a " + type.getName() + " becomes a java.util.Date. Store an Instant or a LocalDate");
        }
        if (shape instanceof RecordShape record && record.type() == Map.Entry.class) {
            if (type == ENTRY_OF || type == AbstractMap.SimpleImmutableEntry.class) {
                return Note.of(0, IMMUTABLE_ENTRY);
            }
            if (type != AbstractMap.SimpleEntry.class) {
                changes.accept("an entry no longer follows its map. Store the key, or Map.entry(key, value)");
            }
        }
        if (Subclasses.extensible(shape) != null && RecordShape.hasIdentity(type)) {
            String constant = CONSTANTS.get(type).get(value);
            if (constant != null && !isSingleton(shape, type)) {
                changes.accept("the constant " + constant
                        + " becomes a copy that is not equal to it. Use an enum or a record");
            }
        }
        return Subclasses.isSubclass(shape, value) ? Note.of(Note.SUBCLASS, type.getName()) : Note.NONE;
    }

    /** Returns the instances of the declared class itself that {@link #ofObject} may report. */
    static Set<Object> constants(Shape<?> shape, Class<?> type) {
        return Subclasses.extensible(shape) != null && RecordShape.hasIdentity(type) && !isSingleton(shape, type)
                ? CONSTANTS.get(type).keySet()
                : Set.of();
    }

    private static boolean isSingleton(Shape<?> declared, Class<?> type) {
        Subclasses all =
                declared instanceof ObjectShape object ? object.subclasses() : ((RecordShape) declared).subclasses();
        Shape<?> own = Subclasses.extensible(declared) == type ? declared : all.storable(type);
        return own instanceof ObjectShape object && object.singleton() != null;
    }

    /** Returns the note for a collection or map. */
    Note ofContainer(Wrappers.Unwrapped value, Initial initial, Consumer<String> changes) {
        Object target = value.target();
        Object model = initial.object() == null ? null : initial.object().target();

        boolean sameClass = model != null
                && model.getClass() == target.getClass()
                && Objects.requireNonNull(initial.object()).names().equals(value.names());
        if (sameClass && ContainerForms.isView(target)) {
            if (target != model) {
                changes.accept(detached(target));
            }
            return target == model ? Note.of(Note.LIKE_INITIAL, ContainerForms.VIEW) : explicit(value, initial, "");
        }
        boolean fixed = ContainerForms.isFixed(target) || (Wrappers.isWrapper(target) && isReadOnly(target));
        boolean refilled =
                sameClass && !fixed && initial.refillable() && sortsAlike(target, Objects.requireNonNull(model));
        if (refilled) {
            checkComparator(target, Objects.requireNonNull(model), initial.exact(), changes);
            // A replaced hash table needs a note, because the constructor's table may have grown and cannot shrink.
            boolean replacedTable = initial.exact() && target != model && HashTables.isHashTable(target);
            if (!replacedTable
                    && HashTables.followsFromContent(target)
                    && (target == model
                            || ContainerForms.isAccessOrdered(target) == ContainerForms.isAccessOrdered(model))) {
                return value.readOnly() ? explicit(value, initial, "") : Note.NONE;
            }
        }
        String form = ContainerForms.of(target);
        if (form == null
                && value.names().isEmpty()
                && Containers.isSorted(target.getClass())
                && !(sameClass && sortsAlike(target, Objects.requireNonNull(model)))) {
            // No note is needed, because the encoder will reject this container's custom comparator.
            return Note.NONE;
        }
        if (form == null) {
            return withoutForm(value, initial, changes);
        }
        boolean tagSuffices = !sameClass
                && value.names().isEmpty()
                && form.equals(CollectionForms.name(target))
                && HashTables.followsFromContent(target);
        if (tagSuffices) {
            return Note.NONE;
        }
        Note note = explicit(value, initial, form);
        return refilled && !initial.exact() && note.capacity() > 0 ? note.with(Note.REFILL) : note;
    }

    private Note withoutForm(Wrappers.Unwrapped value, Initial initial, Consumer<String> changes) {
        Object target = value.target();
        if (Wrappers.isWrapper(target) && wrappers.wrapsImmutable(target)) {
            String form = target instanceof Map
                    ? "Map.of"
                    : target instanceof Set
                            ? "Set.of"
                            : findsNull((Collection<?>) target) ? "Stream.toList" : "List.of";
            return explicit(value, initial, form).within(Wrappers.nameOf(target));
        }
        String name = target.getClass().getName();
        if (ContainerForms.isView(target) || (name.startsWith("java.") && name.matches(".*\\$.*(Sub|Reverse).*"))) {
            changes.accept(detached(target));
        } else if (Containers.comparator(target) != null) {
            changes.accept("a " + name + " loses its comparator. " + USE_THE_CONSTRUCTOR);
        } else {
            changes.accept("a " + name + " becomes a plain collection or map of the JDK. " + USE_THE_CONSTRUCTOR
                    + ", or use a class such as ArrayList, ArrayDeque, TreeSet or LinkedHashMap");
        }
        return value.names().isEmpty() ? Note.NONE : new Note(0, 0, 0, "", 0, value.names());
    }

    /** Returns whether a collection can be searched for null. */
    private static boolean findsNull(Collection<?> collection) {
        try {
            var _ = collection.contains(null);
            return true;
        } catch (NullPointerException e) {
            return false;
        }
    }

    private static String detached(Object view) {
        return "a view of another collection (" + view.getClass().getName()
                + ") becomes a copy. Store a copy, or create" + " the view where it is used";
    }

    private Note explicit(Wrappers.Unwrapped value, Initial initial, String form) {
        Wrappers.Unwrapped model = initial.object();
        boolean like = model != null
                && (isReadOnly(value)
                        ? isReadOnly(model)
                        : model.target().getClass() == value.target().getClass());
        int capacity = form.isEmpty() ? 0 : HashTables.capacity(value.target());
        return new Note(0, 0, like ? Note.LIKE_INITIAL : 0, form, capacity, value.names());
    }

    /** Returns whether nothing can be added to a container. */
    static boolean isReadOnly(Wrappers.Unwrapped container) {
        return container.readOnly() || isReadOnly(container.target());
    }

    private static boolean isReadOnly(Object container) {
        return !Containers.isModifiable(container);
    }

    private static boolean sortsAlike(Object container, Object model) {
        return CollectionForms.orderOf(container).equals(CollectionForms.orderOf(model));
    }

    private static void checkComparator(Object container, Object model, boolean exact, Consumer<String> changes) {
        Comparator<?> own = Containers.comparator(container);
        Comparator<?> restored = Containers.comparator(model);
        // Compare a sample's comparator by class: each run of a constructor creates a new composed comparator.
        if (own != null
                && restored != null
                && (exact ? !own.equals(restored) : own.getClass() != restored.getClass())) {
            changes.accept("a " + container.getClass().getSimpleName() + " gets the comparator that the constructor"
                    + " gives its field. Call clear() instead of replacing it, or keep one comparator in a constant");
        }
    }

    /** Reports a set or map that cannot find one of its own keys. A restore would repair it on this replica only. */
    static void checkKeys(Object container, int limit, Consumer<String> changes) {
        Collection<?> keys =
                container instanceof Map<?, ?> map ? map.keySet() : container instanceof Set<?> set ? set : List.of();
        boolean found;
        try {
            found = keys.stream().limit(limit).allMatch(keys::contains);
        } catch (RuntimeException | StackOverflowError e) {
            // The key could be hashed and compared when it was added. If it now has a cycle, the encoder reports that.
            found = false;
        }
        if (!found) {
            changes.accept(
                    "a key has changed since it was added, and is found again. Remove a key before you change it");
        }
    }
}
