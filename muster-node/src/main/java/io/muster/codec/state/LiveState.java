package io.muster.codec.state;

import io.muster.codec.StateFindings;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OldLimits;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.shape.KeptMembers;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.shape.Tracker;
import io.muster.codec.type.Losses;
import io.muster.codec.type.RemovedMembers;
import io.muster.scope.ReplayScope;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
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
 *  ["@notes", str field id, ...], [[note, ...], ...], value, ...
 * </pre>
 *
 * <p>The second form has a list of {@link Note}s for each field, and is written only if there are any. A release that
 * does not know notes takes them for a removed field, and restores the values without them. The {@link KeptMembers}
 * follow the fields of the class.
 *
 * <p>Confined to the thread that modifies the object.
 */
public final class LiveState {
    private static final int NONE = -1;
    private static final String NOTES = "@notes";

    private final List<StateField> fields;
    private final Map<String, Integer> indexes = new HashMap<>();
    private final RemovedMembers removed;
    private final Subclasses subclasses;
    private final Object instance;
    private final @Nullable Object[] initial;
    private final byte[] blank;
    private final ConstructedSizes sizes;

    /** The digest of each small initial value. */
    private final Map<StateField, OptionalLong> initialDigests = new HashMap<>();

    /** The initial state of another node, which replaces {@code blank} in a reset, or null. */
    private byte @Nullable [] agreed;

    /** The number of objects that the last {@code StateSurvey} found. It sizes the table of the next survey. */
    private volatile int objects;

    // The stored fields that the last read left out, and the fields for which it found no stored value.
    private final Set<String> lost = new TreeSet<>();
    private final Set<String> absent = new TreeSet<>();

    // Set only during calls of a {@code MapPrecopy}. {@code changes} has the fields to write as changes, and {@code
    // kept} those that already hold the precopy's content.
    private Map<Integer, MapChanges> changes = Map.of();
    private BitSet kept = new BitSet();
    private final BitSet patchable = new BitSet();

    /** The fields that were found too deep for a tree. Only they pay for the trial runs of a graph. */
    private final BitSet deep = new BitSet();

