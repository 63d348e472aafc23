package io.muster.codec.state;

import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.Graphs;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.NoteReader;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.OptionalShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Scalar;
import io.muster.codec.shape.Scalars;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.shape.SumShape;
import io.muster.codec.type.Containers;
import io.muster.codec.type.HashTables;
import io.muster.codec.type.Wrappers;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the {@link Note}s of a snapshot while its values are decoded. It belongs to one {@link Unpacker}. */
@SuppressWarnings("ReferenceEquality") // identity is what a restore must keep
final class Restorer implements NoteReader {
    private final Wrappers wrappers = new Wrappers();

    /** The shared objects that have been decoded, by id. */
    private final Map<Integer, Decoded> decoded = new HashMap<>();

    /** The constructor-created objects into which shared objects are to be decoded, by id. */
    private final Map<Integer, Object> initials = new HashMap<>();

    /** The collections and maps among the shared objects. */
    private final Set<Object> sharedContainers = Collections.newSetFromMap(new IdentityHashMap<>());

    // The notes of the field that is being read.
    private List<Note> notes = List.of();
    private @Nullable Subclasses subclasses;
    private long start;
    private int next;

    private boolean wantsContent;

    private record Decoded(Object object, Shape<?> shape) {}

    /**
     * Registers the initial object of a state field whose value is shared. The first reference to the value is then
     * decoded into that object, even if the reference is in another field.
     */
    void expect(List<Note> ofField, @Nullable Object initial) {
        Note first = ofField.isEmpty() ? Note.NONE : ofField.getFirst();
        if (initial != null && first.has(Note.INITIAL) && first.id() != 0) {
            initials.putIfAbsent(first.id(), wrappers.unwrap(initial).target());
        }
    }

    /** Sets the notes of the field that starts at the current position. */
    void begin(Unpacker in, List<Note> ofField, Subclasses ofState) {
        notes = ofField;
        subclasses = ofState;
        start = in.position();
        next = 0;
    }

    @Override
    public boolean hasNotes() {
        return !notes.isEmpty();
    }

    @Override
    public boolean hasReferences(long from, long to) {
        boolean found = false;
        for (; next < notes.size() && start + notes.get(next).position() < to; next++) {
            Note note = notes.get(next);
            found |= start + note.position() >= from && (note.id() != 0 || note.has(Note.SUBCLASS));
        }
        return found;
    }

    @Override
    public boolean isShared(Object container) {
        return sharedContainers.contains(container);
    }

    @Override
    public void share(Object container) {
        sharedContainers.add(unwrap(container).target());
    }

    @Override
    public Wrappers.Unwrapped unwrap(Object value) {
        return wrappers.unwrap(value);
    }

    @Override
    public boolean takeContentRequest() {
        boolean wanted = wantsContent;
        wantsContent = false;
        return wanted;
    }

    @Override
    public @Nullable Object read(Unpacker in, Shape<Object> shape, @Nullable Object initial) {
        long position = in.position() - start;
        // The notes of skipped values are passed over.
        while (next < notes.size() && notes.get(next).position() < position) {
            next++;
        }
        if (next == notes.size() || notes.get(next).position() != position || shape instanceof OptionalShape) {
            return shape.refill(in, initial);
        }
        Note note = notes.get(next++);
        Wrappers.Unwrapped model = initial == null ? null : wrappers.unwrap(initial);
        if (Shape.isContainer(shape) && model != null && constructorHasChanged(note, model)) {
            note = Note.NONE.at(position, note.id()).with(note.flags() & Note.INITIAL);
        }
        Decoded known = decoded.get(note.id());
        Object target = known != null && fits(shape, known) ? known.object() : null;
        if (target != null) {
            skip(
                    in,
                    note.has(Note.SUBCLASS) ? Objects.requireNonNull(subclasses).named(in, note.form(), shape) : shape,
                    target);
        } else if (note.has(Note.OMITTED)) {
            throw NoteReader.lostObject(in);
        } else {
            target = decode(in, shape, note, model);
        }
        if (target == null) {
            return null;
        }
        if (model != null
                && target == model.target()
                && (note.has(Note.INITIAL) || note.wrappers().equals(model.names()))) {
            return initial;
        }
        Object wrapped = Wrappers.wrap(target, note.wrappers());
        return declared(shape).isInstance(wrapped) ? wrapped : target;
    }

    /**
     * Returns whether the stored container was of the kind that the constructor created, but the current constructor
     * creates another kind.
     */
    private static boolean constructorHasChanged(Note note, Wrappers.Unwrapped model) {
        if (!note.has(Note.LIKE_INITIAL)) {
            return false;
        }
        if (note.form().equals(ContainerForms.VIEW)) {
            return !ContainerForms.isView(model.target());
        }
        boolean readOnly = ContainerForms.isFixedForm(note.form()) || Wrappers.areReadOnly(note.wrappers());
        if (readOnly || note.form().isEmpty()) {
            return readOnly && !ValueNotes.isReadOnly(model);
        }
        return note.capacity() > 0 && !note.form().equals(ContainerForms.of(model.target()));
    }

    /** Skips a value that exists already. In a graph it is decoded, because later references may lead into it. */
    private void skip(Unpacker in, Shape<Object> shape, Object existing) {
        if (!Graphs.isRead(in)) {
            in.skip();
        } else {
            wantsContent = Shape.isContainer(shape);
            Graphs.readAs(in, shape, existing, false);
            wantsContent = false;
        }
    }

