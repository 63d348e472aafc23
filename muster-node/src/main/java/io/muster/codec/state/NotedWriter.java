package io.muster.codec.state;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.shape.Tracker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes one state field, and finds the positions of its {@link Note}s. The notes precede the field, so a trial run
 * encodes the field up to its last note.
 */
final class NotedWriter implements Tracker, Occurrence.Visitor {
    /** An empty extension, which no decoder takes for a value. */
    private static final byte[] PLACEHOLDER = {(byte) 0xc7, 0, 7};

    private final @Nullable Subclasses subclasses;
    private final List<Note> notes = new ArrayList<>();

    /** For each note, the number of occurrences (see {@code Tracker.isOccurrence}) that precede its value. */
    private final List<Integer> ordinals = new ArrayList<>();

    private boolean measuring;
    private boolean measured;
    private long start;
    private int occurrences;
    private int next;

    /** Ends the trial run. */
    private static final class Measured extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Measured() {
            super(null, null, false, false);
        }
    }

    /** Creates a writer without notes. It refuses subclasses if {@code subclasses} is null. */
    NotedWriter(@Nullable Subclasses subclasses) {
        this.subclasses = subclasses;
    }

    void add(int ordinal, int id, Note note) {
        ordinals.add(ordinal);
        notes.add(note.at(0, id));
    }

    boolean hasNotes() {
        return !notes.isEmpty();
    }

    /** Returns whether the field's notes record neither a shared object nor a wrapper. */
    boolean isUnshared() {
        return notes.stream().allMatch(note -> note.id() == 0 && note.wrappers().isEmpty());
    }

    /** Returns the notes with their positions. {@code field} writes the field to a packer. */
    List<Note> measure(Consumer<Packer> field) {
        if (hasNotes() && !measured) {
            measured = true;
            measuring = true;
            try {
                write(Packer.discarding(this), field);
            } catch (NotEncodableException e) {
                // Ignore other failures. They recur when the field is written, so earlier fields report theirs first.
                if (!(e.getCause() instanceof Measured)) {
                    notes.clear();
                }
            }
            measuring = false;
        }
        return notes;
    }

    /** Writes the field. */
    void write(Packer out, Consumer<Packer> field) {
        start = out.position();
        occurrences = 0;
        next = 0;
        out.attach(this);
        field.accept(out);
        out.attach(null);
        if (needsPositions()) {
            throw unstable();
        }
    }

    @Override
    public boolean stores() {
        return !measuring;
    }

    @Override
    public boolean undoes() {
        return subclasses == null;
    }

    @Override
    public boolean needsPositions() {
        return next < notes.size();
    }

    @Override
    public void put(Packer out, Shape<Object> shape, Object value, @Nullable Object initial) {
        if (needsPositions() && Tracker.isOccurrence(shape, value) && omitsNext(out)) {
            return;
        }
        if (subclasses != null && Subclasses.isSubclass(shape, value)) {
            subclasses.of(value.getClass()).put(out, value);
        } else {
            shape.put(out, value, initial);
        }
    }

    @Override
    public void visit(Packer out, Object head, Occurrence.Content content) {
        if (needsPositions() && omitsNext(out)) {
            content.skipContent();
        } else {
            content.writeContent(out, this);
        }
    }

    /** Counts an occurrence and places its note. Returns whether a placeholder was written instead of the value. */
    private boolean omitsNext(Packer out) {
        if (occurrences++ == ordinals.get(next)) {
            Note note = notes.get(next);
            long position = out.position() - start;
            if (measuring) {
                notes.set(next, note.at(position, note.id()));
            } else if (position != note.position()) {
                throw unstable();
            }
            next++;
            if (measuring && !needsPositions()) {
                throw new Measured();
            }
            if (note.has(Note.OMITTED)) {
                out.raw(PLACEHOLDER);
                return true;
            }
        }
        return false;
    }

    private static NotEncodableException unstable() {
        return new NotEncodableException(
                "",
                "a value whose encoding changes from one call to the next",
                "Change the state only in writes, and let accessors and codecs return the same each time");
    }
}
