package io.muster.codec.shape;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OrderPolicy;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.MemberAccess;
import io.muster.codec.type.RemovedMembers;
import io.muster.scope.ProbeScope;
import io.muster.scope.ReplayScope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Encodes a plain class by field name. Decoding calls the no-argument constructor and then sets the fields. */
public final class ObjectShape implements Shape<Object> {
    private static final Object UNKNOWN = new Object();

    private final Class<?> type;
    private final Subclasses subclasses;
    private final MemberDefaults defaults;
    private Members members;
    private MemberAccess.Factory factory;
    /**
     * A newly constructed instance of the class, never modified. The encoder inspects it to learn which collections the
     * constructor will create during decoding. Null until first use; racing threads may each create one.
     */
    private volatile @Nullable Sample sample;

    private boolean finalFields;

    /** The cached result of {@link #singleton}. It is computed lazily, because that initializes the class. */
    private volatile @Nullable Object singleton = UNKNOWN;

    /**
     * A newly constructed instance.
     *
     * @param shared the collections and maps that the constructor puts into several fields, or into every instance
     */
    private record Sample(Object instance, List<Object> shared) {}

    /**
     * Creates the codec of {@code type}, which is unusable until {@link #complete} supplies its fields. The two steps
     * let the fields of a recursive type refer to this codec.
     */
    ObjectShape(Class<?> type, Subclasses subclasses) {
        this.subclasses = subclasses;
        this.type = type;
        defaults = new MemberDefaults(type);
        members = new Members(type.getSimpleName(), List.of(), null);
        factory = _ -> {
            throw new IllegalStateException(type + " is not complete");
        };
    }

    void complete(List<Members.Member> fields, MemberAccess.Factory constructor, boolean allFinal) {
        finalFields = allFinal;
        members = new Members(type.getSimpleName(), fields, new RemovedMembers(type));
        factory = constructor;
    }

    /** Returns the shapes of subclasses, which are used to display their instances. */
    public Subclasses subclasses() {
        return subclasses;
    }

    /** Returns the encoded fields. */
    public Members members() {
        return members;
    }

    /**
     * Returns a newly constructed instance, or the singleton if the class has one. Callers must therefore change the
     * result only through {@link #set}.
     */
    public Object make() {
        Object only = singleton();
        return only != null ? only : factory.make();
    }

    /** Returns a new instance that must not be changed, and passes the containers that it shares to {@code shared}. */
    public Object sample(Consumer<List<Object>> shared) {
        Sample model = sample();
        shared.accept(model.shared());
        return model.instance();
    }

    private Sample sample() {
        Sample known = sample;
        if (known == null) {
            Object instance = ReplayScope.outside(this::make);
            Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
            List<Object> shared = new ArrayList<>();
            for (Object each : List.of(instance, ReplayScope.outside(this::make))) {
                for (int i = 0; i < members.count(); i++) {
                    Object value = members.member(i).getter().get(each);
                    if ((value instanceof Collection || value instanceof Map) && !seen.add(value)) {
                        shared.add(value);
                    }
                }
            }
            known = new Sample(instance, List.copyOf(shared));
            sample = known;
        }
        return known;
    }

    /**
     * Throws {@link NotEncodableException} unless the class of {@code value} is exactly {@code type}. An instance of a
     * subclass, such as a generated proxy, would silently be decoded as {@code type}.
     */
    static void checkClass(Class<?> type, Object value) {
        if (value.getClass() != type) {
            throw new NotEncodableException(
                    "",
                    "an instance of " + value.getClass().getName() + " where " + type.getSimpleName() + " is declared",
                    "Declare a sealed type with all its subclasses, or pass the declared class itself");
        }
    }

    @Override
    public void write(Packer out, Object value) {
        if (value.getClass() != type && Subclasses.isSubclass(this, value) && NamedShape.writes(out, value)) {
            return;
        }
        checkClass(type, value);
        Sample model = out.exact() || needsSample(out, value) ? sample() : null;
        Tracker tracker = Tracker.of(out);
        if (model != null && tracker != null && !model.shared().isEmpty()) {
            tracker.sharedInitials(model.shared());
        }
        Object initial = model == null ? null : model.instance();
        GraphWriter graph = Extensions.of(out).writer();
        if (graph != null && members.hasLinks() && singleton() == null) {
            graph.define(out, members, value, initial);
        } else {
            members.write(out, value, initial);
        }
    }