    LiveState(List<StateField> fields, Object instance, RemovedMembers removed, Subclasses subclasses) {
        this.subclasses = subclasses;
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
            patchable.set(i, MapChanges.isPatchable(initial[i]));
            initialDigests.put(fields.get(i), smallDigest(fields.get(i)));
        }
        this.sizes = new ConstructedSizes(fields, instance);
        // A stream has no size limit, and the initial state may hold a large array.
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Packer out = new Packer(bytes);
        write(out, StateSurvey.of(List.of(this)));
        out.flush();
        this.blank = bytes.toByteArray();
    }

    /**
     * Writes the ids and current values of the object's state fields.
     *
     * @throws NotEncodableException if a value cannot be encoded
     */
    public void write(Packer out) {
        forSnapshot(List.of(this)).write(this, out);
    }

    /**
     * The result of scanning several states for shared objects. The states must be written to one stream in the order
     * in which they were scanned, before any of them changes, and read with one {@link Unpacker}.
     */
    public interface Survey {
        /** Writes one of the states like {@link LiveState#write(Packer)}. */
        void write(LiveState state, Packer out);
    }

    /**
     * Surveys the states of one snapshot, or copies them so that another thread can do that.
     *
     * @throws NotEncodableException if a value cannot be encoded
     */
    public static Survey forSnapshot(List<LiveState> states) {
        return StateFindings.survey(states, all -> {
            Survey copy = StateCopy.of(all);
            return copy == null ? StateSurvey.of(all) : copy;
        });
    }

    /** Surveys the states that are saved to undo a write. Writing them fails on a subclass of a declared class. */
    public static Survey forRollback(List<LiveState> states) {
        return StateSurvey.forRollback(states);
    }

    void write(Packer out, StateSurvey survey) {
        List<NotedWriter> writers = IntStream.range(0, fields.size())
                .mapToObj(i -> changesOf(i, survey) == null ? survey.writer(this, i) : new NotedWriter(null))
                .toList();
        write(out, writers, keptFields(), (to, field) -> {
            MapChanges changed = changesOf(field, survey);
            if (changed == null) {
                write(to, field);
            } else {
                changed.writePatch(to);
            }
        });
    }

    /** Writes the fields, whose values {@code values} encodes by index. Any thread may call this. */
    void write(Packer out, List<NotedWriter> writers, List<KeptMembers.Member> others, ObjIntConsumer<Packer> values) {
        boolean noted = writers.stream().anyMatch(NotedWriter::hasNotes);
        // depth counts from each field, as it does for arguments and digests
        out.tuple(fields.size() + others.size() + (noted ? 1 : 0));
        if (noted) {
            out.string(NOTES);
        }
        for (StateField field : fields) {
            out.string(field.storedId());
        }
        others.forEach(other -> out.string(other.name()));
        out.beExact();
        if (noted) {
            out.tuple(fields.size() + others.size());
            for (int i = 0; i < fields.size(); i++) {
                int field = i;
                Note.write(out, writers.get(i).measure(trial -> values.accept(trial, field)));
            }
            others.forEach(_ -> Note.write(out, List.of()));
        }
        for (int i = 0; i < fields.size(); i++) {
            int field = i;
            writers.get(i).write(out, to -> values.accept(to, field));
        }
        others.forEach(other -> out.raw(other.value()));
    }

    /** Returns the stored fields that the object keeps, although its class lacks them. */
    List<KeptMembers.Member> keptFields() {
        return KeptMembers.of(removed.type()).get(instance);
    }

    /** Returns the losses of what the constructor has given the stored fields; see {@link ConstructedSizes}. */
    public List<String> lostSizes() {
        return sizes.lost(instance, absent);
    }

    private @Nullable MapChanges changesOf(int field, StateSurvey survey) {
        MapChanges changed = changes.get(field);
        return changed != null
                        && changed.leadTo(value(field))
                        && survey.writer(this, field).isUnshared()
                ? changed
                : null;
    }

    /** Makes later snapshots write only the changes of the given fields, which are keyed by field index. */
    void writeChanges(Map<Integer, MapChanges> ofFields) {
        changes = ofFields;
    }

    /**
     * Returns the map in a field if it can be saved and loaded as changes to a precopy, and otherwise null. It must be
     * the map that the constructor created, because a precopy records neither its class nor its comparator.
     */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // identity is meant
    Map<?, ?> patchable(int field) {
        return patchable.get(field) && value(field) == initial[field] ? (Map<?, ?>) initial[field] : null;
    }

    /** Resets the state, loads the fields of a {@link MapPrecopy}, and returns the indexes of the patchable ones. */
    BitSet readCopy(Unpacker in) {
        reset();
        BitSet filled = fill(in, false);
        if (!keptFields().isEmpty()) {
            throw in.malformed("the changes of a map cannot be applied to a field that this build only keeps");
        }
        filled.and(patchable);
        return filled;
    }

    /** Makes resets skip the fields at the given indexes, so that stored changes can be applied to their content. */
    void keep(BitSet indexes) {
        kept = indexes;
    }

    void write(Packer out, int field) {
        // A rollback must fail alike on all replicas, whatever their snapshots have found.
        Tracker tracker = Tracker.of(out);
        boolean undoes = tracker != null && tracker.undoes();
        boolean graph = deep.get(field) && !undoes && !OldLimits.apply();
        fields.get(field).write(out, instance, initial[field], graph);
    }

    /** Records that a field is too deep for a tree, and returns whether that is new. */
    boolean markDeep(int field) {
        boolean known = deep.get(field);
        deep.set(field);
        return !known;
    }

    /**
     * Reports to {@link StateFindings} what a snapshot could not keep, if the current thread has asked for an
     * inspection. It examines a bounded number of values.
     */
    public void inspect() {
        if (StateFindings.inspects()) {
            StateSurvey.inspect(this);
        }
    }

    private OptionalLong smallDigest(StateField field) {
        try {
            return ValueCount.isSmall(field.codec().shape(), field.value(instance))
                    ? OptionalLong.of(field.digest(instance))
                    : OptionalLong.empty();
        } catch (NotEncodableException e) {
            return OptionalLong.empty();
        }
    }

    /** Returns whether a field has a small value that equals the one that the constructor gave it. */
    public boolean equalsInitial(StateField field) {
        OptionalLong present = smallDigest(field);
        return present.isPresent() && present.equals(initialDigests.get(field));
    }

    /** Returns the field that a load would fill from a stored id, or null. Thread-safe. */
    public @Nullable StateField find(String storedId) {
        int place = places(List.of(storedId))[0];
        return place == NONE ? null : fields.get(place);
    }

    /** Returns the object that the constructor put into a field. */
    public @Nullable Object initial(StateField field) {
        return initial[fields.indexOf(field)];
    }

    List<StateField> fields() {
        return fields;
    }

    int objects() {
        return objects;
    }

    void objects(int found) {
        objects = found;
    }

    Subclasses subclasses() {
        return subclasses;
    }

    @Nullable
    Object value(int field) {
        return fields.get(field).value(instance);
    }

    /** Returns the object that the constructor put into a field. */
    @Nullable
    Object initial(int field) {
        return initial[field];
    }

    /** Returns whether the constructor put the initial object of a field into no other field. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    boolean hasOwnInitial(int field) {
        return IntStream.range(0, initial.length).noneMatch(i -> i != field && initial[i] == initial[field]);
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
        fill(in, false);
    }

    /** Skips what {@link #write} wrote for a class that no longer exists, and reports its values to {@link Losses}. */
    public static void skip(Unpacker in, String owner) {
        for (String id : ids(in)) {
            if (id.equals(NOTES)) {
                in.skip();
            } else {
                Losses.skip(in, Losses.ofBean(owner + "." + name(id)));
            }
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

    /** Returns the encoded initial state, which the caller must not change. Thread-safe. */
    public byte[] initialState() {
        return blank;
    }

    /** Makes later resets restore the {@link #initialState} of another node, or with null that of this one. */
    public void resetTo(byte @Nullable [] initialState) {
        agreed = initialState;
    }

    /** Restores the initial state of the object. */
    public void reset() {
        for (byte[] state : agreed == null ? List.of(blank) : List.of(blank, agreed)) {
            // The initial state may differ between nodes, and so may the draws of its constructors.
            var _ = ReplayScope.outside(() -> fill(new Unpacker(state), true));
        }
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

    /** Reads the stored fields into the object, and returns the indexes of those that were read in full. */
    private BitSet fill(Unpacker in, boolean resets) {
        List<String> stored = ids(in);
        if (new HashSet<>(stored).size() < stored.size()) {
            throw in.malformed("a field occurs twice: " + stored);
        }
        lost.clear();
        in.beExact();
        List<List<Note>> notes = notes(in, stored);
        List<String> ids = stored.stream().map(KeptMembers::unmarked).toList();
        int[] places = places(ids);
        checkComplete(in, stored, places);
        List<KeptMembers.Member> others = new ArrayList<>();
        Restorer restorer = in.attachment() instanceof Restorer earlier ? earlier : new Restorer();
        in.attach(restorer);
        for (int i = 0; i < places.length; i++) {
            restorer.expect(notes.get(i), places[i] == NONE ? null : initial[places[i]]);
        }
        BitSet filled = new BitSet();
        for (int i = 0; i < places.length; i++) {
            int place = places[i];
            if (place != NONE && kept.get(place) && resets) {
                in.skip();
            } else if (place != NONE && kept.get(place) && fields.get(place).patch(in, instance)) {
                absent.remove(fields.get(place).names().current());
            } else if (place != NONE) {
                filled.set(place);
                List<Note> ofField = notes.get(i);
                restorer.begin(in, ofField, subclasses);
                boolean noted = !ofField.isEmpty() && ofField.getFirst().position() == 0;
                fields.get(place).read(in, instance, initial[place], noted ? ofField.getFirst() : null);
                restorer.begin(in, List.of(), subclasses);
                absent.remove(fields.get(place).names().current());
            } else if (stored.get(i).startsWith(KeptMembers.MARK) || Losses.areTolerated()) {
                restorer.begin(in, notes.get(i), subclasses);
                Optional.ofNullable(KeptMembers.take(in, removed, stored.get(i), removedName(ids.get(i)), true))
                        .ifPresent(others::add);
                restorer.begin(in, List.of(), subclasses);
            } else if (removed.skip(in, removedName(ids.get(i)))) {
                lost.add(name(ids.get(i)));
            }
            if (in.takeShrunk() && !resets) {
                Losses.addElements(fields.get(place).id());
            }
        }
        KeptMembers.of(removed.type()).set(instance, others);
        return filled;
    }

    /** Reads the notes of each stored field, and removes the {@code NOTES} marker from {@code ids}. */
    private static List<List<Note>> notes(Unpacker in, List<String> ids) {
        if (ids.isEmpty() || !ids.getFirst().equals(NOTES)) {
            return Collections.nCopies(ids.size(), List.of());
        }
        ids.removeFirst();
        in.tuple(ids.size());
        return ids.stream().map(_ -> Note.read(in)).toList();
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
                if (!ids.get(i).startsWith(KeptMembers.MARK)) {
                    removed.collect(removedName(ids.get(i)), unknown);
                }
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
                unmatchedIds.merge(name(ids.get(i)), i, (_, _) -> NONE);
            } else {
                matched.add(index);
            }
        }
        Map<String, Integer> unmatchedFields = new HashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            if (!matched.contains(i)) {
                for (String name : fields.get(i).names().accepted()) {
                    unmatchedFields.merge(name, i, (_, _) -> NONE);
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
