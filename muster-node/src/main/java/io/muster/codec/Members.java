package io.muster.codec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes the named members of a record, class or exception as a map, and decodes them by name. */
final class Members {
    private final String owner;
    private final Member[] list;
    private final Map<String, Integer> indexes = new HashMap<>();

    /**
     * Decides how decoding treats stored fields that the class no longer has. If null, they are skipped silently, as
     * they are for exception classes.
     */
    private final @Nullable RemovedMembers removed;

    /**
     * The indexes of the fields that were added after a release, as marked by {@link Added}. Such a field is not
     * encoded while it has its default value.
     */
    private final BitSet added;

    /**
     * A field or record component, with its names, its accessors and the encoder of its type.
     *
     * @param field reads the collection or map of a record component without its accessor; null for other members
     */
    record Member(
            Names names,
            Packed packed,
            Access.Getter getter,
            Access.@Nullable Setter setter,
            Shape<Object> shape,
            boolean sensitive,
            Access.@Nullable Getter field) {
        Member(Names names, Access.Getter getter, Access.@Nullable Setter setter, Shape<Object> shape) {
            this(
                    names,
                    new Packed(Members.packed(names.stored()), Digests.of(names.stored())),
                    getter,
                    setter,
                    shape,
                    false,
                    null);
        }

        Member sensitiveIf(boolean annotated) {
            return new Member(names, packed, getter, setter, shape, annotated, field);
        }

        Member withField(Access.@Nullable Getter direct) {
            return new Member(names, packed, getter, setter, shape, sensitive, direct);
        }

        String name() {
            return names.current();
        }
    }

    /** The precomputed MessagePack bytes and hash of a field's name. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Packed(byte[] bytes, long digest) {}

    Members(String owner, List<Member> members, @Nullable RemovedMembers removed) {
        this(owner, members, removed, new BitSet());
    }

    Members(String owner, List<Member> members, @Nullable RemovedMembers removed, BitSet added) {
        this.added = added;
        this.owner = owner;
        this.removed = removed;
        this.list = members.toArray(Member[]::new);
        for (int i = 0; i < list.length; i++) {
            for (String name : list[i].names().accepted()) {
                indexes.put(name, i);
            }
        }
    }

    static byte[] packed(String name) {
        Packer out = new Packer();
        out.string(name);
        return out.toByteArray();
    }

    String owner() {
        return owner;
    }

    /** Returns the names of the members that were removed on purpose. */
    Set<String> dropped() {
        return removed == null ? Set.of() : removed.dropped();
    }

    List<String> storedNames() {
        return Stream.of(list).map(member -> member.names().stored()).toList();
    }

    List<String> currentNames() {
        return Stream.of(list).map(Member::name).toList();
    }

    int count() {
        return list.length;
    }

    Member member(int index) {
        return list[index];
    }

    /**
     * Encodes the fields or record components of {@code target} as a map from name to value.
     *
     * @param initial a newly constructed instance, or null; it tells the encoder which collections the constructor will
     *     create during decoding
     */
    void write(Packer out, Object target, @Nullable Object initial) {
        Member[] present = present(target);
        out.map(present.length);
        for (Member member : present) {
            out.raw(member.packed().bytes());
            try {
                Object there = initial == null ? null : member.getter().get(initial);
                Object value = member.getter().get(target);
                Tracker tracker = out.tracker();
                Access.Getter field = member.field();
                if (tracker != null && field != null && value != null) {
                    tracker.behindAccessor(field.get(target));
                }
                out.value(member.shape(), value, there);
            } catch (NotEncodableException e) {
                throw e.within(owner + "." + member.name());
            }
        }
        out.end();
    }

    private Member[] present(Object target) {
        if (added.isEmpty()) {
            return list;
        }
        Member[] present = new Member[list.length];
        int count = 0;
        for (int i = 0; i < list.length; i++) {
            Member member = list[i];
            if (!added.get(i)
                    || !Objects.equals(
                            member.getter().get(target), member.shape().missing())) {
                present[count++] = member;
            }
        }
        return Arrays.copyOf(present, count);
    }

