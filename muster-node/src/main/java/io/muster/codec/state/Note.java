package io.muster.codec.state;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.ContainerForms;
import io.muster.codec.type.Wrappers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a snapshot records about one value besides its content. Notes are stored apart from the values, so that a Muster
 * version that does not know them can still read the values.
 *
 * <pre>
 *  [int position, int id] or [int position, int id, int flags, str form, int capacity, [str wrapper, ...]]
 * </pre>
 *
 * @param position the offset of the value from the start of its state field, in bytes
 * @param id equal for all references to one object; 0 if there is only one
 * @param flags a sum of constants such as {@link #INITIAL}
 * @param form the name of a subclass or of a form in {@link ContainerForms}; empty if the value is decoded as usual
 * @param capacity the number of buckets of a hash table; 0 if it does not matter
 * @param wrappers the names of the {@link Wrappers} around the object, outermost first
 */
record Note(long position, int id, int flags, String form, int capacity, List<String> wrappers) {
    /** The value is the object that the constructor put into this state field. */
    static final int INITIAL = 1;

    /**
     * Flag: the value has the same class as its field's initial value. A build whose constructor creates another class
     * ignores the form.
     */
    static final int LIKE_INITIAL = 2;

    /** The form is the name of a subclass of the declared class. */
    static final int SUBCLASS = 4;

    /** The hash table may be decoded into the one that the constructor of the enclosing object creates. */
    static final int REFILL = 8;

    /** A placeholder stands for the value. Every reader of notes skips the value of an id that it has decoded. */
    static final int OMITTED = 16;

    /** The note that says nothing. */
    static final Note NONE = new Note(0, 0, 0, "", 0, List.of());

    private static final int CAPACITY_MAX = 1 << 30;

    static Note of(int flags, String form) {
        return new Note(0, 0, flags, form, 0, List.of());
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    Note at(long newPosition, int newId) {
        return new Note(newPosition, newId, flags, form, capacity, wrappers);
    }

    /** Returns this note with one more innermost wrapper. */
    Note within(String wrapper) {
        return new Note(
                position,
                id,
                flags,
                form,
                capacity,
                Stream.concat(wrappers.stream(), Stream.of(wrapper)).toList());
    }

    Note with(int flag) {
        return new Note(position, id, flags | flag, form, capacity, wrappers);
    }

    /** Writes the notes of one state field. */
    static void write(Packer out, List<Note> notes) {
        out.tuple(notes.size());
        for (Note note : notes) {
            boolean brief = note.flags == 0 && note.form.isEmpty() && note.wrappers.isEmpty();
            out.tuple(brief ? 2 : 6);
            out.integer(note.position);
            out.integer(note.id);
            if (!brief) {
                out.integer(note.flags);
                out.string(note.form);
                out.integer(note.capacity);
                out.tuple(note.wrappers.size());
                note.wrappers.forEach(out::string);
            }
        }
    }

    /** Reads the notes of one state field. */
    static List<Note> read(Unpacker in) {
        List<Note> notes = new ArrayList<>();
        @Nullable Note last = null;
        for (int left = in.array(); left > 0; left--) {
            Note note = readOne(in);
            if (last != null && note.position <= last.position) {
                throw in.malformed("the notes of a field are not in order");
            }
            notes.add(note);
            last = note;
        }
        in.end();
        return notes;
    }

    private static Note readOne(Unpacker in) {
        int parts = in.array();
        if (parts != 2 && parts < 6) {
            throw in.malformed("a note has " + parts + " parts");
        }
        Note note = NONE.at(in.integer(), in.integer(0, Integer.MAX_VALUE));
        if (parts > 2) {
            int flags = in.integer(0, Integer.MAX_VALUE);
            String form = in.string().intern();
            int capacity = in.integer(0, CAPACITY_MAX);
            List<String> wrappers = new ArrayList<>();
            for (int left = in.array(); left > 0; left--) {
                wrappers.add(in.string());
            }
            in.end();
            note = new Note(note.position, note.id, flags, form, capacity, List.copyOf(wrappers));
        }
        // A later version may append parts.
        for (int i = 6; i < parts; i++) {
            in.skip();
        }
        in.end();
        return note;
    }
}
