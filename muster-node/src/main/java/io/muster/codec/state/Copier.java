package io.muster.codec.state;

import io.muster.codec.CopyBudget;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.Graphs;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.OptionalShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Scalar;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ShapeWalk;
import io.muster.codec.shape.SharedValues;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.shape.SumShape;
import io.muster.codec.shape.Tracker;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the values at one place in a field's type to a {@link Tape}, and later encodes or hashes them exactly as their
 * {@link Shape} would have done.
 *
 * <p>The tape has a plain value as it is. Any other value is its head (see {@link Occurrence#of}) and then its content,
 * whose parts are on the tapes of further copiers. A shared object is copied for each reference, because looking up
 * identities would take most of the pause. No instance of an application class is created.
 */
abstract class Copier implements Occurrence.Content {
    // The heap of an occurrence that is examined on its own, and its time in copied values.
    static final int DESCRIBED_BYTES = 80;
    private static final int DESCRIBED_VALUES = 20;

    private static final int BATCH = 128;

    private static final Occurrence.Visitor SKIPPING = new Occurrence.Visitor() {
        @Override
        public void visit(Packer out, Object head, Occurrence.Content content) {
            content.writeContent(out, this);
        }

        @Override
        public boolean encodes() {
            return false;
        }
    };

    /** Keeps the objects shared within a value that is read back, because its constructor may compare them. */
    private static final Occurrence.Visitor SHARING = new Occurrence.Visitor() {
        @Override
        public void visit(Packer out, Object head, Occurrence.Content content) {
            Object target = Occurrence.of(head).target();
            if (target != null && SharedValues.refers(out, content.shape(), target)) {
                content.skipContent();
            } else {
                content.writeContent(out, this);
            }
        }
    };

    final Shape<Object> shape;
    final Place place;
    final Tape tape;
    final boolean plain;
    private final List<Copier> children = new ArrayList<>();

    /** The tapes of this copier and of all below it. */
    private final List<Tape> tapes = new ArrayList<>();

    // Values wait here, so that they are loaded into the CPU cache together.
    private final @Nullable Object[] batch = new @Nullable Object[BATCH];
    private final @Nullable Object[] behindAccessors = new @Nullable Object[BATCH];
    private int batched;

    private boolean reported;
    private @Nullable Packer skipped;

    /**
     * The surroundings of a copier.
     *
     * @param notes null if the copy is for a digest
     * @param initial what a constructor puts at this place
     * @param root whether this is the state field itself
     */
    record Place(
            CopyBudget.Lease lease,
            @Nullable FieldNotes notes,
            @Nullable Object initial,
            boolean root) {}

    Copier(Shape<Object> shape, Place place) {
        this.shape = shape;
        this.place = place;
        this.tape = new Tape(place.lease());
        this.plain = shape.isPlain();
    }

    /** Returns whether a type consists only of parts that are known to be safe to copy. */
    static boolean takes(Shape<?> root) {
        return !Graphs.isRecursive(root)
                && ShapeWalk.all(root).stream()
                        .allMatch(part -> part.isPlain()
                                || switch (part) {
                                    case ObjectShape _ -> true;
                                    case RecordShape record ->
                                        !record.type().isInterface()
                                                && !record.members().mayOmit();
                                    case SumShape _, OptionalShape<?> _, CollectionShape _, MapShape _ -> true;
                                    case ArrayShape _ -> true;
                                    case AtomicShape atomic -> !FieldNotes.hasOccurrences(atomic);
                                    case Scalar<?> _ -> true;
                                    default -> false;
                                });
    }

    /** Copies the value of a state field for a snapshot, or returns null if it is refused. */
    static StateCopy.@Nullable Field forSnapshot(
            Shape<Object> shape,
            @Nullable Object value,
            @Nullable Object initial,
            FieldNotes notes,
            CopyBudget.Lease lease) {
        Copier copier = filled(shape, value, new Place(lease, notes, initial, true));
        return copier == null
                ? null
                : (out, visitor) -> {
                    copier.rewind();
                    copier.write(out, visitor);
                };
    }

    /** Copies the value of a state field for one digest, or returns null if it is refused. */
    static @Nullable LongSupplier forDigest(Shape<Object> shape, @Nullable Object value, CopyBudget.Lease lease) {
        Copier copier = filled(shape, value, new Place(lease, null, null, true));
        return copier == null
                ? null
                : () -> {
                    copier.rewind();
                    return copier.digest(0);
                };
    }

    private static @Nullable Copier filled(Shape<Object> shape, @Nullable Object value, Place place) {
        try {
            Copier copier = of(shape, place);
            copier.copy(value, null);
            copier.finish();
            return copier;
        } catch (RuntimeException e) {
            // If the value is at fault, its shape reports that.
            return null;
        }
    }

    private static Copier of(Shape<Object> shape, Place place) {
        Shape<?> kind = shape;
        return shape.isPlain()
                ? new Leaf(shape, place)
                : switch (kind) {
                    case ObjectShape object -> new MemberCopier(shape, place, object.type(), object.members());
                    case RecordShape record -> new MemberCopier(shape, place, record.type(), record.members());
                    case SumShape sum -> new Sum(sum, place);
                    case OptionalShape<?> optional -> new Maybe(shape, place, optional);
                    case CollectionShape all -> new ContainerCopier(shape, place, all.kind(), all.inner(), null);
                    case MapShape map -> new ContainerCopier(shape, place, map.kind(), map.key(), map.inner());
                    case ArrayShape array when !array.inner().isPlain() -> new Elements(array, place);
                    default -> new Leaf(shape, place);
                };
    }

    final Copier part(Shape<Object> inner, @Nullable Object initial) {
        children.add(of(inner, new Place(place.lease(), place.notes(), initial, false)));
        return children.getLast();
    }

    abstract void copyContent(Object value);

    abstract long digestContent(int depth);

    /** Copies a value. For {@code behindAccessor}, see {@link FieldNotes#held}. */
    @SuppressWarnings("ReferenceEquality") // an accessor may return an equal container
    final void copy(@Nullable Object value, @Nullable Object behindAccessor) {
        if (value == null && shape instanceof OptionalShape && place.notes() != null && !reported) {
            reported = true;
            place.notes().reportNullOptional();
        }
        if (plain) {
            tape.add(value);
            return;
        }
        batch[batched] = value;
        if (behindAccessor != null && behindAccessor != value) {
            behindAccessors[batched] = behindAccessor;
        }
        if (++batched == BATCH) {
            copyBatch();
        }
    }

    private void copyBatch() {
        tape.prefetch(batch, batched);
        copyAll(batch, batched);
        batched = 0;
    }

    /** Copies the first {@code count} values. */
    void copyAll(@Nullable Object[] values, int count) {
        for (int i = 0; i < count; i++) {
            Object value = values[i];
            addHead(value, behindAccessors[i]);
            behindAccessors[i] = null;
            if (value != null) {
                copyContent(value);
            }
        }
    }

    final void addHead(@Nullable Object value, @Nullable Object behindAccessor) {
        tape.add(value == null || place.notes() == null ? value : head(value, FieldNotes.held(value, behindAccessor)));
    }

    /** Copies what is left in the batches. */
    private void finish() {
        copyBatch();
        tapes.add(tape);
        for (Copier child : children) {
            child.finish();
            tapes.addAll(child.tapes);
        }
    }

    private void rewind() {
        tapes.forEach(each -> each.seek(0));
    }

    /** Runs a reader, and returns to the current position. */
    final void lookAhead(Runnable reader) {
        long[] positions = new long[tapes.size()];
        Arrays.setAll(positions, i -> tapes.get(i).position());
        try {
            reader.run();
        } finally {
            for (int i = 0; i < positions.length; i++) {
                tapes.get(i).seek(positions[i]);
            }
        }
    }

    Object head(Object value, Object held) {
        return place.root() ? describe(value, held) : value;
    }

    final Occurrence describe(Object value, Object held) {
        tape.charge(DESCRIBED_BYTES, DESCRIBED_VALUES);
        return Objects.requireNonNull(place.notes()).describe(shape, value, held, place.initial(), place.root(), false);
    }

    final void write(
            Packer out,
            Occurrence.Visitor visitor) { // An encoder looks into the plain values, and a survey into the others.
        Object head = plain == visitor.encodes() ? tape.nextUsed() : tape.next();
        if (plain || head == null) {
            if (visitor.encodes()) {
                Tracker.write(out, shape, head, null);
            }
        } else if (!(shape instanceof OptionalShape) && !(shape instanceof SumShape && head instanceof Enum)) {
            visitor.visit(out, head, this);
        } else {
            writeContent(out, visitor);
        }
    }

    final long digest(int depth) {
        Object head = plain ? tape.nextUsed() : tape.next();
        return plain || head == null ? shape.fold(head, depth) : digestContent(depth);
    }

    /** Returns an encoder of the content that is next, for {@code ReadBack}. It does not move the tape. */
    final Consumer<Packer> alone() {
        return out -> lookAhead(() -> writeContent(out, SHARING));
    }

    @Override
    public final Shape<Object> shape() {
        return shape;
    }

    @Override
    public int size() {
        return 0;
    }

    @Override
    public final void skipContent() {
        if (skipped == null) {
            skipped = Packer.discarding(SKIPPING);
        }
        writeContent(skipped, SKIPPING);
    }

    /** A value without mutable parts. Its content is a clone, which the shape encodes. */
    private static final class Leaf extends Copier {
        private static final int CLONE_BYTES = 24;

        Leaf(Shape<Object> shape, Place place) {
            super(shape, place);
        }

        @Override
        Object head(Object value, Object held) {
            return FieldNotes.hasIdentity(value, false) ? super.head(value, held) : describe(value, held);
        }

        @Override
        void copyContent(Object value) {
            tape.add(plain ? value : cloneOf(value));
        }

        @SuppressWarnings({"JavaUtilDate", "SuspiciousSystemArraycopy"}) // applications store dates, and any array
        private Object cloneOf(Object value) {
            long bytes = CLONE_BYTES
                    + ValueCount.bytes(value)
                    + (long) CopyBudget.VALUE_BYTES * Math.max(0, ValueCount.knownSize(shape, value));
            tape.charge(bytes, bytes / CopyBudget.VALUE_BYTES);
            Class<?> type = value.getClass();
            if (type.isArray()) {
                int length = Array.getLength(value);
                Object clone = Array.newInstance(type.getComponentType(), length);
                System.arraycopy(value, 0, clone, 0, length);
                return clone;
            }
            if (shape instanceof AtomicShape atomic) {
                return atomic.create(atomic.content(value));
            }
            Tape.require(type == Date.class || type == BitSet.class);
            // BitSet.clone would trim the original, which reads may be using.
            return value instanceof BitSet bits ? bits.get(0, bits.length()) : ((Date) value).clone();
        }

        @Override
        public int size() {
            return FieldNotes.elements(Objects.requireNonNull(tape.peek()));
        }

        @Override
        public void writeContent(Packer out, Occurrence.Visitor visitor) {
            Object clone = tape.next();
            if (visitor.encodes()) {
                shape.put(out, clone);
            }
        }

        @Override
        long digestContent(int depth) {
            return shape.fold(tape.next(), depth);
        }
    }

    /** An array of mutable values. Its content is its length and its elements. */
    private static final class Elements extends Copier {
        private final Copier inner;

        Elements(ArrayShape shape, Place place) {
            super(shape, place);
            inner = part(shape.inner(), null);
        }

        @Override
        Object head(Object value, Object held) {
            return FieldNotes.hasIdentity(value, false) ? super.head(value, held) : describe(value, held);
        }

        @Override
        void copyContent(Object value) {
            Object[] array = (Object[]) value;
            tape.addNumber(array.length);
            for (Object element : array) {
                inner.copy(element, null);
            }
        }

        @Override
        public int size() {
            return (int) tape.peekNumber();
        }

        @Override
        public void writeContent(Packer out, Occurrence.Visitor visitor) {
            int count = (int) tape.nextNumber();
            out.array(count);
            for (int i = 0; i < count; i++) {
                inner.write(out, visitor);
            }
            out.end();
        }

        @Override
        long digestContent(int depth) {
            int below = Digests.below(depth);
            long sum = tape.nextNumber();
            for (long left = sum; left > 0; left--) {
                sum = Digests.then(sum, inner.digest(below));
            }
            return sum;
        }
    }

    /** An {@code Optional} of a mutable value. */
    private static final class Maybe extends Copier {
        private final OptionalShape<?> optional;
        private final Copier inner;

        Maybe(Shape<Object> shape, Place place, OptionalShape<?> optional) {
            super(shape, place);
            this.optional = optional;
            inner = part(optional.inner(), null);
        }

        @Override
        void copyContent(Object value) {
            inner.copy(optional.content(value), null);
        }

        @Override
        public void writeContent(Packer out, Occurrence.Visitor visitor) {
            inner.write(out, visitor);
        }

        @Override
        long digestContent(int depth) {
            return inner.digest(depth);
        }
    }

    /** A value of a sealed type. Its content is its variant, and the content of that. */
    private static final class Sum extends Copier {
        private final Map<Class<?>, Variant> variants = new HashMap<>();

        private record Variant(String name, long digest, Copier body) {}

        Sum(SumShape shape, Place place) {
            super(shape, place);
            shape.variants().forEach((type, body) -> {
                String name = StoredNames.of(type).stored();
                variants.put(type, new Variant(name, Digests.of(name), part(body, null)));
            });
        }

        @Override
        Object head(Object value, Object held) {
            return value instanceof Enum ? value : super.head(value, held);
        }

        @Override
        void copyContent(Object value) {
            Variant variant = variants.get(SumShape.classOf(value));
            if (variant == null) {
                throw new Tape.Refused();
            }
            tape.add(variant);
            variant.body.copyContent(value);
        }

        @Override
        public void writeContent(Packer out, Occurrence.Visitor visitor) {
            Variant variant = (Variant) Objects.requireNonNull(tape.next());
            out.array(2);
            out.string(variant.name);
            variant.body.writeContent(out, visitor);
            out.end();
        }

        @Override
        long digestContent(int depth) {
            Variant variant = (Variant) Objects.requireNonNull(tape.next());
            return Digests.then(variant.digest, variant.body.digestContent(Digests.below(depth)));
        }
    }
}
