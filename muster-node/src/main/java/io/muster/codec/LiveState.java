package io.muster.codec;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Saves the fields of one object and restores them in place, because other code holds references to the object and
 * possibly to its collections.
 *
 * <p>It remembers the values that the constructor created and restores into them. A {@code TreeMap} thus keeps its
 * comparator, whatever a command has since assigned to the field, and a field missing from the snapshot gets its
 * initial value. Both match a replica that replays the whole log.
 *
 * <pre>
 *  [str field id, ...], value, ...
 * </pre>
 *
 * <p>Confined to the thread that modifies the object.
 */
public final class LiveState {
    private static final int NONE = -1;

    private final List<StateField> fields;
    private final Map<String, Integer> indexes = new HashMap<>();
    private final Object instance;
    private final @Nullable Object[] made;
    private final byte[] blank;

    LiveState(List<StateField> fields, Object instance) {
        this.fields = fields;
        this.instance = instance;
        this.made = new @Nullable Object[fields.size()];
        for (int i = 0; i < made.length; i++) {
            indexes.put(fields.get(i).id(), i);
            made[i] = fields.get(i).value(instance);
        }
        // through a stream, since what an object starts with may be a large array
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        write(out);
        out.flush();
        this.blank = bytes.toByteArray();
    }

    /**
     * Writes the state.
     *
     * @param out where to
     * @throws NotEncodableException if a value breaks a rule that its type cannot express
     */
    public void write(Packer out) {
        // depth counts from each field, as it does for arguments and digests
        out.tuple(fields.size());
        for (StateField field : fields) {
            out.string(field.id());
        }
        out.beExact();
        for (int i = 0; i < made.length; i++) {
            fields.get(i).write(out, instance, made[i]);
        }
    }

    private static String name(String id) {
        return id.substring(id.lastIndexOf('.') + 1);
    }

    /**
     * Replaces the state by what {@link #write} has written, perhaps in another version of the class. A class may have
     * been renamed, or a field have moved to a parent: then it is known by its name alone, if that leaves no doubt.
     * Fields that have gone since are skipped.
     *
     * @param in where from
     * @throws MalformedValueException if it is no state of this class; the object is of no use then
     */
    public void read(Unpacker in) {
        reset();
        fill(in);
    }

    /** Brings back the state that the object had at first. */
    public void reset() {
        fill(new Unpacker(blank));
    }

    private void fill(Unpacker in) {
        List<String> ids = new ArrayList<>();
        int count = in.array();
        in.end();
        for (int i = 0; i < count; i++) {
            ids.add(in.string());
        }
        if (new HashSet<>(ids).size() < count) {
            throw in.malformed("a field occurs twice: " + ids);
        }
        in.beExact();
        for (int place : places(ids)) {
            if (place == NONE) {
                in.skip();
            } else {
                fields.get(place).read(in, instance, made[place]);
            }
        }
    }

    /** Which field each of the ids means; those without one have gone. */
    private int[] places(List<String> ids) {
        Map<String, Integer> strange = new HashMap<>();
        Map<String, Integer> missing = new HashMap<>();
        for (int i = 0; i < ids.size(); i++) {
            if (!indexes.containsKey(ids.get(i))) {
                strange.merge(name(ids.get(i)), i, (one, other) -> NONE);
            }
        }
        indexes.forEach((id, index) -> {
            if (!ids.contains(id)) {
                missing.merge(name(id), index, (one, other) -> NONE);
            }
        });
        int[] places = new int[ids.size()];
        for (int i = 0; i < places.length; i++) {
            String id = ids.get(i);
            boolean alone = strange.getOrDefault(name(id), NONE) == i;
            places[i] = indexes.getOrDefault(id, alone ? missing.getOrDefault(name(id), NONE) : NONE);
        }
        return places;
    }
}
