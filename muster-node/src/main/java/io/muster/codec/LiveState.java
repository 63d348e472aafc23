package io.muster.codec;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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
    private final RemovedMembers removed;
    private final Object instance;
    private final @Nullable Object[] initial;
    private final byte[] blank;

    // What the last read has found.
    private final Set<String> lost = new TreeSet<>();
    private final Set<String> absent = new TreeSet<>();

    LiveState(List<StateField> fields, Object instance, RemovedMembers removed) {
        this.fields = fields;
        this.removed = removed;
        this.instance = instance;
        this.initial = new @Nullable Object[fields.size()];
        for (int i = 0; i < initial.length; i++) {
            for (String owner : fields.get(i).owner().accepted()) {
                for (String name : fields.get(i).names().accepted()) {
                    indexes.put(owner + "." + name, i);
                }
            }
            initial[i] = fields.get(i).value(instance);
        }
        // A stream has no size limit, and the initial state may hold a large array.
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        write(out);
        out.flush();
        this.blank = bytes.toByteArray();
    }

    /**
     * Writes the ids and current values of the object's state fields.
     *
     * @throws NotEncodableException if a value cannot be encoded
     */
    public void write(Packer out) {
        // depth counts from each field, as it does for arguments and digests
        out.tuple(fields.size());
        for (StateField field : fields) {
            out.string(field.storedId());
        }
        out.beExact();
        for (int i = 0; i < initial.length; i++) {
            fields.get(i).write(out, instance, initial[i]);
        }
    }

    private static String name(String id) {
        return id.substring(id.lastIndexOf('.') + 1);
    }

    /**
     * Replaces the state with one that {@link #write} wrote, possibly in another version of the class. If a class was
     * renamed or a field has moved, the field is matched by its name alone, provided that is unambiguous. {@link
     * RemovedMembers} decides about fields that no longer exist.
     *
     * @throws MalformedValueException if the bytes are not a state of this class; the object is then unusable
     */
    public void read(Unpacker in) {
        reset();
        fill(in);
    }

    /** Skips what {@link #write} wrote for a class that no longer exists, and reports its values to {@link Losses}. */
    public static void skip(Unpacker in, String owner) {
        for (String id : ids(in)) {
            Losses.skip(in, owner + "." + name(id));
        }
    }

    private static List<String> ids(Unpacker in) {
        List<String> ids = new ArrayList<>();
        int count = in.array();
        in.end();
        for (int i = 0; i < count; i++) {
            ids.add(in.string());
        }
        return ids;
    }

    /** Restores the initial state of the object. */
    public void reset() {
        fill(new Unpacker(blank));
        fields.forEach(field -> absent.add(field.names().current()));
    }

    /** Returns the names of the stored fields whose values the last {@link #read} has left out. */
    public Set<String> lostFields() {
        return Collections.unmodifiableSet(lost);
    }

    /** Returns the names of the fields that no stored value has filled since the last {@link #reset}. */
    public Set<String> absentFields() {
        return Collections.unmodifiableSet(absent);
    }

    private void fill(Unpacker in) {
        List<String> ids = ids(in);
        if (new HashSet<>(ids).size() < ids.size()) {
            throw in.malformed("a field occurs twice: " + ids);
        }
        lost.clear();
        in.beExact();
        int[] places = places(ids);
        checkComplete(in, ids, places);
        for (int i = 0; i < places.length; i++) {
            int place = places[i];
            if (place != NONE) {
                fields.get(place).read(in, instance, initial[place]);
                absent.remove(fields.get(place).names().current());
            } else if (removed.skip(in, removedName(ids.get(i)))) {
                lost.add(name(ids.get(i)));
            }
        }
    }

    /** Returns the name of a stored field that the class lacks, qualified if the class has another of that name. */
    private String removedName(String id) {
        String name = name(id);
        return fields.stream().anyMatch(field -> field.names().accepted().contains(name)) ? id : name;
    }

    private void checkComplete(Unpacker in, List<String> ids, int[] places) {
        List<String> unknown = new ArrayList<>();
        boolean[] seen = new boolean[fields.size()];
        for (int i = 0; i < places.length; i++) {
            if (places[i] == NONE) {
                removed.collect(removedName(ids.get(i)), unknown);
            } else if (seen[places[i]]) {
                throw in.malformed("two stored fields belong to "
                        + fields.get(places[i]).names().current() + ": " + ids
                        + ". Remove one name from its @Formerly");
            } else {
                seen[places[i]] = true;
            }
        }
        List<String> added = new ArrayList<>();
        for (int i = 0; i < seen.length; i++) {
            if (!seen[i]) {
                added.add(fields.get(i).names().current());
            }
        }
        removed.check(in, unknown, added);
    }

    /**
     * Matches the field ids stored in a snapshot to the current fields of the class. Returns a field index for each id,
     * or {@link #NONE} where no field matches.
     */
    private int[] places(List<String> ids) {
        Map<String, Integer> unmatchedIds = new HashMap<>();
        Set<Integer> matched = new HashSet<>();
        for (int i = 0; i < ids.size(); i++) {
            Integer index = indexes.get(ids.get(i));
            if (index == null) {
                unmatchedIds.merge(name(ids.get(i)), i, (one, other) -> NONE);
            } else {
                matched.add(index);
            }
        }
        Map<String, Integer> unmatchedFields = new HashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            if (!matched.contains(i)) {
                for (String name : fields.get(i).names().accepted()) {
                    unmatchedFields.merge(name, i, (one, other) -> NONE);
                }
            }
        }
        int[] places = new int[ids.size()];
        for (int i = 0; i < places.length; i++) {
            String id = ids.get(i);
            boolean alone = unmatchedIds.getOrDefault(name(id), NONE) == i;
            places[i] = indexes.getOrDefault(id, alone ? unmatchedFields.getOrDefault(name(id), NONE) : NONE);
        }
        return places;
    }
}
