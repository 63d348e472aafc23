package io.muster.codec.state;

import io.muster.Sensitive;
import io.muster.codec.CopyBudget;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.shape.KeptMembers;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.ReadBack;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ShapeWalk;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.type.Containers;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.Wrappers;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A state field of an object, with its id, accessors and codec. */
public final class StateField {
    /**
     * The estimated bytes from which a field is hashed later, because hashing them would delay writes for milliseconds.
     */
    private static final int HASHED_LATER_MIN = 1 << 20;

    private static final int HASHED_BYTES_PER_COPIED_VALUE = 4;

    private final StoredNames owner;
    private final StoredNames names;
    private final String storedId;
    private final long idDigest;
    private final Field field;
    private final MemberAccess.Getter getter;
    private final TypeCodec<Object> codec;
    private final boolean copyable;

    StateField(Field field, TypeCodec<Object> codec) {
        this.owner = StoredNames.of(field.getDeclaringClass());
        this.names = StoredNames.of(field.getName(), field);
        this.storedId = owner.stored() + "." + names.stored();
        this.idDigest = Digests.of(storedId);
        this.field = field;
        this.getter = MemberAccess.getter(field);
        this.codec = codec;
        Shape<?> shape = codec.shape();
        this.copyable = !shape.isPlain() && !hasPlainElements(shape) && Copier.takes(shape);
    }

    /** Returns the simple names of the declaring class and of the field, separated by a dot. */
    public String id() {
        return owner.current() + "." + names.current();
    }

    /** Returns the declared type of the field. */
    public Type type() {
        return field.getGenericType();
    }

    /**
     * Returns the id under which this field appears in snapshots and digests. The id does not change if the field is
     * renamed with {@code @Formerly}.
     */
    public String storedId() {
        return storedId;
    }

    /** Returns whether the field is final. */
    public boolean isFinal() {
        return Modifier.isFinal(field.getModifiers());
    }

    /** Returns whether views must mask the field's value. */
    public boolean sensitive() {
        return field.isAnnotationPresent(Sensitive.class);
    }

    StoredNames owner() {
        return owner;
    }

    /** Returns the current and former names of the field. */
    public StoredNames names() {
        return names;
    }

    /** Returns the codec of the field's type. */
    public TypeCodec<Object> codec() {
        return codec;
    }

    /** See {@link ReadBack#hasForeignParts}. */
    public boolean hasForeignParts() {
        return ReadBack.hasForeignParts(codec.shape());
    }

    /** See {@link ShapeWalk#holdersOfAnyObject}. */
    public List<Class<?>> holdersOfAnyObject() {
        return ShapeWalk.holdersOfAnyObject(codec.shape());
    }

    /** See {@link ReadBack#expiringRecords}. */
    public List<String> expiringRecords(boolean certain) {
        return ReadBack.expiringRecords(codec.shape(), certain);
    }

    /** Returns the value of the field in an instance. */
    public @Nullable Object value(Object instance) {
        return getter.get(instance);
    }

    /**
     * Encodes the value that this field has in {@code instance}.
     *
     * @param initial the object that the field held after construction, into which decoding restores the content
     * @param deep whether the value may be too deep for a tree
     */
    void write(Packer out, Object instance, @Nullable Object initial, boolean deep) {
        codec.write(out, getter.get(instance), initial, deep);
    }

    /**
     * Decodes this field's value and stores it in {@code instance}. Where possible, the content is copied into the
     * object that the constructor created, instead of replacing that object.
     *
     * @param initial the value that the constructor gave the field
     * @param note the note of the value, which has decided whether that object is kept, or null
     */
    @SuppressWarnings("ReferenceEquality") // identity is what a restore must keep
    void read(Unpacker in, Object instance, @Nullable Object initial, @Nullable Note note) {
        Object value = codec.refill(in, initial);
        boolean moved = isFinal()
                && value != null
                && initial != null
                && (value == initial || (note == null ? codec.move(value, initial) : refills(initial, value, note)));
        Object restored = moved ? initial : value;
        // An unmodifiable container is a constant or a view, so the code decides its content.
        if (restored != null && Containers.isModifiable(restored) && !ContainerForms.isView(restored)) {
            in.noteSize(Containers.size(value), Containers.size(restored));
        }
        if (!isFinal() || restored != getter.get(instance)) {
            MemberAccess.setter(field).set(instance, restored);
        }
    }

