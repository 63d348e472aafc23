package io.muster.codec.state;

import io.muster.codec.StateFindings;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.Scalar;
import io.muster.codec.shape.Shape;
import io.muster.codec.type.Containers;
import io.muster.codec.type.Wrappers;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Examines the live values of one state field for their {@link Note}s. Confined to the thread that changes them. */
@SuppressWarnings("ReferenceEquality") // identity is what a restore must keep
final class FieldNotes {
    private final LiveState state;
    private final int index;
    private final StateField field;
    private final Wrappers wrappers;
    private final ValueNotes valueNotes;
    private final Set<Object> sharedInitials = Collections.newSetFromMap(new IdentityHashMap<>());

    FieldNotes(LiveState state, int index, Wrappers wrappers) {
        this.state = state;
        this.index = index;
        this.field = state.fields().get(index);
        this.wrappers = wrappers;
        this.valueNotes = new ValueNotes(wrappers);
    }

    void addSharedInitials(List<Object> objects) {
        sharedInitials.addAll(objects);
    }

    void report(String finding) {
        StateFindings.addChange(field.id() + ": " + finding);
    }

    void reportNullOptional() {
        report("an Optional that is null becomes empty. Initialize it with Optional.empty()");
    }

    /** Returns the container in a record's field if the accessor's result stands for it, and otherwise that result. */
    static Object held(Object value, @Nullable Object behindAccessor) {
        return behindAccessor != null && behindAccessor != value && size(behindAccessor) == size(value)
                ? behindAccessor
                : value;
    }

    Wrappers.Unwrapped unwrap(Shape<?> shape, Object value, Object held) {
        return Shape.isContainer(shape) ? wrappers.unwrap(held) : new Wrappers.Unwrapped(value, List.of());
    }

    Note note(
            Shape<?> shape,
            Object value,
            Object held,
            Wrappers.Unwrapped unwrapped,
            @Nullable Object initial,
            boolean root,
            Consumer<String> changes) {
        Note note = Shape.isContainer(shape)
                ? valueNotes.ofContainer(unwrapped, initialOf(value, initial, root), changes)
                : valueNotes.ofObject(shape, value, changes);
        if (note == Note.NONE && held.getClass() != value.getClass()) {
            // The encoded tag describes the accessor's result, so note the form of the field's own container.
            String form = ContainerForms.of(unwrapped.target());
            note = form == null ? note : Note.of(0, form);
        }
        return note;
    }

    /**
     * Describes a value for a copy. Refuses one with a finding, because only a survey of the live state knows in time
     * whether another reference restores it.
     */
    Occurrence describe(
            Shape<?> shape, Object value, Object held, @Nullable Object initial, boolean root, boolean inGraph) {
        boolean container = Shape.isContainer(shape);
        Wrappers.Unwrapped unwrapped = unwrap(shape, value, held);
        Object target = unwrapped.target();
        Note note = note(shape, value, held, unwrapped, initial, root, FieldNotes::refuse);
        requireKeys(shape, target);
        checkWrapper(held, FieldNotes::refuse);
        return new Occurrence(
                hasIdentity(target, container) ? target : null,
                note,
                unwrapped.names(),
                root,
                root && value == initial,
                container && ContainerForms.isView(target),
                inGraph);
    }

    /** A restore gives each reference a wrapper of its own, which matters if it is equal only to itself. */
    void checkWrapper(Object held, Consumer<String> changes) {
        if (wrappers.repeatsIdentity(held)) {
            changes.accept("a wrapped Collection that two places share becomes two that are not equal."
                    + " Wrap it as a List or a Set");
        }
    }

    /** Refuses to copy a set or map that cannot find one of its keys. */
    static void requireKeys(Shape<?> shape, Object target) {
        if (!hasPlainKeys(shape)) {
            ValueNotes.checkKeys(target, Integer.MAX_VALUE, FieldNotes::refuse);
        }
    }

    private static void refuse(String finding) {
        throw new Tape.Refused();
    }

    /** Returns the shape of a value's subclass, or {@code declared} if the state is saved to undo a write. */
    Shape<Object> subclass(Shape<Object> declared, Object value, boolean undoes) {
        return undoes ? declared : state.subclasses().of(value.getClass());
    }

    /** Returns whether a state field is final and holds plain elements that cannot be changed through it. */
    boolean isConstant(Shape<Object> shape, Object value, Wrappers.Unwrapped unwrapped) {
        boolean readOnly = unwrapped.readOnly()
                || ContainerForms.isImmutable(value)
                || (Wrappers.isWrapper(unwrapped.target()) && !Containers.isModifiable(value));
        return readOnly && field.isFinal() && value == state.initial(index) && !hasOccurrences(shape);
    }

    private ValueNotes.Initial initialOf(Object value, @Nullable Object initial, boolean root) {
        if (initial == null) {
            return new ValueNotes.Initial(null, false, false);
        }
        boolean refillable =
                value == initial || (root ? state.hasOwnInitial(index) : !sharedInitials.contains(initial));
        return new ValueNotes.Initial(wrappers.unwrap(initial), refillable, root);
    }

    /** Returns the number of elements of a container or array, and otherwise 0. */
    static int elements(Object value) {
        return value.getClass().isArray() ? Array.getLength(value) : Containers.size(value);
    }

    private static int size(Object value) {
        return value instanceof Map<?, ?> map ? map.size() : value instanceof Collection<?> all ? all.size() : -1;
    }

    static boolean hasIdentity(Object target, boolean container) {
        return container
                ? !ContainerForms.isImmutable(target)
                : !target.getClass().isArray() || Array.getLength(target) > 0;
    }

    static boolean hasPlainKeys(Shape<?> shape) {
        return switch (shape) {
            case CollectionShape collection -> collection.inner().isPlain();
            case MapShape map -> map.key().isPlain();
            default -> true;
        };
    }

    /** Returns whether a shape's values may contain occurrences, as defined by {@code Tracker.isOccurrence}. */
    static boolean hasOccurrences(Shape<?> shape) {
        return switch (shape) {
            case Scalar<?> _ -> false;
            case CollectionShape collection -> !collection.inner().isPlain();
            case MapShape map -> !map.key().isPlain() || !map.inner().isPlain();
            case ArrayShape array -> !array.inner().isPlain();
            case AtomicShape atomic -> hasOccurrences(atomic.inner());
            case ObjectShape object -> !object.members().arePlain();
            default -> !shape.isPlain();
        };
    }
}