    /**
     * Returns a hash of the field names and values of {@code target}. It ignores the order of the fields, which may
     * differ between JVMs and versions.
     */
    long digest(Object target, int depth) {
        int below = Digests.below(depth);
        long sum = 0;
        for (int i = 0; i < list.length; i++) {
            Member member = list[i];
            Object value = member.getter().get(target);
            if (!added.get(i) || !Objects.equals(value, member.shape().missing())) {
                sum += 1 + Digests.then(member.packed().digest(), member.shape().fold(value, below));
            }
        }
        return Digests.mix(sum);
    }

    /** Returns whether the values of all members are {@linkplain Shape#isPlain() plain}. */
    boolean arePlain() {
        for (Member member : list) {
            if (!member.shape().isPlain()) {
                return false;
            }
        }
        return true;
    }

    boolean arePlain(Set<Shape<?>> seen) {
        return Stream.of(list).allMatch(member -> member.shape().isPlain(seen));
    }

    /** Assigns decoded values to the members that have setters, and returns {@code target}. */
    Object set(Object target, @Nullable Object[] values) {
        for (int i = 0; i < values.length; i++) {
            Access.Setter setter = list[i].setter();
            if (setter != null) {
                setter.set(target, values[i]);
            }
        }
        return target;
    }

    boolean immutable(Set<Shape<?>> seen) {
        for (Member member : list) {
            if (!member.shape().immutable(seen)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Decodes the field values of an object. Stored fields that the class no longer has are passed to {@link
     * RemovedMembers}, which may reject them.
     *
     * @param initial a newly constructed instance whose collections are refilled, or null
     * @return one value per field; a field missing from the data takes its value from {@code initial}, or else is zero,
     *     null or empty
     */
    @Nullable
    Object[] read(Unpacker in, @Nullable Object initial) {
        return read(in, initial, new boolean[list.length]);
    }

    /** Does the same, and marks in {@code seen} the members that the data has. */
    @Nullable
    Object[] read(Unpacker in, @Nullable Object initial, boolean[] seen) {
        @Nullable Object[] values = new @Nullable Object[list.length];
        int pairs = in.map();
        List<String> unknown = null;
        for (int i = 0; i < pairs; i++) {
            // The members are usually in our own order, and comparing bytes avoids decoding the name.
            String name = i < list.length && in.skips(list[i].packed().bytes()) ? null : in.string();
            int index = name == null ? i : indexes.getOrDefault(name, -1);
            if (index < 0) {
                if (removed != null && name != null) {
                    unknown = unknown == null ? new ArrayList<>() : unknown;
                    removed.collect(name, unknown);
                    removed.skip(in, name);
                } else {
                    in.skip();
                }
            } else if (seen[index]) {
                throw in.malformed(owner + "." + list[index].name() + " occurs twice");
            } else {
                Member member = list[index];
                seen[index] = true;
                Object present = initial == null ? null : member.getter().get(initial);
                values[index] = in.value(member.shape(), present);
            }
        }
        in.end();
        if (removed != null && unknown != null) {
            removed.check(in, unknown, unseen(seen));
        }
        for (int i = 0; i < list.length; i++) {
            if (!seen[i]) {
                values[i] = initial == null
                        ? list[i].shape().missing()
                        : list[i].getter().get(initial);
            }
        }
        return values;
    }

    /** Copies all members that have setters between two instances of the class. */
    void copy(Object from, Object to) {
        for (Member member : list) {
            Access.Setter setter = member.setter();
            if (setter != null) {
                setter.set(to, member.getter().get(from));
            }
        }
    }

    private List<String> unseen(boolean[] seen) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < list.length; i++) {
            if (!seen[i]) {
                names.add(list[i].name());
            }
        }
        return names;
    }
}
