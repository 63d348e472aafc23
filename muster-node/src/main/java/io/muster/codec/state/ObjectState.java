package io.muster.codec.state;

import io.muster.ObjectGraph;
import io.muster.codec.Codecs;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.shape.BlankInstances;
import io.muster.codec.shape.GraphShape;
import io.muster.codec.shape.Graphs;
import io.muster.codec.shape.KeptMembers;
import io.muster.codec.shape.OwnedField;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ShapeBuilder;
import io.muster.codec.shape.ShapeCache;
import io.muster.codec.shape.ShapeWalk;
import io.muster.codec.shape.StoredNames;
import io.muster.codec.shape.Subclasses;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.RemovedMembers;
import io.muster.codec.type.Resolved;
import io.muster.codec.type.SignaturePath;
import io.muster.codec.type.UnsupportedTypes;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The state fields of a class, discovered once at deployment. Immutable. A caller that computes a digest must prevent
 * concurrent changes to the object.
 *
 * <p>A final field of an immutable type (a number, string, enum or record of those) is a constant, not state.
 */
public final class ObjectState {
    private final Class<?> type;
    private final List<StateField> fields;
    private final List<CodecProblem> problems;
    private final Subclasses subclasses;

    private ObjectState(Class<?> type, List<StateField> fields, List<CodecProblem> problems, ShapeCache shapes) {
        this.type = type;
        this.subclasses = new Subclasses(shapes::detached, type.getClassLoader());
        this.fields = List.copyOf(fields);
        this.problems = List.copyOf(problems);
    }

    /**
     * Finds the fields of a class and its superclasses that hold replicated state. Those that cannot be encoded are
     * listed in {@link #problems}.
     *
     * @param isState returns false for fields to exclude, such as injected ones; it is not called for static and
     *     transient fields
     * @param where a prefix for error messages; may be empty, since the messages name each field's class
     */
    public static ObjectState find(Codecs codecs, Class<?> type, Predicate<Field> isState, String where) {
        ShapeCache shapes = codecs.shapes();
        List<StateField> fields = new ArrayList<>();
        List<CodecProblem> problems = new ArrayList<>();
        SignaturePath place = new SignaturePath(where, type.getSimpleName());
        ShapeBuilder search = shapes.builder();
        List<OwnedField> found = OwnedField.of(new Resolved(type, List.of()), place, isState, search);
        shapes.keep(search, problems);
        Set<String> ids = new HashSet<>();
        for (OwnedField owned : found) {
            Field field = owned.field();
            ShapeBuilder builder = shapes.builder();
            boolean graph = field.isAnnotationPresent(ObjectGraph.class);
            Shape<Object> shape =
                    graph ? GraphShape.of(field, owned.place(place), builder) : owned.shape(builder, place);
            boolean supported = builder.problems().isEmpty();
            List<CodecProblem> ofField = new ArrayList<>();
            shapes.keep(builder, ofField);
            String orNot =
                    UnsupportedTypes.OR_MAKE + owned.id() + " transient, if it is not state or you save it yourself";
            ofField.forEach(p -> problems.add(new CodecProblem(p.kind(), p.path(), p.reason(), p.advice() + orNot)));
            boolean constant = Modifier.isFinal(field.getModifiers()) && shape.immutable(new HashSet<>());
            if (!supported || constant) {
                continue;
            }
            BlankInstances.requireModule(shape);
            String path = owned.place(place).path();
            if (!ids.add(owned.id())) {
                String twice =
                        "two classes " + owned.owner().raw().getSimpleName() + " have a field " + field.getName();
                problems.add(new CodecProblem(
                        CodecProblem.Kind.DUPLICATE_SIMPLE_NAME, path, twice, "Rename the newer field"));
                continue;
            }
            try {
                TypeCodec<Object> codec = new TypeCodec<>(field.getGenericType(), path, shape);
                fields.add(new StateField(field, codec));
            } catch (InaccessibleObjectException e) {
                String open = "Open the package of " + owned.owner().raw().getName() + " to io.muster";
                problems.add(new CodecProblem(
                        CodecProblem.Kind.NOT_ENCODABLE, path, "the field is closed to reflection", open));
            }
        }
        ShapeBuilder check = shapes.builder();
        Map<String, List<StoredNames>> byOwner = new TreeMap<>();
        fields.forEach(field -> byOwner.computeIfAbsent(field.owner().stored(), _ -> new ArrayList<>())
                .add(field.names()));
        byOwner.values().forEach(names -> StoredNames.check(names, RemovedMembers.droppedBy(type), check, place));
        StoredNames.check(fields.stream().map(StateField::owner).distinct().toList(), Set.of(), check, place);
        shapes.keep(check, problems);
        fields.sort(Comparator.comparing(StateField::storedId));
        return new ObjectState(type, fields, problems, shapes);
    }

