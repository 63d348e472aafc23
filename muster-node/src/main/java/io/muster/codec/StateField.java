package io.muster.codec;

import io.muster.Sensitive;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/** A state field of an object, with its id, accessors and codec. */
public final class StateField {
    private final Names owner;
    private final Names names;
    private final String storedId;
    private final long idDigest;
    private final Field field;
    private final Access.Getter getter;
    private final TypeCodec<Object> codec;

    StateField(Field field, TypeCodec<Object> codec) {
        this.owner = Names.of(field.getDeclaringClass());
        this.names = Names.of(field.getName(), field);
        this.storedId = owner.stored() + "." + names.stored();
        this.idDigest = Digests.of(storedId);
        this.field = field;
        this.getter = Access.getter(field);
        this.codec = codec;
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
    String storedId() {
        return storedId;
    }

    boolean isFinal() {
        return Modifier.isFinal(field.getModifiers());
    }

    boolean sensitive() {
        return field.isAnnotationPresent(Sensitive.class);
    }

    Names owner() {
        return owner;
    }

    Names names() {
        return names;
    }

    /** Returns the codec of the field's type. */
    public TypeCodec<Object> codec() {
        return codec;
    }

    /** Returns the value of the field in an instance. */
    public @Nullable Object value(Object instance) {
        return getter.get(instance);
    }

    /**
     * Encodes the value that this field has in {@code instance}.
     *
     * @param initial the object that the field held after construction, into which decoding restores the content
     */
    void write(Packer out, Object instance, @Nullable Object initial) {
        codec.write(out, getter.get(instance), initial);
    }

    /**
     * Decodes this field's value and stores it in {@code instance}. Where possible, the content is copied into the
     * object that the constructor created, instead of replacing that object.
     *
     * @param initial the value that the constructor gave the field
     * @param note the note of the value, which has decided whether that object is kept, or null
     */
    void read(Unpacker in, Object instance, @Nullable Object initial, @Nullable Note note) {
        Object value = codec.refill(in, initial);
        boolean moved = isFinal()
                && value != null
                && initial != null
                && (value == initial || (note == null ? codec.move(value, initial) : refills(initial, value, note)));
        Object restored = moved ? initial : value;
        if (!isFinal() || restored != getter.get(instance)) {
            Access.setter(field).set(instance, restored);
        }
    }

    /** A build in which the field was not final may have put another kind of collection there. */
    @SuppressWarnings("ReferenceEquality") // a list that was decoded in place must not be cleared
    private static boolean refills(Object initial, Object value, Note note) {
        Wrappers wrappers = new Wrappers();
        return note.id() == 0
                && (wrappers.unwrap(initial).target() == wrappers.unwrap(value).target()
                        || ContainerForms.replaceContent(initial, value, 0));
    }

    /** Returns the digest of a small value, and of a large one only its number of elements. */
    long boundedDigest(Object instance) {
        Object value = getter.get(instance);
        return ValueCount.isSmall(codec.shape(), value)
                ? digest(instance)
                : Digests.then(idDigest, ValueCount.knownSize(codec.shape(), value));
    }

    long digest(Object instance) {
        return Digests.then(idDigest, codec.digest(getter.get(instance)));
    }
}
