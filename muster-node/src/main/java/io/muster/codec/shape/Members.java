package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Added;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.RemovedMembers;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes the named members of a record, class or exception as a map, and decodes them by name. */
public final class Members {
    private static final Shape<?> LONG = Objects.requireNonNull(Scalars.of(long.class));

    /** Stands for a decoded null until all members have been read. */
    private static final Object NULL = new Object();

    private final String owner;
    private final Member[] list;
    private final Map<String, Integer> indexes = new HashMap<>();

    /**
     * Decides how decoding treats stored fields that the class no longer has. If null, they are skipped silently, as
     * they are for exception classes.
     */
    private final @Nullable RemovedMembers removed;

    private final KeptMembers kept;

    /**
     * A bit for each field that was added after a release, as marked by {@link Added}. Such a field is not
     * encoded while it has its default value.
     */
    private final long added;

    /** The bits of {@link #added} whose fields are encoded with all earlier ones. */
    private final long completing;

    /** For each member, an unboxed getter if it is a {@code long}, and otherwise null. Most rows have many longs. */
    private final MemberAccess.@Nullable LongGetter[] numbers;

    // The members that are links of a graph, or null before the first use. Racing threads may compute them twice.
    private volatile @Nullable BitSet links;

    /**
     * A field or record component, with its names, its accessors and the encoder of its type.
     *
     * @param field reads the collection or map of a record component without its accessor; null for other members
     */
    public record Member(
            StoredNames names,
            Packed packed,
            MemberAccess.Getter getter,
            MemberAccess.@Nullable Setter setter,
            Shape<Object> shape,
            boolean sensitive,
            MemberAccess.@Nullable Getter field) {
        /** Creates a member. {@code setter} is null if only a constructor can set it. */
        public Member(
                StoredNames names,
                MemberAccess.Getter getter,
                MemberAccess.@Nullable Setter setter,
                Shape<Object> shape) {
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

        Member withField(MemberAccess.@Nullable Getter direct) {
            return new Member(names, packed, getter, setter, shape, sensitive, direct);
        }

        /** Returns the name in the source code. */
        public String name() {
            return names.current();
        }
    }

    /** The precomputed MessagePack bytes and hash of a field's name. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Packed(byte[] bytes, long digest) {}

    /** Creates the members of a class. {@code removed} handles stored members that the class lacks. */
    public Members(String owner, List<Member> members, @Nullable RemovedMembers removed) {
        this(owner, members, removed, new BitSet(), new BitSet());
    }

    Members(String owner, List<Member> members, @Nullable RemovedMembers removed, BitSet added, BitSet completing) {
        this.owner = owner;
        this.removed = removed;
        this.kept = KeptMembers.of(removed == null ? Void.class : removed.type());
        this.list = members.toArray(Member[]::new);
        if (added.length() > Long.SIZE) {
            throw new IllegalArgumentException(owner + " has an added component after the 64th: use a nested record");
        }
        this.added = added.isEmpty() ? 0 : added.toLongArray()[0];
        this.completing = completing.isEmpty() ? 0 : completing.toLongArray()[0];
        this.numbers = new MemberAccess.@Nullable LongGetter[list.length];
        for (int i = 0; i < list.length; i++) {

            if (LONG.equals(list[i].shape()) && list[i].getter() instanceof MemberAccess.LongGetter number) {
                numbers[i] = number;
            }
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

    /** Returns the name of the class, as used in error messages and in the masks of sensitive members. */
    public String owner() {
        return owner;
    }

    /** Returns the names of the members that were removed on purpose. */
    public Set<String> dropped() {
        return removed == null ? Set.of() : removed.dropped();
    }

    /** Returns the names under which the members are encoded. */
    public List<String> storedNames() {
        return Stream.of(list).map(member -> member.names().stored()).toList();
    }

    /** Returns the names of the members in the source code. */
    public List<String> currentNames() {
        return Stream.of(list).map(Member::name).toList();
    }

    /** Returns the number of members. */
    public int count() {
        return list.length;
    }

    /** Returns the member with a current or former name, or null. */
    public @Nullable Member find(String name) {
        Integer index = indexes.get(name);
        return index == null ? null : list[index];
    }

    /** Returns the member at a position in the order of encoding. */
    public Member member(int index) {
        return list[index];
    }

    /**
     * Encodes the fields or record components of {@code target} as a map from name to value.
     *
     * @param initial a newly constructed instance, or null; it tells the encoder which collections the constructor will
     *     create during decoding
     */
    public void write(Packer out, Object target, @Nullable Object initial) {
        write(out, target, initial, null);
    }

    /** Encodes the members whose bits are set in {@code chosen}, or all if it is null. */
    void write(Packer out, Object target, @Nullable Object initial, @Nullable BitSet chosen) {
        long omitted = omitted(target);
        List<KeptMembers.Member> others = chosen == null && out.writesState() ? kept.get(target) : List.of();
        out.map(chosen == null ? list.length - Long.bitCount(omitted) + others.size() : chosen.cardinality());
        Tracker tracker = Tracker.of(out);
        for (int i = 0; i < list.length; i++) {
            if (chosen == null ? has(omitted, i) : !chosen.get(i)) {
                continue;
            }
            Member member = list[i];
            out.raw(member.packed().bytes());
            try {
                MemberAccess.LongGetter number = numbers[i];
                if (number != null && tracker == null) {
                    out.integer(number.unboxed(target));
                    continue;
                }
                Object value = member.getter().get(target);

                Object there = initial == null ? null : member.getter().get(initial);
                MemberAccess.Getter field = member.field();
                if (tracker != null && field != null && value != null) {
                    tracker.behindAccessor(field.get(target));
                }
                Tracker.write(out, member.shape(), value, there);
            } catch (NotEncodableException e) {
                throw e.within(owner + "." + member.name());
            }
        }
        for (int i = 0; i < others.size(); i++) {
            out.string(others.get(i).name());
            out.raw(others.get(i).value());
        }
        out.end();
    }

    /** Returns whether an object keeps members that its class lacks. */
    public boolean keepsAny(Object target) {
        return !kept.get(target).isEmpty();
    }

    /** Returns the members that the object of the last {@link #read} is to keep. Call this right after that method. */
    @SuppressWarnings("unchecked") // what read has handed over
    static List<KeptMembers.Member> toKeep(Unpacker in) {
        return in.handedOver() == null ? List.of() : (List<KeptMembers.Member>) in.handedOver();
    }

    /** Lets a newly decoded object keep members, and returns it. */
    Object keep(Object target, List<KeptMembers.Member> members) {
        if (!members.isEmpty()) {
            kept.set(target, members);
        }
        return target;
    }

    /** Returns whether a member is a link, as {@link Graphs} defines it. */
    boolean isLink(int index) {
        return links().get(index);
    }

    boolean hasLinks() {
        return !links().isEmpty();
    }

    private BitSet links() {
        BitSet found = links;
        if (found == null) {
            found = new BitSet();
            for (int i = 0; i < list.length; i++) {
                found.set(i, ShapeWalk.isRecursive(list[i].shape()));
            }
            links = found;
        }
        return found;
    }

    /** Returns a hash of the members that are no links. */
    long digestWithoutLinks(Object target, int depth) {
        long sum = 0;
        for (int i = links().nextClearBit(0); i < list.length; i = links().nextClearBit(i + 1)) {
            sum += Digests.then(
                    list[i].packed().digest(),
                    list[i].shape().fold(list[i].getter().get(target), depth));
        }
        return sum;
    }

    /** Returns whether a member is left out while it has its default value. */
    public boolean mayOmit() {
        return added != 0;
    }

    /** Returns a bit for each member that is not encoded. */
    private long omitted(Object target) {
        long omitted = 0;
        for (long left = added; left != 0; left &= left - 1) {
            if (isDefault(Long.numberOfTrailingZeros(left), target)) {
                omitted |= Long.lowestOneBit(left);
            }
        }
        long last = Long.highestOneBit(completing & ~omitted);
        return last == 0 ? omitted : omitted & -last;
    }

    private static boolean has(long bits, int index) {
        return index < Long.SIZE && (bits & (1L << index)) != 0;
    }

    private boolean isDefault(int index, Object target) {
        MemberAccess.LongGetter number = numbers[index];
        return number != null
                ? number.unboxed(target) == 0
                : isDefault(list[index], list[index].getter().get(target));
    }

    private static boolean isDefault(Member member, @Nullable Object value) {
        Object missing = member.shape().missing();
        return missing == null ? value == null : Objects.equals(value, missing);
    }

    /**
     * Returns a hash of the field names and values of {@code target}. It ignores the order of the fields, which may
     * differ between JVMs and versions.
     */
    public long digest(Object target, int depth) {
        return hasLinks()
                ? DigestMemo.of(this, target, depth, list.length, () -> hash(target, depth))
                : hash(target, depth);
    }

    private long hash(Object target, int depth) {
        int below = Digests.below(depth);
        long sum = kept.addedToHash(target);
        for (int i = 0; i < list.length; i++) {
            Member member = list[i];
            MemberAccess.LongGetter number = numbers[i];
            if (number != null) {
                long value = number.unboxed(target);
                sum += value == 0 && has(added, i)
                        ? 0
                        : 1 + Digests.then(member.packed().digest(), Digests.mix(value));
                continue;
            }
            Object value = member.getter().get(target);
            if (!has(added, i) || !isDefault(member, value)) {
                sum += 1 + Digests.then(member.packed().digest(), member.shape().fold(value, below));
            }
        }
        return Digests.mix(sum);
    }

    /** Returns whether the values of all members are {@linkplain Shape#isPlain() plain}. */
    public boolean arePlain() {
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
            MemberAccess.Setter setter = list[i].setter();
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
    public @Nullable Object[] read(Unpacker in, @Nullable Object initial) {
        return read(in, initial, null);
    }

    /**
     * Decodes the field values like {@code read(in, initial)}. If {@code seen} is not null, marks in it the members
     * that the data contains.
     */
    @Nullable
    Object[] read(Unpacker in, @Nullable Object initial, boolean @Nullable [] seen) {
        @Nullable Object[] values = new @Nullable Object[list.length];
        int pairs = in.map();
        List<String> unknown = null;
        List<KeptMembers.Member> keeping = null;
        int next = 0;
        for (int i = 0; i < pairs; i++) {
            int expected = skipName(in, next);
            String name = expected < 0 ? in.string() : null;
            int index =
                    name == null ? expected : indexes.getOrDefault(in.exact() ? KeptMembers.unmarked(name) : name, -1);
            if (index < 0) {
                if (removed != null && name != null) {
                    String plain = in.exact() ? KeptMembers.unmarked(name) : name;
                    if (plain.equals(name)) {
                        unknown = unknown == null ? new ArrayList<>() : unknown;
                        removed.collect(name, unknown);
                    }
                    // A graph writes the members of a node in two parts.
                    KeptMembers.Member member = KeptMembers.take(in, removed, name, plain, !hasLinks());
                    if (member != null) {
                        keeping = keeping == null ? new ArrayList<>() : keeping;
                        keeping.add(member);
                    }
                } else {
                    in.skip();
                }
            } else if (values[index] != null) {
                throw in.malformed(owner + "." + list[index].name() + " occurs twice");
            } else {
                Member member = list[index];
                next = index + 1;
                Object present = initial == null ? null : member.getter().get(initial);
                try {
                    values[index] = Objects.requireNonNullElse(NoteReader.next(in, member.shape(), present), NULL);
                } catch (MalformedValueException e) {
                    throw e.within(owner + "." + member.name());
                }
            }
        }
        in.end();
        in.handOver(keeping);
        if (removed != null && unknown != null) {
            removed.check(in, unknown, unseen(values));
        }
        for (int i = 0; i < list.length; i++) {
            if (seen != null) {
                seen[i] = values[i] != null;
            }
            if (values[i] == NULL) {
                values[i] = null;
            } else if (values[i] == null) {
                values[i] = initial == null
                        ? list[i].shape().missing()
                        : list[i].getter().get(initial);
            }
        }
        return values;
    }

    /**
     * Consumes the next name if it is that of the member at index {@code from}, or of a later member if those between
     * may be omitted. Members are usually stored in this order, and comparing bytes avoids decoding the name.
     *
     * @return the index of that member, or -1 if nothing was consumed
     */
    private int skipName(Unpacker in, int from) {
        for (int i = from; i < list.length; i++) {
            if (in.skips(list[i].packed().bytes())) {
                return i;
            } else if (!has(added, i)) {
                break;
            }
        }
        return -1;
    }

    /** Copies all members that have setters between two instances of the class. */
    void copy(Object from, Object to) {
        kept.set(to, kept.get(from));
        for (Member member : list) {
            MemberAccess.Setter setter = member.setter();
            if (setter != null) {
                setter.set(to, member.getter().get(from));
            }
        }
    }

    private List<String> unseen(@Nullable Object[] values) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < list.length; i++) {
            if (values[i] == null) {
                names.add(list[i].name());
            }
        }
        return names;
    }
}