    /** Sets the field. A final field keeps its object where that can take the content, as in a restore. */
    @SuppressWarnings("ReferenceEquality") // identity is what others may rely on
    public void assign(Object instance, @Nullable Object value) {
        Object present = getter.get(instance);
        if (value != present && !(isFinal() && value != null && present != null && codec.move(value, present))) {
            MemberAccess.setter(field).set(instance, value);
        }
    }

    /** Applies the {@link MapChanges} that are next, or returns false if a whole value is next. */
    boolean patch(Unpacker in, Object instance) {
        return MapChanges.patch(in, codec.shape(), getter.get(instance));
    }

    /**
     * Moves decoded content into the initial container of a final field, and returns whether it succeeded. A build in
     * which the field was not final may have stored another kind of collection.
     */
    @SuppressWarnings("ReferenceEquality") // a list that was decoded in place must not be cleared
    private static boolean refills(Object initial, Object value, Note note) {
        Wrappers wrappers = new Wrappers();
        return note.id() == 0
                && (wrappers.unwrap(initial).target() == wrappers.unwrap(value).target()
                        || ContainerForms.replaceContent(initial, value, 0));
    }

    /** Returns the digest of the field. For a large value, it covers only the number of elements. */
    long boundedDigest(Object instance) {
        Object value = getter.get(instance);
        return ValueCount.isSmall(codec.shape(), value)
                ? digest(instance)
                : Digests.then(idDigest, ValueCount.knownSize(codec.shape(), value));
    }

    long digest(Object instance) {
        return digestOf(getter.get(instance));
    }

    private long digestOf(@Nullable Object value) {
        return Digests.then(idDigest, KeptMembers.inStateDigest(() -> codec.digestOfState(value)));
    }

    /** Returns whether the type has mutable parts, which a {@link Copier} takes. */
    boolean isCopyable() {
        return copyable;
    }

    static boolean hasPlainElements(Shape<?> shape) {
        return Shape.isContainer(shape) && !FieldNotes.hasOccurrences(shape);
    }

    /** Returns whether the value is so large that it is hashed later, and can be captured for that. */
    boolean isHashedLater(Object instance) {
        Shape<?> shape = codec.shape();
        Object value = getter.get(instance);
        CopyBudget.Lease lease = CopyBudget.current();
        if (copyable && lease != null) {
            return lease.pays(SizeEstimate.of(shape, value)) && lease.admits(SizeEstimate.copiedValues(shape, value));
        }
        return hasPlainElements(shape) && SizeEstimate.of(shape, value) >= HASHED_LATER_MIN;
    }

    /** Captures the field's current value, and returns a supplier of its {@link #digest} that any thread may call. */
    LongSupplier freezeDigest(Object instance) {
        LongSupplier later = isHashedLater(instance) ? capture(getter.get(instance)) : null;
        if (later != null) {
            return later;
        }
        try {
            long digest = digest(instance);
            return () -> digest;
        } catch (NotEncodableException e) {
            // An earlier field may fail too, and must come first.
            return () -> {
                throw e;
            };
        }
    }

    @SuppressWarnings("unchecked") // the value has the type of the shape
    private @Nullable LongSupplier capture(@Nullable Object value) {
        if (!copyable) {
            Object frozen = value instanceof Map<?, ?> map
                    ? MapShape.freeze((Map<Object, Object>) map)
                    : Arrays.asList(((Collection<?>) Objects.requireNonNull(value)).toArray());
            return () -> digestOf(frozen);
        }
        LongSupplier copy = Copier.forDigest(codec.shape(), value, Objects.requireNonNull(CopyBudget.current()));
        return copy == null
                ? null
                : () -> {
                    try {
                        return Digests.then(idDigest, KeptMembers.inStateDigest(copy));
                    } catch (RuntimeException e) {
                        throw NotEncodableException.of(codec.where(), e);
                    }
                };
    }

    /** Estimates the pause of {@link #freezeDigest}, as the bytes that could be hashed in that time. */
    long bytesHashedAtOnce(Object instance) {
        Object value = getter.get(instance);
        if (!isHashedLater(instance)) {
            return SizeEstimate.of(codec.shape(), value);
        }
        return copyable ? HASHED_BYTES_PER_COPIED_VALUE * SizeEstimate.copiedValues(codec.shape(), value) : 0;
    }
}
