package io.muster.codec;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OrderPolicy;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.SpareBuffers;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.Graphs;
import io.muster.codec.shape.NamedShape;
import io.muster.codec.shape.NoteReader;
import io.muster.codec.shape.PlainCopies;
import io.muster.codec.shape.ReadBack;
import io.muster.codec.shape.SensitiveMembers;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.SharedValues;
import io.muster.codec.shape.Tracker;
import io.muster.codec.type.Losses;
import io.muster.codec.type.Resolved;
import io.muster.scope.ReplayScope;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The codec of one Java type, built at deployment by {@link Codecs#of(Type, String)}. Thread-safe.
 *
 * @param <T> the type
 */
public final class TypeCodec<T> {

    private final Type type;
    private final String where;
    private final Shape<T> shape;
    private final boolean immutable;
    private final boolean graphs;
    private final boolean recursive;

    /** Like {@code recursive}, but also true if only records lead back to a type. */
    private final boolean nested;

    // Both are null unless the values are the results of a method.
    private final @Nullable ResultForm form;
    private final @Nullable Object extensions;

    // The cached result of sensitiveFields(), or null. Racing threads may compute it twice.
    private volatile @Nullable Set<String> sensitiveFields;
    private volatile boolean warnedOfLoss;

    // The cached result of ReadBack.mayChange, or null.
    private volatile @Nullable Boolean mayChange;

    /** Creates the codec of a shape. {@code where} begins the message of each failure. */
    public TypeCodec(Type type, String where, Shape<T> shape) {
        this(type, where, shape, true, null, null);
    }

    /** Creates a codec whose values may have cycles if {@code graphs} is true. */
    TypeCodec(
            Type type,
            String where,
            Shape<T> shape,
            boolean graphs,
            @Nullable ResultForm form,
            @Nullable NamedShape named) {
        this.graphs = graphs;
        this.recursive = graphs && Graphs.canOccurIn(shape);
        this.nested = graphs && Graphs.isRecursive(shape);
        this.form = form;
        this.extensions = named == null || shape.isPlain() ? null : named.extensions();
        this.type = type;
        this.where = where;
        this.shape = shape;
        this.immutable = shape.immutable(new HashSet<>());
    }

    /** Returns the Java type that this codec encodes and decodes. */
    public Type type() {
        return type;
    }

    /** Returns the path that begins the message of each failure. */
    public String where() {
        return where;
    }

    /** Returns whether the values are deeply immutable. */
    public boolean immutable() {
        return immutable;
    }

    /**
     * Encodes a value. Equal values give equal bytes in every JVM, which replicas need to compare their results.
     *
     * @throws NotEncodableException if the value cannot be encoded, or holds a sorted collection that would lose its
     *     order
     */
    public byte[] encode(@Nullable T value) {
        return encode(value, OrderPolicy.REFUSE, SpareBuffers.take());
    }

    /**
     * Encodes a value that a service stores, so that {@link #decodeStored} accepts it in this build. Keys that have
     * become equal inside their container are merged now, because a reader cannot tell that from a changed class.
     *
     * @throws NotEncodableException if {@link #encode} throws it, or if this build could not decode the value
     */
    public byte[] encodeStored(@Nullable T value) {
        Boolean risky = mayChange;
        if (risky == null) {
            risky = ReadBack.mayChange(shape);
            mayChange = risky;
        }
        if (!risky) {
            return encode(value);
        }
        Packer out = SpareBuffers.take();
        out.readBack(true);
        byte[] bytes = encode(value, OrderPolicy.REFUSE, out);
        Unpacker in = new Unpacker(bytes);
        in.watchSizes();
        T copy = ReadBack.<@Nullable T>require(type, () -> read(in));
        if (!in.takeShrunk()) {
            return bytes;
        }
        warnOfLoss(Resolved.print(type));
        return encode(copy);
    }

    private void warnOfLoss(String name) {
        if (!warnedOfLoss) {
            warnedOfLoss = true;
            Losses.warnOfElements(name);
        }
    }

    /**
     * Returns the length of the result of {@link #encode}.
     *
     * @throws NotEncodableException if {@link #encode} would throw it
     */
    public int size(@Nullable T value) {
        Packer out = SpareBuffers.take();
        out.sortOrders(OrderPolicy.REFUSE);
        out.beSorted();
        write(out, value);
        int size = out.size();
        SpareBuffers.give(out);
        return size;
    }

    /**
     * Like {@link #encode}, but accepts a sorted collection whose comparator would be lost. Used for bytes that must be
     * the same in every version of Muster, such as the result of a write.
     *
     * @throws NotEncodableException if the value cannot be encoded
     */
    public byte[] encodeInAnyOrder(@Nullable T value) {
        return encode(value, OrderPolicy.IGNORE, SpareBuffers.take());
    }

    /** Encodes a value like {@link #encodeInAnyOrder}, after a first byte from 0 to 127. */
    public byte[] encodeTagged(byte tag, @Nullable T value) {
        Packer out = SpareBuffers.take();
        out.integer(tag);
        return encode(value, OrderPolicy.IGNORE, out);
    }

    /**
     * Re-encodes a value as versions up to shard level 4 may have done. They sorted more parts of a value that is
     * stored as JSON, so use the result only for comparison.
     *
     * @throws MalformedValueException if the bytes are not a value of this type
     */
    public byte[] withFormerJson(byte[] encoded) {
        Packer out = SpareBuffers.take();
        out.useFormerJson();
        return encode(decode(encoded), OrderPolicy.IGNORE, out);
    }

    private byte[] encode(@Nullable T value, OrderPolicy policy, Packer out) {
        out.sortOrders(policy);
        out.beSorted();
        write(out, value);
        return out.finish(0);
    }

    /**
     * Decodes a value that occupies the whole array. Another version of the type may have encoded it.
     *
     * @throws MalformedValueException if the bytes are not a value of this type
     */
    public @Nullable T decode(byte[] bytes) {
        return decode(bytes, 0);
    }

    /** Decodes a value that occupies the array from an offset to its end. */
    public @Nullable T decode(byte[] bytes, int offset) {
        Unpacker in = new Unpacker(bytes, offset, bytes.length - offset);
        T value = read(in);
        in.finish();
        return value;
    }

    /**
     * Decodes a value that a service stores, and checks that its containers keep all their elements.
     *
     * @throws MalformedValueException if the bytes are not a value of this type, or if it loses elements and {@code
     *     muster.codec.accept-loss} does not name the type
     */
    public @Nullable T decodeStored(byte[] bytes) {
        return decodeCounting(bytes, false);
    }

    /** Decodes a value of which no service keeps a copy. It only logs lost elements, as a refusal would lose all. */
    public @Nullable T decodeRemoved(byte[] bytes) {
        return decodeCounting(bytes, true);
    }

    private @Nullable T decodeCounting(byte[] bytes, boolean removed) {
        Unpacker in = new Unpacker(bytes);
        in.watchSizes();
        T value = read(in);
        in.finish();
        if (in.takeShrunk()) {
            // The property separates its names by commas.
            String name = Resolved.print(type).replaceAll(", ?", ";");
            if (!removed) {
                Losses.requireAccepted(in, name);
            }
            warnOfLoss(name);
        }
        return value;
    }

    /**
     * Decodes the output of {@link #encodeInAnyOrder} from an offset, and checks that sorted collections kept their
     * order.
     *
     * @throws NotEncodableException if a sorted collection would have another order than the encoded one
     * @throws MalformedValueException if the bytes are not a value of this type
     */
    public @Nullable T decodeInSameOrder(byte[] bytes, int offset) {
        Unpacker in = new Unpacker(bytes, offset, bytes.length - offset);
        in.watchOrder();
        T value = read(in);
        in.finish();
        if (in.reordered()) {
            throw new NotEncodableException(
                    where,
                    "a sorted collection has lost its order, because its comparator is not stored",
                    "The write has been applied. Return a List, LinkedHashSet or LinkedHashMap, or use the natural"
                            + " order");
        }
        return value;
    }

    /**
     * Appends a value to a packer.
     *
     * @throws NotEncodableException if it cannot be encoded
     */
    public void write(Packer out, @Nullable T value) {
        write(out, value, null);
    }

    /**
     * Encodes the value of a field. {@code initial} is the value that the constructor gives the field; if it is a
     * collection, the decoder refills it instead of creating one.
     */
    public void write(Packer out, @Nullable T value, @Nullable Object initial) {
        write(out, value, initial, false);
    }

    /** Encodes the value of a field. With {@code deep}, it may be a graph although the type is not recursive. */
    @SuppressWarnings("unchecked") // the value has the type of the shape
    public void write(Packer out, @Nullable T value, @Nullable Object initial, boolean deep) {
        Object packed = form == null || value == null ? value : form.pack().apply(value);
        boolean graph = out.sorts() ? recursive : (nested || (graphs && deep));
        boolean extended = (graph || extensions != null) && !ReplayScope.needsOldEncoding();
        out.extend(extended ? extensions : null);
        out.at(where);
        try {
            if (extended && graph && packed != null) {
                Graphs.write(out, (Shape<Object>) shape, packed, initial);
            } else {
                Tracker.write(out, (Shape<Object>) shape, packed, initial);
            }
        } catch (RuntimeException e) {
            throw NotEncodableException.of(where, e);
        }
    }

    /**
     * Reads the next value.
     *
     * @throws MalformedValueException if it is not of this type
     */
    @SuppressWarnings("unchecked") // the value was decoded by the shape
    public @Nullable T read(Unpacker in) {
        in.extend(extensions);
        try {
            Object value = graphs && Graphs.begins(in) ? Graphs.read(in, () -> shape.take(in)) : shape.take(in);
            return (T) (form == null || value == null ? value : form.unpack().apply(value));
        } catch (RuntimeException e) {
            throw MalformedValueException.of(where, in, e);
        }
    }

    /**
     * Decodes the next value. If {@code initial}, the target field's initial value, is a modifiable collection, fills
     * that collection instead of creating a new one.
     */
    @SuppressWarnings("unchecked") // the value was decoded by the shape
    public @Nullable T refill(Unpacker in, @Nullable Object initial) {
        try {
            Supplier<@Nullable Object> root = () -> NoteReader.next(in, (Shape<Object>) shape, initial);
            return (T)
                    (graphs && Graphs.begins(in)
                            ? Graphs.read(in, root)
                            : nested ? SharedValues.reading(in, root) : root.get());
        } catch (MalformedValueException e) {
            // Say "this field", because the message already begins with the field's path.
            throw MalformedValueException.of(where, in, e.within("this field"));
        } catch (RuntimeException e) {
            throw MalformedValueException.of(where, in, e);
        }
    }

    /**
     * Copies the content of a decoded value into {@code kept}, an object that cannot be replaced because a final field
     * holds it. Returns false if the content cannot be copied in place.
     */
    public boolean move(T value, T kept) {
        return shape.move(value, kept);
    }

    /**
     * Returns a hash of a value that is equal for equal content on every JVM.
     *
     * <p>Order counts where the declared type promises one (lists, arrays, sorted and linked collections) and nowhere
     * else. Floating point numbers count by their raw bits, enums by name. A value and its decoded copy agree.
     *
     * @throws NotEncodableException if the value cannot be encoded
     */
    public long digest(@Nullable T value) {
        return digest(value, Digests.VALUE_ROOT);
    }

    /** Like {@link #digest}, but allows the depth of a state. */
    public long digestOfState(@Nullable T value) {
        return digest(value, 0);
    }

    @SuppressWarnings("unchecked") // the value has the type of the shape
    private long digest(@Nullable T value, int depth) {
        try {
            return recursive && value != null ? Graphs.digest((Shape<Object>) shape, value) : shape.fold(value, depth);
        } catch (RuntimeException e) {
            throw NotEncodableException.of(where, e);
        }
    }

    /**
     * Returns a deep copy of a value, or the value itself if it is immutable.
     *
     * @throws io.muster.ApplicationFailedException if the value is the result of a read, and cannot be copied
     */
    public @Nullable T copy(@Nullable T value) {
        return beginCopy(value).get();
    }

    /** Does the part of {@link #copy} during which the value must not change. The supplier does the rest. */
    @SuppressWarnings("unchecked") // the copy has the type of the shape
    public Supplier<@Nullable T> beginCopy(@Nullable T value) {
        if (immutable || value == null) {
            return () -> value;
        }
        Supplier<Object> shared = value instanceof Collection || value instanceof Map ? beginPlainCopy(value) : null;
        if (shared != null) {
            return () -> (T) (form == null ? shared.get() : form.unpack().apply(shared.get()));
        }
        try {
            byte[] bytes = encodeCopy(value);
            return () -> endCopy(bytes);
        } catch (NotEncodableException e) {
            throw form == null ? e : FailureCodec.ofResult(e, false);
        }
    }

    private @Nullable Supplier<Object> beginPlainCopy(Object value) {
        Object packed = form == null ? value : form.pack().apply(value);
        return packed == null ? null : PlainCopies.begin(shape, packed);
    }

    private @Nullable T endCopy(byte[] bytes) {
        try {
            return decodeCopy(bytes);
        } catch (NotEncodableException | MalformedValueException e) {
            throw form == null ? e : FailureCodec.ofResult(e, false);
        }
    }

    /** Encodes a value as {@link #copy} does, with the order of its sorted collections. */
    public byte[] encodeCopy(@Nullable T value) {
        Packer out = new Packer();
        out.sortOrders(OrderPolicy.KEEP);
        write(out, value);
        return out.toByteArray();
    }

    /** Decodes what {@link #encodeCopy} wrote. */
    public @Nullable T decodeCopy(byte[] bytes) {
        Unpacker in = new Unpacker(bytes);
        in.beExact();
        return read(in);
    }

    /** Returns the outlines of the classes that a value can contain. */
    public List<TypeOutline> outlines() {
        return TypeOutline.of(shape);
    }

    /** Returns the shape that encodes and decodes the values. */
    public Shape<T> shape() {
        return shape;
    }

    /**
     * Returns an opaque identifier for each member of this type that is marked as sensitive. Code that displays values
     * uses them to mask those members. Each is under 400 bytes and stable across versions, so it can be stored.
     */
    public Set<String> sensitiveFields() {
        Set<String> known = sensitiveFields;
        if (known == null) {
            known = SensitiveMembers.of(shape);
            sensitiveFields = known;
        }
        return known;
    }

    @Override
    public String toString() {
        return where + ": " + Resolved.print(type);
    }
}
