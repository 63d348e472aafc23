package io.muster.service.collection.internal;

import io.muster.codec.Codecs;
import io.muster.service.collection.ClusterBarrier;
import io.muster.service.collection.ClusterLatch;
import io.muster.service.collection.IdSequence;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedList;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedMultimap;
import io.muster.service.collection.ReplicatedObject;
import io.muster.service.collection.ReplicatedOnce;
import io.muster.service.collection.ReplicatedPriorityQueue;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.collection.ReplicatedRef;
import io.muster.service.collection.ReplicatedSet;
import io.muster.service.internal.builds.WaitingWork;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the generic types of collections and builds their codecs. This class is thread-safe. */
public final class CollectionTypes {
    /** The name of each kind of collection. These names are stored, so they must not change. */
    private static final Map<Class<?>, String> KINDS = Map.ofEntries(
            Map.entry(ReplicatedMap.class, "map"),
            Map.entry(ReplicatedMultimap.class, "multimap"),
            Map.entry(ReplicatedSet.class, "set"),
            Map.entry(ReplicatedList.class, "list"),
            Map.entry(ReplicatedRef.class, "ref"),
            Map.entry(ReplicatedOnce.class, "once"),
            Map.entry(ReplicatedCounter.class, "counter"),
            Map.entry(ReplicatedPriorityQueue.class, "queue"),
            Map.entry(ReplicatedQueue.class, "fifo"),
            Map.entry(IdSequence.class, "ids"),
            Map.entry(ClusterLatch.class, "latch"),
            Map.entry(ClusterBarrier.class, "barrier"));

    /** The types that a stored name identifies even if this node has not opened the collection. */
    private static final List<Class<?>> SIMPLE =
            List.of(String.class, Long.class, Integer.class, Double.class, Boolean.class, UUID.class, byte[].class);

    private static final int DECLARED_MAX = 10_000;

    private final Map<String, Supplier<Shape>> declared = new ConcurrentHashMap<>();
    private final Codecs codecs = new Codecs();
    private final WaitingWork waiting;
    private final Map<List<Type>, Shape> shapes = new ConcurrentHashMap<>();

    /**
     * The stored type of a collection, its first and last type argument, the check of its classes, and the function
     * that makes a view of one.
     */
    record Shape(
            String type,
            Element<?> first,
            Element<?> last,
            TypeCheck check,
            Function<DataAccess, ReplicatedObject<?>> view) {}

    /** Creates an instance that only checks types. */
    public CollectionTypes() {
        this(new WaitingWork());
    }

    CollectionTypes(WaitingWork waiting) {
        this.waiting = waiting;
    }

    /** Returns whether a class is one of the collection interfaces. */
    public static boolean isCollection(Class<?> type) {
        return KINDS.containsKey(type);
    }

    /**
     * Returns the stored name of a collection's generic type, or throws {@link IllegalArgumentException} if it is
     * invalid.
     */
    public String describe(Type type) {
        return shape(type).type();
    }

    /** Records the type with which the application uses a name. */
    void declare(String name, Supplier<Shape> shape) {
        if (declared.size() < DECLARED_MAX) {
            declared.put(name, shape);
        }
    }

    /** Returns the shape of a collection, or null if this node does not know it. An empty one has no stored type. */
    @Nullable
    Shape find(String name, @Nullable String stored) {
        Supplier<Shape> known = declared.get(name);
        if (known != null && (stored == null || known.get().type().equals(stored))) {
            return known.get();
        }
        if (stored == null) {
            return null;
        }
        // No class is guessed, because two with one stored name can differ in their fields and what is sensitive.
        return simple(stored);
    }

    /** Returns the only shape that this node has for a stored type. */
    Optional<Shape> known(String type) {
        List<Shape> opened =
                shapes.values().stream().filter(each -> each.type.equals(type)).toList();
        return opened.size() == 1 ? Optional.of(opened.getFirst()) : Optional.ofNullable(simple(type));
    }

    private @Nullable Shape simple(String stored) {
        List<String> words = Stream.of(stored.split("[<,>]", -1))
                .filter(word -> !word.isEmpty())
                .toList();
        Type[] arguments = words.stream()
                .flatMap(word ->
                        SIMPLE.stream().filter(type -> type.getSimpleName().equals(word)))
                .toArray(Type[]::new);
        return KINDS.entrySet().stream()
                .filter(kind -> arguments.length == words.size() - 1
                        && arguments.length == kind.getKey().getTypeParameters().length
                        && kind.getValue().equals(words.getFirst()))
                .map(kind -> shape(kind.getKey(), arguments))
                .findFirst()
                .orElse(null);
    }

    Shape shape(Type type) {
        return shape(
                Element.rawOf(type),
                type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0]);
    }

    Shape shape(Class<?> kind, Type... arguments) {
        List<Type> key =
                Stream.concat(Stream.<Type>of(kind), Stream.of(arguments)).toList();
        return shapes.computeIfAbsent(key, _ -> build(kind, arguments));
    }

    private synchronized Shape build(Class<?> kind, Type[] arguments) {
        if (!isCollection(kind) || arguments.length != kind.getTypeParameters().length) {
            throw new IllegalArgumentException(kind.getSimpleName()
                    + " is not a collection with its type arguments. Write a type such as ReplicatedMap<String, Long>");
        }
        String name = Objects.requireNonNull(KINDS.get(kind));
        if (arguments.length == 0) {
            Element<Long> numbers = new Element<>(codecs, waiting, Long.class, "value");
            return new Shape(name, numbers, numbers, numbers.checkWith(numbers), access -> switch (name) {
                case "ids" -> new IdView(access);
                case "latch" -> new LatchView(access);
                case "barrier" -> new BarrierView(access);
                default -> new CounterView(new RefView<>(new Slots<>(access, numbers)));
            });
        }
        boolean keyed = arguments.length == 2 || kind == ReplicatedSet.class;
        if (keyed) {
            Element.checkKey(arguments[0], 0);
        }
        if (kind == ReplicatedMultimap.class) {
            try {
                Element.checkKey(arguments[1], 0);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("a multimap compares its values as keys, and " + e.getMessage(), e);
            }
        }
        Element<Object> first = new Element<>(codecs, waiting, arguments[0], keyed ? "key" : "value");
        Element<Object> last = new Element<>(codecs, waiting, arguments[arguments.length - 1], "value");
        Element<Boolean> flags = new Element<>(codecs, waiting, Boolean.class, "value");

        return new Shape(
                name + "<" + (arguments.length == 2 ? first.name() + "," : "") + last.name() + ">",
                first,
                last,
                first.checkWith(last),
                access -> switch (name) {
                    case "map" -> new MapView<>(new Keys<>(access, first), new Slots<>(access, last));
                    case "set" -> new SetView<>(new MapView<>(new Keys<>(access, first), new Slots<>(access, flags)));
                    case "multimap" -> MultimapView.of(access, first, last);
                    case "fifo" -> new FifoView<>(access, last);
                    case "list" -> new ListView<>(access, last);
                    case "queue" -> new QueueView<>(access, new Keys<>(access, first), last);
                    case "ref" -> new RefView<>(new Slots<>(access, last));
                    default -> new OnceView<>(new RefView<>(new Slots<>(access, last)));
                });
    }
}