    /**
     * Returns whether a field of {@code value} holds a sorted collection whose order the packer must check. The check
     * compares it with the same field of a new instance, because decoding keeps only a comparator that the constructor
     * supplies.
     */
    private boolean needsSample(Packer out, Object value) {
        boolean checks =
                out.sortOrders() != OrderPolicy.IGNORE || Extensions.of(out).named() != null;
        for (int i = 0; i < members.count() && checks; i++) {
            Members.Member member = members.member(i);
            Shape<?> shape = member.shape();
            if ((shape instanceof CollectionShape || shape instanceof MapShape)
                    && SortOrders.isSorted(member.getter().get(value))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Object read(Unpacker in) {
        Object named = NamedShape.reads(in, type);
        if (named != null) {
            return named;
        }
        long position = in.position();
        Object made;
        try {
            made = make();
        } catch (RuntimeException e) {
            throw new MalformedValueException(
                    position, "cannot instantiate " + type.getSimpleName() + ": " + e, e, true);
        }
        GraphReader graph = GraphReader.of(in);
        boolean blank = factory instanceof BlankInstances.Blank;
        boolean[] stored = NoteReader.of(in) == null && !blank && !ProbeScope.checksNewWrite()
                ? null
                : new boolean[members.count()];
        Object value = graph != null && in.pairIsNext() && singleton() == null
                ? graph.define(in, members, made, made, stored, (node, links) -> addNewMembers(in, node, links))
                : readInto(in, made, stored);
        return stored == null ? value : addNewMembers(in, value, stored);
    }

    @SuppressWarnings("ReferenceEquality") // all replicas in a JVM share the singleton
    private Object readInto(Unpacker in, Object made, boolean @Nullable [] stored) {
        @Nullable Object[] values = members.read(in, made, stored);
        List<KeptMembers.Member> kept = Members.toKeep(in);
        Object value = set(made, values);
        return value == singleton() ? value : members.keep(value, kept);
    }

    /** Like {@link RecordShape#initialize}. Nothing is left to do if {@link #make} runs a constructor. */
    public void initialize(boolean[] present, @Nullable Object[] values) {
        if (factory instanceof BlankInstances.Blank) {
            defaults.initialize(new Unpacker(new byte[0]), members, present, values);
        }
    }

    private Object addNewMembers(Unpacker in, Object value, boolean[] stored) {
        if (defaults.areUnchecked(stored)) {
            defaults.check(in, members, stored, this::make);
        }
        return factory instanceof BlankInstances.Blank ? defaults.complete(in, members, stored, value) : value;
    }

    /** Returns an instance with the decoded {@code values}, given the result of {@link #make}. */
    @SuppressWarnings("ReferenceEquality") // identity is what defines a singleton
    public Object set(Object made, @Nullable Object[] values) {
        if (made != singleton()) {
            return members.set(made, values);
        }
        for (int i = 0; i < values.length; i++) {
            // This was not the singleton: a loop in an initializer, or reflection, can create other instances.
            if (!Objects.equals(values[i], members.member(i).getter().get(made))) {
                return members.set(factory.make(), values);
            }
        }
        return made;
    }

    /** Returns the only instance of the class, or null if there can be others or if its content can change. */
    @SuppressWarnings("ReferenceEquality") // the marker has only its identity
    public @Nullable Object singleton() {
        if (singleton == UNKNOWN) {
            singleton = finalFields && members.immutable(new HashSet<>()) ? Singletons.of(type) : null;
        }
        return singleton;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a singleton must never be assigned
    public boolean move(Object value, Object kept) {
        if (kept.getClass() != type || kept == singleton()) {
            return value == kept;
        }
        members.copy(value, kept);
        return true;
    }

    @Override
    public long digest(Object value, int depth) {
        if (depth < 0) {
            return members.digestWithoutLinks(value, depth);
        }
        checkClass(type, value);
        return members.digest(value, depth);
    }

    /** Returns the declared class. */
    public Class<?> type() {
        return type;
    }
}
