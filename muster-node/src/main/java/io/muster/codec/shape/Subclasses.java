package io.muster.codec.shape;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.RemovedMembers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The shapes of subclasses whose instances a state holds where a superclass is declared. They are built on first use,
 * because no signature names them. Thread-safe.
 */
public final class Subclasses {
    private final Supplier<ShapeCache> source;
    private @Nullable ShapeCache cache;
    private final @Nullable ClassLoader loader;
    private final Map<Class<?>, Shape<Object>> known = new HashMap<>();
    private final Map<Class<?>, Optional<Shape<?>>> shown = new HashMap<>();

    /**
     * Creates an instance that finds classes through {@code loader}. {@code source} supplies a cache that nothing else
     * uses.
     */
    public Subclasses(Supplier<ShapeCache> source, @Nullable ClassLoader loader) {
        this.source = source;
        this.loader = loader;
    }

    private ShapeCache cache() {
        if (cache == null) {
            cache = source.get();
        }
        return cache;
    }

    /** Returns the class that a shape encodes if it is an application class that may have subclasses, or else null. */
    public static @Nullable Class<?> extensible(Shape<?> shape) {
        Class<?> type = shape instanceof ObjectShape object
                ? object.type()
                : shape instanceof RecordShape made ? made.type() : null;
        return type == null
                        || type.isRecord()
                        || (Map.Entry.class.isAssignableFrom(type) && type.getClassLoader() == null)
                ? null
                : type;
    }

    /** Returns whether a value is an instance of a proper subclass of the class that a shape declares. */
    public static boolean isSubclass(Shape<?> shape, Object value) {
        Class<?> declared = extensible(shape);
        return declared != null && declared != value.getClass() && declared.isInstance(value);
    }

    /**
     * Returns the shape of a subclass.
     *
     * @throws NotEncodableException if it cannot be stored
     */
    public synchronized Shape<Object> of(Class<?> type) {
        return shape(type, true);
    }

    private synchronized Shape<Object> shape(Class<?> type, boolean storing) {
        Shape<Object> shape = known.get(type);
        if (shape != null) {
            return shape;
        }
        // Anonymous, local and proxy classes have generated names, which may denote another class in a later build.
        if (type.getCanonicalName() == null || type.getName().contains("$$") || find(type.getName()) != type) {
            throw new NotEncodableException(
                    "",
                    "an instance of " + type.getName() + ", a subclass without a permanent name",
                    "Store an instance of a top-level or static nested class");
        }
        List<CodecProblem> problems = new ArrayList<>();
        shape = cache().shape(type, "subclass " + type.getSimpleName(), problems);
        if (!problems.isEmpty()) {
            throw CodecProblem.exception(problems);
        }

        if (storing) {
            BlankInstances.requireModule(shape);
        }
        known.put(type, shape);
        return shape;
    }

    /**
     * Returns the shape of a stored subclass. The named class is not initialized unless it extends the declared one.
     */
    public Shape<Object> named(Unpacker in, String name, Shape<?> declared) {
        Class<?> type = find(name);
        Class<?> base = declared instanceof SumShape sum ? sum.type() : extensible(declared);
        if (type == null || base == null || !base.isAssignableFrom(type)) {
            throw in.malformed("the stored data has an instance of " + RemovedMembers.printable(name)
                    + ", which this build lacks as a subclass of the declared class. Restore that"
                    + " class, and replace its"
                    + " instances with @Migrate before you remove or rename it");
        }
        return shape(type, false);
    }

    /** Returns the subclasses that a snapshot has stored or restored. */
    public synchronized Set<Class<?>> stored() {
        return Set.copyOf(known.keySet());
    }

    /**
     * Returns the members to show for an object. They include those of its subclass, if that can be stored.
     *
     * @param shape an {@link ObjectShape} or a {@link RecordShape}
     */
    public static Members shownMembers(Shape<?> shape, Object value) {
        return Objects.requireNonNull(ShapeWalk.members(actual(shape, value)));
    }

    /** Returns the shape of a value's subclass if it has one that can be stored, and otherwise the declared shape. */
    @SuppressWarnings("unchecked") // both shapes take the value
    static Shape<Object> actual(Shape<?> shape, Object value) {
        Shape<?> own = null;
        if (isSubclass(shape, value)) {
            Subclasses all =
                    shape instanceof ObjectShape object ? object.subclasses() : ((RecordShape) shape).subclasses();
            own = all.storable(value.getClass());
        }
        return (Shape<Object>) (own instanceof ObjectShape || own instanceof RecordShape ? own : shape);
    }

    /** Returns the shape of a subclass, or null if it cannot be stored. */
    public synchronized @Nullable Shape<?> storable(Class<?> type) {
        return shown.computeIfAbsent(type, key -> {
                    List<CodecProblem> problems = new ArrayList<>();
                    Shape<?> shape = cache().shape(key, "", problems);
                    return problems.isEmpty() ? Optional.of(shape) : Optional.empty();
                })
                .orElse(null);
    }

    private @Nullable Class<?> find(String name) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException | LinkageError e) {
            return null;
        }
    }
}
