package io.muster.codec.shape;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Added;
import io.muster.codec.type.FieldKeeping;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.RemovedMembers;
import io.muster.scope.ProbeScope;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record, or a class with a {@link MatchingConstructor}, by member name. Decoding calls the constructor, so
 * its validation applies.
 */
public final class RecordShape implements Shape<Object> {
    private static final ClassValue<Boolean> IDENTITY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("equals", Object.class).getDeclaringClass() == Object.class;
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private final Class<?> type;
    private final boolean isRecord;
    private final Subclasses subclasses;
    private final String name;
    private final RemovedMembers removed;
    private final MemberDefaults defaults;
    private final BitSet added = new BitSet();
    private final BitSet completing = new BitSet();
    private boolean mutable;
    private MemberAccess.@Nullable Factory blank;
    private Members members;
    private MemberAccess.Factory factory;
    private ConstructorRestore restore;

    // The cached result of isPlain(), or null. Racing threads may compute it twice.
    private volatile @Nullable Boolean plain;
    // The cached result of LinkReads, or null.
    private volatile @Nullable List<String> linkReads;

    /**
     * Creates the codec of {@code type}, which is unusable until {@link #complete} supplies its fields. The two steps
     * let the fields of a recursive type refer to this codec.
     */
    RecordShape(Class<?> type, Subclasses subclasses) {
        this.subclasses = subclasses;
        this.type = type;
        isRecord = type.isRecord();
        name = type.getSimpleName();
        removed = new RemovedMembers(type);
        defaults = new MemberDefaults(type);
        RecordComponent[] components = type.isRecord() ? type.getRecordComponents() : new RecordComponent[0];
        for (int i = 0; i < components.length; i++) {
            Added mark = components[i].getAnnotation(Added.class);
            added.set(i, mark != null);
            completing.set(i, mark != null && mark.level() >= Added.COMPLETE_FROM);
        }
        members = new Members(name, List.of(), null);
        factory = _ -> {
            throw new IllegalStateException(name + " is not complete");
        };
        restore = new ConstructorRestore(type, members, factory, List.of());
    }

    void complete(List<Members.Member> components, MemberAccess.Factory canonical) {
        complete(components, canonical, List.of());
    }

    /** Supplies the members and the constructor of the class. {@code fields} lists each member's field. */
    void complete(List<Members.Member> components, MemberAccess.Factory canonical, List<Field> fields) {
        members = new Members(name, components, removed, added, completing);
        factory = canonical;
        restore = new ConstructorRestore(type, members, canonical, fields);
    }

    /** Lets decoding create an instance without its constructor, where the constructor cannot take the members. */
    void allowBlank(MemberAccess.@Nullable Factory withoutConstructor) {
        blank = withoutConstructor;
    }

    /** Records that the encoded class has a non-final field, so that its instances are not treated as immutable. */
    void beMutable() {
        mutable = true;
    }

    /** Returns the shapes of subclasses, which are used to display their instances. */
    public Subclasses subclasses() {
        return subclasses;
    }

    /** Returns the encoded members. */
    public Members members() {
        return members;
    }

    /** Calls the constructor with the values of the members. */
    public Object make(@Nullable Object[] values) {
        return factory.make(values);
    }

    /** Gives the members that are not {@code present} the values of their initializers, as a load does. */
    public void initialize(boolean[] present, @Nullable Object[] values) {
        if (!isRecord) {
            defaults.initialize(new Unpacker(new byte[0]), members, present, values);
        }
    }

    private void checkClass(Object value) {
        // For a record, let the later cast fail instead: stored results may contain that exception's message.
        if (value.getClass() != type && !type.isRecord() && !type.isInterface()) {
            ObjectShape.checkClass(type, value);
        }
    }

    @Override
    public void write(Packer out, Object value) {
        if (value.getClass() != type && Subclasses.isSubclass(this, value) && NamedShape.writes(out, value)) {
            return;
        }
        checkClass(value);
        GraphWriter graph = Extensions.of(out).writer();
        if (graph != null && blank != null && members.hasLinks()) {
            graph.define(out, members, value, null);
        } else {
            if (graph != null && type.isRecord() && members.hasLinks()) {
                checkConstructor();
            }
            if (out.readsBack() && mayReject() && ReadBack.copy(out, this, value, _ -> {})) {
                // The copy has covered the members.
                out.readBack(false);
                members.write(out, value, null);
                out.readBack(true);
            } else {
                members.write(out, value, null);
            }
        }
    }

    /** Refuses a record of a graph that a reader might reject or change. */
    private void checkConstructor() {
        List<String> links = linkReads;
        if (links == null) {
            links = LinkReads.of(this);
            linkReads = links;
        }
        if (!links.isEmpty()) {
            throw new NotEncodableException(
                    "",
                    "a cycle with the record " + name + ", whose constructor reads " + String.join(" and ", links)
                            + " before it is restored",
                    "Make it a class, or move that code to a static factory method");
        }
    }

