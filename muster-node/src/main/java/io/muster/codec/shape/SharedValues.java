package io.muster.codec.shape;

import io.muster.codec.msgpack.Format;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OldLimits;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes or reads the records and containers that occur several times in one value. Unlike a node of a graph, such an
 * object is complete before the first reference to it.
 *
 * <pre>
 *  [extension 8, int id, value] at its first occurrence, and [extension 9, int id] afterwards
 *  [extension 10, [record, ...], record] for a record after those of its type that it holds; see {@link RecordChains}
 * </pre>
 */
public final class SharedValues {
    private static final byte[] DEFINITION = {(byte) 0x93, (byte) 0xc7, 0, 8};
    private static final byte[] REFERENCE = {(byte) 0x92, (byte) 0xc7, 0, 9};
    private static final byte[] CHAIN = {(byte) 0x93, (byte) 0xc7, 0, 10};

    private final Predicate<Object> repeated;
    private final Map<Visit, Integer> written = new HashMap<>();
    private final Map<Long, Visit> read = new HashMap<>();
    private @Nullable RecordChains chains;
    private int ids;

    /** Creates an instance that gives an id to each object that is {@code repeated}. */
    SharedValues(Predicate<Object> repeated) {
        this.repeated = repeated;
    }

    /** Returns an instance for a value whose records are nested too deeply. It gives an id to each of them. */
    static SharedValues ofChains() {
        SharedValues shared = new SharedValues(_ -> false);
        shared.chains = new RecordChains();
        return shared;
    }

    /** Applies {@link #writing} to the content of a container, if that is the value of a large state field. */
    static Consumer<Packer> ofField(Packer out, Shape<?> shape, Object value, Consumer<Packer> content) {
        Tracker tracker = Tracker.of(out);
        return tracker != null
                        && tracker.stores()
                        && out.depth() == 1
                        && !Graphs.isWritten(out)
                        && Graphs.isDeferred(shape, value)
                ? to -> writing(to, shape, tracker.undoes(), content)
                : content;
    }

    /**
     * Writes the immutable elements of a state field, and shares their parts if a tree would be too large or too deep.
     * It needs no header, so the thread that encodes the elements can decide that.
     *
     * @param undoes see {@link Tracker#undoes}; the depth must then not depend on what is shared
     */
    public static void writing(Packer out, Shape<?> container, boolean undoes, Consumer<Packer> content) {
        Object outer = out.extensions();
        Expansion tree = new Expansion(Expansion.Mode.WHOLE);
        if (ShapeWalk.isRecursive(container)
                && ((failure(tree, content, false) != null && !undoes) || tree.isExcessive())) {
            Expansion repeats = new Expansion(Expansion.Mode.SHARED);
            // The real run reports any other failure.
            NotEncodableException failure = failure(repeats, content, true);
            boolean chained = failure != null && failure.isTooDeep() && !undoes && !OldLimits.apply();
            out.extend(new Extensions(null, null, null, chained ? ofChains() : new SharedValues(repeats::isRepeated)));
        }
        content.accept(out);
        out.extend(outer);
    }

    private static @Nullable NotEncodableException failure(Expansion tracker, Consumer<Packer> content, boolean deep) {
        Packer trial = Packer.exploring(tracker, deep);
        trial.array(0);
        try {
            content.accept(trial);
            return null;
        } catch (NotEncodableException e) {
            return e;
        }
    }

    /** Returns whether an encoded value defines or refers to a shared object, and so cannot be moved. */
    static boolean occurIn(byte[] value) {
        Unpacker in = new Unpacker(value);
        for (long left = 1; left > 0; left--) {
            if (in.skips(DEFINITION) || in.skips(REFERENCE) || in.skips(CHAIN)) {
                return true;
            }
            Format format = in.peek(0);
            if (format == Format.ARRAY || format == Format.MAP) {
                left += format == Format.MAP ? 2L * in.map() : in.array();
                in.end();
            } else {
                in.skip();
            }
        }
        return false;
    }

    /** Runs a decoder of what {@link #writing} has written. */
    public static @Nullable Object reading(Unpacker in, Supplier<@Nullable Object> content) {
        Object outer = in.extensions();
        in.extend(new Extensions(null, null, null, new SharedValues(_ -> true)));
        Object value = content.get();
        in.extend(outer);
        return value;
    }

    /**
     * Writes a reference to an object that has occurred before. Otherwise begins its definition and returns false. The
     * packer must share values, and the object must not contain itself.
     */
    public static boolean refers(Packer out, Shape<Object> shape, Object value) {
        SharedValues shared = Objects.requireNonNull(Extensions.of(out).shared());
        Integer known = shared.written.putIfAbsent(new Visit(shape, value), shared.ids);
        out.raw(known == null ? DEFINITION : REFERENCE);
        out.integer(known == null ? shared.ids++ : known);
        return known != null;
    }

    void write(Packer out, Shape<Object> shape, Object value, @Nullable Object initial) {
        boolean hasId = chains == null ? repeated.test(value) : out.depth() > 0 && RecordChains.isLink(shape, value);
        if (shape instanceof Scalar || shape instanceof OptionalShape || !hasId) {
            Tracker.writeContent(out, shape, value, initial);
            return;
        }
        Tracker tracker = Tracker.of(out);
        List<Object> held = chains == null ? List.of() : chains.heldBy(shape, value);
        if (!held.isEmpty()) {
            if (tracker != null) {
                tracker.behindAccessor(null);
            }
            out.raw(CHAIN);
            out.array(held.size());
            held.forEach(record -> write(out, shape, record, null));
            out.end();
        }
        Visit visit = new Visit(shape, value);
        Integer known = written.get(visit);
        int id = known == null ? ids++ : known;
        out.raw(known == null ? DEFINITION : REFERENCE);
        out.integer(id);
        if (known == null) {
            Tracker.writeContent(out, shape, value, initial);
            written.put(visit, id);
        } else if (tracker != null) {
            tracker.behindAccessor(null);
        }
    }

    @Nullable
    Object read(Unpacker in, Shape<Object> shape, @Nullable Object initial) {
        if (in.skips(CHAIN)) {
            for (int left = in.array(); left > 0; left--) {
                var _ = read(in, shape, null);
            }
            in.end();
        }
        if (in.skips(REFERENCE)) {
            Visit known = read.get(in.integer());
            if (known == null || !known.shape().equals(shape)) {
                throw NoteReader.lostObject(in);
            }
            return known.value();
        }
        long id = in.skips(DEFINITION) ? in.integer() : -1;
        Object value = NoteReader.content(in, shape, initial);
        if (id >= 0 && value != null) {
            read.put(id, new Visit(shape, value));
            NoteReader notes = NoteReader.of(in);
            if (notes != null && Shape.isContainer(shape)) {
                notes.share(value);
            }
        }
        return value;
    }
}