    private @Nullable Object decode(
            Unpacker in, Shape<Object> declared, Note note, Wrappers.@Nullable Unwrapped model) {
        Shape<Object> shape = note.has(Note.SUBCLASS)
                ? Objects.requireNonNull(subclasses).named(in, note.form(), declared)
                : declared;
        Object home = note.has(Note.INITIAL) && model != null ? model.target() : initials.remove(note.id());
        Object value;
        if (model != null && note.form().equals(ContainerForms.VIEW)) {
            skip(in, shape, model.target());
            value = model.target();
        } else if (Shape.isContainer(shape)) {
            value = container(in, shape, note, model, home);
        } else {
            value = Graphs.readAs(in, shape, home, true);
            if (value instanceof Map.Entry<?, ?> entry && note.form().equals(ValueNotes.IMMUTABLE_ENTRY)) {
                value = new AbstractMap.SimpleImmutableEntry<>(entry);
            }
            if (value != null && home != null && home.getClass() == value.getClass() && shape.move(value, home)) {
                value = home;
            }
        }
        if (value != null && note.id() != 0) {
            decoded.putIfAbsent(note.id(), new Decoded(value, shape));
            if (Shape.isContainer(shape)) {
                sharedContainers.add(value);
            }
        }
        return value;
    }

    private @Nullable Object container(
            Unpacker in, Shape<Object> shape, Note note, Wrappers.@Nullable Unwrapped model, @Nullable Object home) {
        if (home != null && ContainerForms.isView(home)) {
            skip(in, shape, home);
            return home;
        }
        if (home == null && note.form().isEmpty()) {
            boolean refills = model != null && (note.wrappers().isEmpty() || note.has(Note.LIKE_INITIAL));
            return shape.refill(in, refills ? Objects.requireNonNull(model).target() : null);
        }
        wantsContent = true;
        Object content = shape.take(in);
        wantsContent = false;
        if (!(content instanceof Collection || content instanceof Map)) {
            return content;
        }
        if (!Graphs.isRead(in) || keys(shape).isPlain() || ContainerForms.isFixedForm(note.form())) {
            Object whole = filled(in, shape, note, model, home, content);
            in.noteSize(Containers.size(content), Containers.size(whole));
            return whole;
        }
        Object filled;
        try {
            filled = filled(in, shape, note, model, home, content);
        } catch (RuntimeException incompleteKey) {
            // A key cannot be hashed or compared without its links. The verification adds it, or fails.
            filled = filled(in, shape, note, model, home, content instanceof Map ? Map.of() : List.of());
        }
        Graphs.verifyLater(in, filled, content, note.capacity());
        return filled;
    }

    @SuppressWarnings("unchecked") // the content was decoded by the shape
    private static Object filled(
            Unpacker in,
            Shape<Object> shape,
            Note note,
            Wrappers.@Nullable Unwrapped model,
            @Nullable Object home,
            Object content) {
        boolean homeFits =
                home != null && (!note.wrappers().isEmpty() || declared(shape).isInstance(home));
        if (home != null && homeFits && ContainerForms.replaceContent(home, content, note.capacity())) {
            return home;
        }
        if (home == null
                && model != null
                && note.has(Note.REFILL)
                && note.wrappers().equals(model.names())
                && ContainerForms.replaceContent(model.target(), content, note.capacity())
                && HashTables.capacity(model.target()) == note.capacity()) {
            return model.target();
        }
        Object made = note.form().isEmpty() || note.form().equals(ContainerForms.VIEW)
                ? null
                : content instanceof Map<?, ?> map
                        ? ContainerForms.map(in, note.form(), note.capacity(), (Map<Object, Object>) map, keys(shape))
                        : ContainerForms.collection(
                                in, note.form(), note.capacity(), (Collection<Object>) content, keys(shape));
        if (made != null && declared(shape).isInstance(made)) {
            return made;
        }
        // The recorded form does not fit, because the declared type has changed. Use that type's default class.
        Object usual = shape.missing();
        return usual != null && ContainerForms.replaceContent(usual, content, 0) ? usual : content;
    }

    private static Shape<Object> keys(Shape<?> shape) {
        return switch (shape) {
            case CollectionShape collection -> collection.inner();
            case MapShape map -> map.key();
            default -> JsonLikeShape.INSTANCE;
        };
    }

    private static Class<?> declared(Shape<?> shape) {
        return switch (shape) {
            case CollectionShape collection -> collection.declared();
            case MapShape map -> map.declared();
            case ObjectShape object -> object.type();
            case RecordShape record -> record.type();
            case SumShape sum -> sum.type();
            case AtomicShape atomic -> atomic.type();
            case ArrayShape array -> array.element().arrayType();
            case Scalar<?> scalar -> Scalars.typeOf(scalar);
            default -> Object.class;
        };
    }

    /**
     * Returns whether a reference of the given shape can reuse an already decoded object. The declared type of either
     * reference may have changed since the snapshot.
     */
    private static boolean fits(Shape<?> shape, Decoded known) {
        return shape == known.shape() || (declared(shape).isInstance(known.object()) && related(shape, known.shape()));
    }

    private static boolean related(Shape<?> one, Shape<?> other) {
        if (one instanceof CollectionShape first && other instanceof CollectionShape second) {
            return related(first.inner(), second.inner());
        }
        if (one instanceof MapShape first && other instanceof MapShape second) {
            return related(first.key(), second.key()) && related(first.inner(), second.inner());
        }
        return declared(one).isAssignableFrom(declared(other))
                || declared(other).isAssignableFrom(declared(one));
    }
}