    @Override
    public Object read(Unpacker in) {
        Object named = NamedShape.reads(in, type);
        if (named != null) {
            return named;
        }
        GraphReader graph = GraphReader.of(in);
        if (graph != null && blank != null && in.pairIsNext()) {
            boolean[] present = new boolean[members.count()];
            return defaults.complete(
                    in,
                    members,
                    present,
                    graph.define(
                            in,
                            members,
                            blank.make(),
                            null,
                            present,
                            (node, links) -> defaults.complete(in, members, links, node)));
        }
        long position = in.position();
        NoteReader notes = NoteReader.of(in);
        boolean[] stored =
                isRecord && !in.exact() && !ProbeScope.checksNewWrite() ? null : new boolean[members.count()];
        @Nullable Object[] values = members.read(in, null, stored);
        List<KeptMembers.Member> kept = Members.toKeep(in);
        if (stored != null && !isRecord) {
            defaults.initialize(in, members, stored, values);
        }
        long[] sizes = notes == null && !in.watchesSizes() ? null : restore.sizes(values);
        Object made = construct(in, position, values, stored);
        restore.compareSizes(in, sizes, made);
        if (stored != null && defaults.areUnchecked(stored)) {
            defaults.check(in, members, stored, () -> construct(in, position, values, stored));
        }
        return members.keep(made, kept);
    }

    /**
     * Returns the {@linkplain FieldKeeping#key key} of the value that a member certainly gets if the data lacks it.
     * Only a record has one.
     */
    public OptionalLong keyOfAbsent(int index) {
        if (!isRecord || !RecordCode.assigns(type, index)) {
            return OptionalLong.empty();
        }
        Members.Member member = members.member(index);
        byte[] value = Packer.pack(
                out -> Tracker.write(out, member.shape(), member.shape().missing(), null));
        return OptionalLong.of(FieldKeeping.key(removed, member.names().stored(), value));
    }

    /** Returns whether a load runs a constructor that it cannot bypass, and that may reject the stored values. */
    public boolean mayReject() {
        return isRecord ? RecordCode.checks(type) : restore.needsConstructor();
    }

    private Object call(Unpacker in, @Nullable Object[] values, boolean @Nullable [] stored) {
        NoteReader notes = NoteReader.of(in);
        // Overwrite what the constructor assigns: it may copy an argument, but the stored field may hold another
        // object.
        return stored == null || !in.exact()
                ? factory.make(values)
                : restore.make(notes, values, stored, notes != null && (mutable || notes.hasNotes()));
    }

    private Object callAtAnyTime(Unpacker in, @Nullable Object[] values, boolean @Nullable [] stored) {
        if (stored != null && isRecord && in.exact() && mayReject()) {
            return DecodingClock.reproduce(
                    values, () -> call(in, values, stored), made -> restore.holds(made, values, stored));
        }
        try {
            return call(in, values, stored);
        } catch (RuntimeException e) {
            return DecodingClock.retry(e, values, () -> call(in, values, stored));
        }
    }

    private Object construct(Unpacker in, long position, @Nullable Object[] values, boolean @Nullable [] stored) {
        try {
            return callAtAnyTime(in, values, stored);
        } catch (RuntimeException e) {
            // Only the caller decodes a result, so versions need not agree on the class of a library there.
            MemberAccess.Factory bypass = blank == null
                            && Subclasses.extensible(this) != null
                            && Extensions.of(in).named() != null
                    ? BlankInstances.withoutConstructor(type)
                    : blank;
            if (bypass != null && stored != null && ConstructorRestore.all(stored)) {
                // The encoded object had these values, through its setters or another constructor.
                return members.set(bypass.make(), values);
            }
            // Omit the exception if the class has sensitive members, because it may quote their values.
            boolean open = SensitiveMembers.of(this).isEmpty();
            throw new MalformedValueException(
                    position,
                    "rejected by the constructor of " + name + ": "
                            + (open ? e : e.getClass().getName()),
                    open ? e : null,
                    true);
        }
    }

    @Override
    public long digest(Object value, int depth) {
        if (depth < 0 && Subclasses.extensible(this) != null) {
            return members.digestWithoutLinks(value, depth);
        }
        checkClass(value);
        return members.digest(value, depth);
    }

    @Override
    public boolean isPlain() {
        Boolean known = plain;
        if (known == null) {
            known = isPlain(new HashSet<>());
            plain = known;
        }
        return known;
    }

    @Override
    public boolean isPlain(Set<Shape<?>> seen) {
        boolean closed = type.isRecord() || (Modifier.isFinal(type.getModifiers()) && !hasIdentity(type));
        return !mutable && closed && (!seen.add(this) || members.arePlain(seen));
    }

    /** Returns whether each instance of a class is equal only to itself. */
    public static boolean hasIdentity(Class<?> type) {
        return IDENTITY.get(type);
    }

    @Override
    public boolean immutable(Set<Shape<?>> seen) {
        return !mutable && (!seen.add(this) || members.immutable(seen));
    }

    /** Returns the declared class. */
    public Class<?> type() {
        return type;
    }
}
