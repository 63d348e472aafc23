package io.muster.codec.state;

import io.muster.codec.CopyBudget;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.Graphs;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Tracker;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the fields of a {@link StateCopy} that no {@link Copier} takes. It keeps the occurrences among the bytes,
 * because these fields may share objects with the copied ones.
 */
final class FieldRecorder extends OutputStream implements Packer.Deferrals {
    // The heap of one recorded occurrence, and its time in copied values.
    private static final int OCCURRENCE_BYTES = 256;
    private static final int OCCURRENCE_VALUES = 40;

    /** The bytes that are encoded in the time to copy one value. */
    private static final int BYTES_PER_VALUE = 2;

    private final CopyBudget.Lease lease;
    private final Packer packer = new Packer(this, this);

    /** The parts of the innermost occurrence that is being encoded. */
    private List<StateCopy.Field> parts = new ArrayList<>();

    private record Recorded(Shape<Object> shape, int size, List<StateCopy.Field> parts) implements Occurrence.Content {
        @Override
        public void writeContent(Packer out, Occurrence.Visitor visitor) {
            for (StateCopy.Field part : parts) {
                part.write(out, visitor);
            }
        }

        @Override
        public void skipContent() {}
    }

    FieldRecorder(CopyBudget.Lease lease) {
        this.lease = lease;
        packer.beExact();
        packer.readBack(true);
    }

    /** Estimates the time to record a field, in copied values. Large containers of plain elements are encoded later. */
    static long estimate(LiveState state, int field) {
        Shape<?> shape = state.fields().get(field).codec().shape();
        return StateField.hasPlainElements(shape) ? 0 : SizeEstimate.of(shape, state.value(field)) / BYTES_PER_VALUE;
    }

    StateCopy.Field record(LiveState state, int field, FieldNotes notes) {
        packer.attach(new FieldTracker(notes));
        return record(state.fields().get(field).codec().shape(), 0, () -> state.write(packer, field))::writeContent;
    }

    private Recorded record(Shape<Object> shape, int size, Runnable encoder) {
        packer.flush();
        List<StateCopy.Field> outer = parts;
        parts = new ArrayList<>();
        encoder.run();
        packer.flush();
        Recorded recorded = new Recorded(shape, size, parts);
        parts = outer;
        return recorded;
    }

    @Override
    public void at(String where) {}

    @Override
    public void add(Consumer<Packer> content) {
        parts.add((out, visitor) -> {
            if (visitor.encodes()) {
                content.accept(out);
            }
        });
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int count) {
        if (count > 0) {
            Tape.require(lease.take(count, count / BYTES_PER_VALUE));
            byte[] packed = Arrays.copyOfRange(source, offset, offset + count);
            add(out -> out.raw(packed));
        }
    }

    private final class FieldTracker implements Tracker {
        private final FieldNotes notes;
        private @Nullable Object behindAccessor;
        private boolean begun;

        FieldTracker(FieldNotes notes) {
            this.notes = notes;
        }

        @Override
        public void put(Packer out, Shape<Object> shape, Object value, @Nullable Object initial) {
            Object held = FieldNotes.held(value, behindAccessor);
            behindAccessor = null;
            boolean root = !begun;
            begun = true;
            if (!Tracker.isOccurrence(shape, value)
                    || (root
                            && Shape.isContainer(shape)
                            && notes.isConstant(shape, value, notes.unwrap(shape, value, held)))) {
                shape.put(out, value, initial);
                return;
            }
            Tape.require(lease.take(OCCURRENCE_BYTES, OCCURRENCE_VALUES));
            if (!root && Graphs.isDeferred(shape, value) && !ContainerCopier.freezes(shape, value)) {
                // The shape keeps the elements for later, and does so again for each reference to a shared container.
                long elements = FieldNotes.elements(value);
                Tape.require(lease.take(elements * CopyBudget.VALUE_BYTES, elements));
            }
            Occurrence found = notes.describe(shape, value, held, initial, root, Graphs.isWritten(out));
            Shape<Object> own = found.note().has(Note.SUBCLASS) ? notes.subclass(shape, value, false) : shape;
            Recorded content = record(shape, FieldNotes.elements(value), () -> own.put(out, value, initial));
            parts.add((to, visitor) -> visitor.visit(to, found, content));
        }

        @Override
        public boolean stores() {
            return true;
        }

        @Override
        public void behindAccessor(@Nullable Object held) {
            behindAccessor = held;
        }

        @Override
        public void sharedInitials(List<Object> objects) {
            notes.addSharedInitials(objects);
        }

        @Override
        public void nullOptional() {
            notes.reportNullOptional();
        }
    }
}
