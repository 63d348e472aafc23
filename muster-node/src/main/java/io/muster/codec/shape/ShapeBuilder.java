package io.muster.codec.shape;

import io.muster.StoredAsJson;
import io.muster.bytecode.OwnTypes;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.Containers;
import io.muster.codec.type.Resolved;
import io.muster.codec.type.SignaturePath;
import io.muster.codec.type.UnsupportedTypes;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Stack;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the shapes for one request and collects problems. It is used once and discarded if it finds any, so an
 * incomplete shape is never shared.
 */
public final class ShapeBuilder {
    private static final int TYPES_MAX = 10_000;
    private static final int PROBLEMS_MAX = 1_000;
    private static final List<Class<?>> OPTIONALS =
            List.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);
    private static final List<Class<?>> ENTRIES =
            List.of(Map.Entry.class, AbstractMap.SimpleEntry.class, AbstractMap.SimpleImmutableEntry.class);
    private static final String OPEN_TYPE_ADVICE =
            "Declare a record, an enum, a sealed interface or a final class instead, or "
                    + UnsupportedTypes.ALTERNATIVES;

    /**
     * The placeholder codec for an unsupported type. It lets the builder continue and report all unsupported types at
     * once.
     */
    private static final Shape<Object> BROKEN = Scalars.NOTHING;

    private final Map<Resolved, Shape<?>> known;
    private final Map<Class<?>, Shape<Object>> foreign;
    /**
     * The codecs that this builder has created for application classes, cached so that a recursive class can refer to
     * its own codec. Codecs of other types, such as collections, are rebuilt at each use, so that an unsupported type
     * is reported everywhere it occurs.
     */
    private final Map<Resolved, Shape<?>> fresh = new HashMap<>();

    private final Subclasses subclasses;
    private final ClassShapes classes = new ClassShapes(this);
    private final List<CodecProblem> problems = new ArrayList<>();

    /**
     * Builds the codecs of types that are stored as JSON. Null if this builder serves {@link ShapeCache#original},
     * which does not support such types.
     */
    private final @Nullable JsonTypes json;

    /** The types of the application if this builder serves beans, and otherwise null. */
    private final @Nullable OwnTypes own;

    /** Where the application names the library whose class is being read, or null in its own classes. */
    private @Nullable LibraryUse library;

    private record LibraryUse(Class<?> type, SignaturePath place) {}

    ShapeBuilder(
            Map<Resolved, Shape<?>> known,
            Map<Class<?>, Shape<Object>> foreign,
            @Nullable JsonTypes json,
            @Nullable OwnTypes own,
            Subclasses subclasses) {
        this.own = own;
        this.json = json;
        this.known = known;
        this.foreign = foreign;
        this.subclasses = subclasses;
    }

    /** Returns the shapes of subclasses, which are used to display their instances. */
    Subclasses subclasses() {
        return subclasses;
    }

    /**
     * Returns true if this builder accepts every type that this Muster version can encode. Returns false if it accepts
     * only the types that all releases can encode.
     */
    boolean allTypes() {
        return json != null;
    }

    /**
     * Returns the JSON-based encoder and decoder of a field or record component annotated with {@link StoredAsJson}.
     * Returns null for any other member.
     */
    @Nullable
    Shape<Object> jsonShape(AnnotatedElement member, Type type, Resolved owner, String path) {
        if (json == null || !member.isAnnotationPresent(StoredAsJson.class)) {
            return null;
        }
        try {
            Resolved resolved = Resolved.of(type, owner.scope());
            return resolved.hasWildcard()
                    ? null
                    : json.shape(resolved, new SignaturePath(path, resolved.toString()), this);
        } catch (Resolved.OpenTypeException reportedByTheUsualPath) {
            return null;
        }
    }

    /** Returns the unsupported types that this builder has met. */
    public List<CodecProblem> problems() {
        return problems;
    }

    /** Registers a type's codec before it is fully built, so that the fields of a recursive type can refer to it. */
    void share(Resolved type, Shape<?> shape) {
        fresh.put(type, shape);
    }

    /** Returns the codecs that this builder has created for classes, by type. */
    Map<Resolved, Shape<?>> fresh() {
        return fresh;
    }

    Shape<Object> problem(CodecProblem.Kind kind, SignaturePath place, String reason, String advice) {
        // The user cannot change a library, so its first problem stands for all, at the place that the user can change.
        CodecProblem problem = library == null
                ? new CodecProblem(kind, place.full(), reason, advice)
                : new CodecProblem(
                        kind,
                        library.place.full(),
                        library.type.getSimpleName() + " of a library cannot be stored, because " + reason,
                        UnsupportedTypes.adviceForLibrary(library.type));
        if (problems.size() < PROBLEMS_MAX
                && (library == null
                        || problems.stream().noneMatch(each -> each.path().equals(problem.path())))) {
            problems.add(problem);
        }
        return BROKEN;
    }

    /**
     * Returns the encoder and decoder of a declared type. Type variables are resolved against {@code owner}, the type
     * that contains the declaration.
     */
    Shape<Object> shape(Type type, @Nullable Resolved owner, String path) {
        return shape(type, owner, path, false);
    }

    /**
     * Returns the encoder and decoder of a field's type. In a field, a sorted collection may have keys that are not
     * {@code Comparable}, because the declaring class's constructor can supply a comparator.
     */
    Shape<Object> fieldShape(Field field, Resolved owner, String path) {
        int before = problems.size();
        Shape<Object> shape = shape(field.getGenericType(), owner, path, true);
        if (problems.size() > before && isInjected(field)) {
            // No encoding of the type would help, because the field refers to a service of one node.
            problems.subList(before, problems.size())
                    .replaceAll(each -> new CodecProblem(
                            each.kind(),
                            each.path(),
                            each.reason(),
                            "The field " + field.getName()
                                    + " is injected and holds no data. Declare it transient;"
                                    + " it is then null in a copy"));
        }
        return shape;
    }

    private static boolean isInjected(Field field) {
        return Stream.of(field.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("jakarta.inject.Inject"));
    }

    private Shape<Object> shape(Type type, @Nullable Resolved owner, String path, boolean hasModel) {
        Resolved resolved;
        try {
            Map<TypeVariable<?>, Resolved> scope = owner == null ? Map.of() : owner.scope();
            resolved = own == null || foreign.get(Object.class) instanceof NamedShape
                    ? Resolved.of(type, scope)
                    : Resolved.withWildcards(type, scope);
        } catch (Resolved.OpenTypeException e) {
            if (foreign.get(Object.class) instanceof NamedShape) {
                Resolved erased = Resolved.erased(type);
                checkOrder(erased, new SignaturePath(path, Resolved.print(type)));
                return shape(erased, new SignaturePath(path, Resolved.print(type)));
            }
            String reason = Objects.requireNonNullElse(e.getMessage(), "open type");
            return problem(
                    CodecProblem.Kind.OPEN_TYPE,
                    new SignaturePath(path, Resolved.print(type)),
                    reason,
                    "Name every type argument. For values of several classes, declare a sealed interface that they"
                            + " implement, and use it wherever they are passed or stored");
        }
        SignaturePath place = new SignaturePath(path, resolved.toString());
        if (!hasModel) {
            checkOrder(resolved, place);
        }
        return shape(resolved, place);
    }

    /** Reports a sorted collection whose keys have no natural order. It could be encoded, but not decoded. */
    private void checkOrder(Resolved type, SignaturePath place) {
        if (Containers.isSorted(type.raw())
                && !type.arguments().isEmpty()
                && !Comparable.class.isAssignableFrom(type.arguments().get(0).raw())) {
            Resolved key = type.arguments().get(0);
            problem(
                    CodecProblem.Kind.NOT_ENCODABLE,
                    place,
                    key + " has no natural order, and comparators cannot be encoded",
                    UnsupportedTypes.isPlatform(key.raw()) || (own != null && !isOwn(key.raw()))
                            ? "Use a List or a LinkedHashMap"
                            : "Let " + key + " implement Comparable, or use a List or a LinkedHashMap");
        }
    }

    /**
     * Returns the encoder and decoder of a generic type's argument at the given index, such as a list's element type.
     */
    private Shape<Object> argument(Resolved type, int index, SignaturePath place) {
        Resolved argument = type.arguments().get(index);
        checkOrder(argument, place);
        return shape(argument, place);
    }

    @SuppressWarnings("unchecked")
    Shape<Object> shape(Resolved type, SignaturePath place) {
        Shape<?> found = Scalars.of(type.raw());
        if (found == null) {
            found = foreign.get(type.raw());
        }
        if (found == null) {
            found = known.get(type);
        }
        if (found == null) {
            found = fresh.get(type);
        }
        if (found == null && fresh.size() >= TYPES_MAX) {
            return problem(
                    CodecProblem.Kind.OPEN_TYPE,
                    place,
                    "more than " + TYPES_MAX + " types are reachable",
                    OPEN_TYPE_ADVICE);
        }
        if (found == null) {
            found = compose(type, place);
        }
        // The cast is safe: the shape was looked up by this type, and receives only values of it.
        return (Shape<Object>) found;
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private Shape<?> compose(Resolved type, SignaturePath place) {
        Class<?> raw = type.raw();
        if (type.equals(Resolved.WILDCARD) || (type.hasWildcard() && JsonTypes.covers(raw))) {
            return problem(
                    CodecProblem.Kind.OPEN_TYPE, place, "wildcard ? can be any type", "Name every type argument");
        }
        if (raw == Object.class && storesPlainObjects()) {
            return JsonLikeShape.OF_OBJECT;
        }
        if (json != null) {
            if (own == null && JpaEntities.refuses(raw, place)) {
                return problem(
                        CodecProblem.Kind.NOT_ENCODABLE, place, JpaEntities.reason(raw), JpaEntities.advice(raw));
            }
            Shape<?> shape = JsonTypes.covers(raw) ? json.shape(type, place, this) : TextScalars.TABLE.get(raw);
            if (shape == null) {
                shape = ENTRIES.contains(raw)
                        ? entry(type, place)
                        : AtomicShape.of(raw, () -> argument(type, 0, place));
            }
            if (shape != null) {
                return shape;
            }
        }
        if (own != null && raw == Properties.class) {
            return PropertiesShape.INSTANCE;
        }
        if (own != null && raw == Stack.class) {
            return new CollectionShape(raw, Containers.STACK, argument(type, 0, place));
        }
        if (raw.isArray()) {
            return new ArrayShape(raw.getComponentType(), argument(type, 0, place));
        }
        if (raw.isEnum()) {
            return new EnumShape(raw, this, place);
        }
        if (OPTIONALS.contains(raw)) {
            return optional(type, place);
        }
        Containers.Kind<Collection<Object>> collection = Containers.COLLECTIONS.get(raw);
        if (collection != null) {
            return new CollectionShape(raw, collection, argument(type, 0, place));
        }
        Containers.Kind<Map<Object, Object>> map = Containers.MAPS.get(raw);
        if (map != null) {
            return map(map, type, place);
        }
        if ((raw == EnumSet.class || raw == EnumMap.class)
                && type.arguments().get(0).raw().isEnum()) {
            return enums(type, place);
        }
        LibraryUse outer = library;
        if (own != null && !UnsupportedTypes.isPlatform(raw)) {
            library = own.contains(raw) ? null : Objects.requireNonNullElse(outer, new LibraryUse(raw, place));
        }
        Shape<?> shape = ofClass(type, place);
        library = outer;
        return shape;
    }

    private Shape<?> ofClass(Resolved type, SignaturePath place) {
        Class<?> raw = type.raw();
        if (Modifier.isAbstract(raw.getModifiers()) && foreign.get(Object.class) instanceof NamedShape named) {
            return named;
        }
        UnsupportedTypes.Refusal refusal = UnsupportedTypes.of(raw);
        if (refusal != null) {
            return problem(refusal.kind(), place, refusal.reason(), refusal.advice());
        }
        if (raw.isRecord()) {
            return classes.ofRecord(type, place);
        }
        if (raw.isSealed() || isOpen(raw)) {
            return classes.ofSealed(type, place);
        }
        if (Modifier.isAbstract(raw.getModifiers())) {
            String kind = raw.isInterface() ? "interface " : "abstract class ";
            return problem(
                    CodecProblem.Kind.OPEN_TYPE,
                    place,
                    kind + raw.getSimpleName() + " is not sealed",
                    OPEN_TYPE_ADVICE);
        }
        return classes.ofObject(type, place);
    }

    /** Returns whether {@code Object} stands for the values of {@link JsonLikeShape}. */
    boolean storesPlainObjects() {
        return own != null && !foreign.containsKey(Object.class);
    }

    /** Returns whether this builder serves beans, and a class belongs to their application. */
    boolean isOwn(Class<?> type) {
        return own != null && own.contains(type);
    }

    /** Returns whether a type is encoded like a sealed one, with the application's implementations as its variants. */
    boolean isOpen(Class<?> type) {
        return Modifier.isAbstract(type.getModifiers()) && !type.isSealed() && !type.isEnum() && isOwn(type);
    }

    /** Returns the permitted subclasses of a sealed type, or the implementations of an {@link #isOpen open} one. */
    List<Class<?>> subtypes(Class<?> type, SignaturePath place) {
        if (type.isSealed()) {
            return List.of(type.getPermittedSubclasses());
        }
        String reason = "the application has no implementation of it";
        try {
            List<Class<?>> found = Objects.requireNonNull(own).implementations(type);
            if (!found.isEmpty()) {
                return found;
            }
        } catch (IOException e) {
            reason = e.getMessage();
        }
        problem(
                CodecProblem.Kind.OPEN_TYPE,
                place,
                (type.isInterface() ? "interface " : "abstract class ") + type.getSimpleName() + " is not sealed, and "
                        + reason,
                OPEN_TYPE_ADVICE);
        return List.of();
    }

    /** Returns the shape of a map entry, which is that of a record with the components key and value. */
    @SuppressWarnings("NullAway") // an entry may hold null
    private Shape<?> entry(Resolved type, SignaturePath place) {
        RecordShape shape = new RecordShape(type.raw(), subclasses);
        boolean immutable = type.raw() == AbstractMap.SimpleImmutableEntry.class;
        shape.complete(
                List.of(
                        new Members.Member(
                                StoredNames.of("key"),
                                entry -> ((Map.Entry<?, ?>) entry).getKey(),
                                null,
                                argument(type, 0, place)),
                        new Members.Member(
                                StoredNames.of("value"),
                                entry -> ((Map.Entry<?, ?>) entry).getValue(),
                                null,
                                argument(type, 1, place))),
                values -> immutable
                        ? new AbstractMap.SimpleImmutableEntry<>(values[0], values[1])
                        : new AbstractMap.SimpleEntry<>(values[0], values[1]));
        shape.beMutable();
        return shape;
    }

    private Shape<?> map(Containers.Kind<Map<Object, Object>> kind, Resolved type, SignaturePath place) {
        boolean jsonLike = allTypes()
                && type.arguments().get(0).raw() == String.class
                && type.arguments().get(1).raw() == Object.class
                && !foreign.containsKey(Object.class);
        return new MapShape(
                type.raw(),
                kind,
                argument(type, 0, place),
                jsonLike ? JsonLikeShape.INSTANCE : argument(type, 1, place));
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private Shape<?> enums(Resolved type, SignaturePath place) {
        Class constants = type.arguments().get(0).raw();
        Shape<Object> key = argument(type, 0, place);
        if (type.raw() == EnumSet.class) {
            return new CollectionShape(
                    EnumSet.class, Containers.Kind.of(_ -> (Collection<Object>) EnumSet.noneOf(constants)), key);
        }
        Containers.Kind<Map<Object, Object>> kind =
                Containers.Kind.of(_ -> (Map<Object, Object>) new EnumMap(constants));
        return map(kind, type, place);
    }

    private Shape<?> optional(Resolved type, SignaturePath place) {
        Shape<Object> inner = BROKEN;
        if (type.raw() == Optional.class) {
            Resolved argument = type.arguments().get(0);
            if (OPTIONALS.contains(argument.raw())) {
                return problem(
                        CodecProblem.Kind.NOT_ENCODABLE,
                        place,
                        "an Optional inside an Optional",
                        "Use one Optional, or a sealed type");
            }
            inner = argument(type, 0, place);
        }
        Shape<?> shape = OptionalShape.of(type.raw(), t -> shape(new Resolved(t, List.of()), place), inner);
        return Objects.requireNonNull(shape);
    }
}