    /** Returns the state fields that can be encoded, sorted by the ids under which they appear in snapshots. */
    public List<StateField> fields() {
        return fields;
    }

    /** Returns the names in the {@link io.muster.Dropped} annotations of the class and its superclasses. */
    public Set<String> dropped() {
        return RemovedMembers.droppedBy(type);
    }

    /** Returns the reasons why fields of this class cannot be encoded, or an empty list if all of them can. */
    public List<CodecProblem> problems() {
        return problems;
    }

    /**
     * Returns a digest of the whole state, which is equal on replicas with equal content.
     *
     * @param instance an object of the class; the fields of a subclass are ignored
     * @throws NotEncodableException if a value cannot be encoded
     * @throws IllegalStateException if there are {@link #problems}, since the digest would be incomplete
     */
    public long digest(Object instance) {
        check(instance);
        long sum = seed(instance);
        for (StateField field : fields) {
            sum = Digests.then(sum, field.digest(instance));
        }
        return sum;
    }

    /**
     * Returns what a handler adds to its release number, so that no version of Muster with another digest for some
     * value of these fields compares digests with it. It depends only on the declared types.
     */
    public int digestRevision() {
        return (anyField(Graphs::canOccurIn) ? 2 : 0)
                + (anyField(ShapeWalk::exceedsOldDigests) ? 4 : 0)
                + (hasJson() ? 8 : 0);
    }

    /** Returns whether any part of the state is stored as JSON. */
    public boolean hasJson() {
        return anyField(ShapeWalk::hasJson);
    }

    private boolean anyField(Predicate<Shape<?>> test) {
        return fields.stream().anyMatch(field -> test.test(field.codec().shape()));
    }

    /** Returns whether {@link #freezeDigest} leaves most of the work for later. */
    public boolean isHashedLater(Object instance) {
        return fields.stream().anyMatch(field -> field.isHashedLater(instance));
    }

    /** Estimates the pause of {@link #freezeDigest}, as the bytes that could be hashed in that time. */
    public long bytesHashedAtOnce(Object instance) {
        return fields.stream()
                .mapToLong(field -> field.bytesHashedAtOnce(instance))
                .sum();
    }

    /**
     * Captures the current state, and returns a supplier of its {@link #digest}, to be called once on any thread. If a
     * value cannot be encoded, the hash of its path is the digest, as it is for a state that is hashed at once.
     */
    public LongSupplier freezeDigest(Object instance) {
        check(instance);
        List<LongSupplier> frozen =
                fields.stream().map(field -> field.freezeDigest(instance)).toList();
        long seed = seed(instance);
        return () -> {
            try {
                return frozen.stream().mapToLong(LongSupplier::getAsLong).reduce(seed, Digests::then);
            } catch (NotEncodableException e) {
                return e.path().hashCode();
            }
        };
    }

    /** Returns the codec of each field, keyed by {@code prefix} plus each current or former name of the field. */
    public SortedMap<String, List<TypeCodec<?>>> places(String prefix) {
        SortedMap<String, List<TypeCodec<?>>> places = new TreeMap<>();
        for (StateField field : fields) {
            field.names().accepted().forEach(name -> places.putIfAbsent(prefix + name, List.of(field.codec())));
        }
        return places;
    }

    /** Like {@link #digest}, but a large field counts only by its number of elements, which bounds the cost. */
    public long boundedDigest(Object instance) {
        check(instance);
        long sum = fields.size();
        for (StateField field : fields) {
            sum = Digests.then(sum, field.boundedDigest(instance));
        }
        return sum;
    }

    /**
     * Returns a handle that saves and restores the state of a newly constructed object.
     *
     * @throws NotEncodableException if a value cannot be encoded
     * @throws IllegalStateException if there are {@link #problems}, since the state would be incomplete
     */
    public LiveState of(Object instance) {
        check(instance);
        return new LiveState(fields, instance, new RemovedMembers(type), subclasses);
    }

    private long seed(Object instance) {
        return fields.size() + KeptMembers.of(type).digest(instance);
    }

    private void check(Object instance) {
        if (!problems.isEmpty()) {
            throw new IllegalStateException(problems.get(0).toString());
        }
        if (!type.isInstance(instance)) {
            throw new IllegalArgumentException(instance.getClass().getName() + " is not a " + type.getName());
        }
    }

    /** {@return the subclasses of declared classes that a snapshot of this state has stored or restored} */
    public Set<Class<?>> storedSubclasses() {
        return subclasses.stored();
    }
}
