package io.muster.codec.type;

import io.muster.LargeMap;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.msgpack.OldLimits;
import io.muster.codec.msgpack.Packer;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The table of supported collection and map types: the class that each is decoded to, and whether it is ordered.
 *
 * <p>Order depends on the <em>declared</em> type, not on the instance. A {@code Map} field may hold a {@code HashMap}
 * on one replica and a {@code LinkedHashMap} restored from a snapshot on another, and their digests must agree.
 */
public final class Containers {
    public static final Map<Class<?>, Kind<Collection<Object>>> COLLECTIONS = new HashMap<>();
    public static final Map<Class<?>, Kind<Map<Object, Object>>> MAPS = new HashMap<>();

    /** The kind of a declared {@code Stack}. It is not in the table, whose classes all releases can read as tags. */
    @SuppressWarnings("JdkObsolete") // users may declare it
    public static final Kind<Collection<Object>> STACK = Kind.of(_ -> new Stack<>(), Trait.ORDERED);

    /**
     * Caches whether a collection class is modifiable; false for {@code List.of()} and the like, whose instances may be
     * shared. The class name decides, because some unmodifiable collections accept {@code clear} without an exception.
     */
    private static final ClassValue<Boolean> MODIFIABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            String home = type.getNestHost().getName();
            return !home.equals("java.util.ImmutableCollections")
                    && !home.equals("java.util.Arrays")
                    && !(home.equals("java.util.Collections")
                            && type.getSimpleName().matches("(Empty|Unmodifiable|Singleton|Copies).*"));
        }
    };

    private static final Set<String> HASH_TABLES = Set.of(
            "java.util.ImmutableCollections",
            AbstractMap.class.getName(),
            HashMap.class.getName(),
            HashSet.class.getName(),
            ConcurrentHashMap.class.getName(),
            Hashtable.class.getName(),
            LargeMap.class.getName());

    /**
     * Whether a collection class is backed by a hash table. It is false for a wrapper such as {@code unmodifiableSet},
     * whose delegate may have a meaningful order.
     */
    private static final ClassValue<Boolean> NO_ORDER = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (SequencedCollection.class.isAssignableFrom(type) || SequencedMap.class.isAssignableFrom(type)) {
                return false;
            }
            for (Class<?> at = type; at != null; at = at.getSuperclass()) {
                // The nested classes of AbstractMap are the key and value views of immutable maps.
                if (HASH_TABLES.contains(at.getNestHost().getName())) {
                    return at != AbstractMap.class;
                }
            }
            return false;
        }
    };

    /** A property of a collection or map type that affects its codec: it keeps an order, sorts, or forbids nulls. */
    public enum Trait {
        /**
         * The collection type defines an order of its elements, as a list does. The hash of such a collection depends
         * on that order.
         */
        ORDERED,
        /** The container sorts its elements or keys, so they must be comparable and not null. */
        SORTED,
        /** Neither elements nor keys nor values may be null. */
        NO_NULLS
    }

    /**
     * A supported collection or map type: how to create it, whether it keeps an order, and whether it allows nulls.
     *
     * @param make creates an empty collection or map; a sorted one uses the given comparator, which may be null
     * @param type the class of the created container
     */
    public record Kind<C>(
            Function<@Nullable Comparator<Object>, C> make,
            Class<?> type,
            boolean ordered,
            boolean sorted,
            boolean nullKeys,
            boolean nullValues) {

        /** Returns the kind of container that {@code make} creates for a comparator. */
        public static <C> Kind<C> of(Function<@Nullable Comparator<Object>, C> make, Trait... traits) {
            Set<Trait> all = new HashSet<>(List.of(traits));
            boolean sorted = all.contains(Trait.SORTED);
            boolean nulls = !all.contains(Trait.NO_NULLS);
            Class<?> type = make.apply(null).getClass();
            return new Kind<>(make, type, all.contains(Trait.ORDERED), sorted, nulls && !sorted, nulls);
        }
    }

    static {
        lists();
        sets();
        maps();
    }

    private Containers() {}

    @SuppressWarnings("JdkObsolete") // users may declare them
    private static void lists() {
        Kind<Collection<Object>> list = Kind.of(_ -> new ArrayList<>(), Trait.ORDERED);
        collection(list, List.class, ArrayList.class, SequencedCollection.class);
        collection(Kind.of(_ -> new ArrayList<>()), Collection.class);
        collection(Kind.of(_ -> new LinkedList<>(), Trait.ORDERED), LinkedList.class);
        collection(Kind.of(_ -> new Vector<>(), Trait.ORDERED), Vector.class);
        collection(Kind.of(_ -> new CopyOnWriteArrayList<>(), Trait.ORDERED), CopyOnWriteArrayList.class);
        collection(
                Kind.of(_ -> new ArrayDeque<>(), Trait.ORDERED, Trait.NO_NULLS),
                ArrayDeque.class,
                Deque.class,
                Queue.class);
        collection(
                Kind.of(_ -> new ConcurrentLinkedQueue<>(), Trait.ORDERED, Trait.NO_NULLS),
                ConcurrentLinkedQueue.class);
        collection(
                Kind.of(_ -> new ConcurrentLinkedDeque<>(), Trait.ORDERED, Trait.NO_NULLS),
                ConcurrentLinkedDeque.class);
        // The iteration order of a heap depends on its history, so the digest ignores it.
        collection(Kind.of(PriorityQueue::new, Trait.SORTED, Trait.NO_NULLS), PriorityQueue.class);
    }

    private static void sets() {
        collection(Kind.of(_ -> new LinkedHashSet<>()), Set.class);
        collection(Kind.of(_ -> new LinkedHashSet<>(), Trait.ORDERED), LinkedHashSet.class, SequencedSet.class);
        collection(Kind.of(_ -> new HashSet<>()), HashSet.class);
        collection(
                Kind.of(TreeSet::new, Trait.ORDERED, Trait.SORTED), TreeSet.class, SortedSet.class, NavigableSet.class);
        collection(
                Kind.of(ConcurrentSkipListSet::new, Trait.ORDERED, Trait.SORTED, Trait.NO_NULLS),
                ConcurrentSkipListSet.class);
        collection(Kind.of(_ -> new CopyOnWriteArraySet<>()), CopyOnWriteArraySet.class);
    }

    @SuppressWarnings("JdkObsolete") // users may declare it
    private static void maps() {
        map(Kind.of(_ -> new LinkedHashMap<>()), Map.class);
        map(Kind.of(_ -> new LinkedHashMap<>(), Trait.ORDERED), LinkedHashMap.class, SequencedMap.class);
        map(Kind.of(_ -> new HashMap<>()), HashMap.class);
        map(Kind.of(_ -> new LargeMap<>()), LargeMap.class);
        map(Kind.of(TreeMap::new, Trait.ORDERED, Trait.SORTED), TreeMap.class, SortedMap.class, NavigableMap.class);
        map(Kind.of(_ -> new Hashtable<>(), Trait.NO_NULLS), Hashtable.class);
        map(Kind.of(_ -> new ConcurrentHashMap<>(), Trait.NO_NULLS), ConcurrentHashMap.class, ConcurrentMap.class);
        map(
                Kind.of(ConcurrentSkipListMap::new, Trait.ORDERED, Trait.SORTED, Trait.NO_NULLS),
                ConcurrentSkipListMap.class,
                ConcurrentNavigableMap.class);
    }

    private static void collection(Kind<Collection<Object>> kind, Class<?>... declared) {
        for (Class<?> type : declared) {
            COLLECTIONS.put(type, kind);
        }
    }

    private static void map(Kind<Map<Object, Object>> kind, Class<?>... declared) {
        for (Class<?> type : declared) {
            MAPS.put(type, kind);
        }
    }

    /** Returns whether a supported collection or map type sorts its elements. */
    public static boolean isSorted(Class<?> type) {
        Kind<?> kind = COLLECTIONS.containsKey(type) ? COLLECTIONS.get(type) : MAPS.get(type);
        return kind != null && kind.sorted();
    }

    /** Returns the comparator of a sorted container, or null if it uses the natural order or is not sorted. */
    @SuppressWarnings("unchecked")
    public static @Nullable Comparator<Object> comparator(@Nullable Object model) {
        Comparator<?> found = switch (model) {
            case SortedSet<?> set -> set.comparator();
            case SortedMap<?, ?> map -> map.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            case null, default -> null;
        };
        return (Comparator<Object>) found;
    }

    /** Returns whether the iteration order of a container is arbitrary, as that of a hash table is. */
    public static boolean hasNoOrder(Object container) {
        return NO_ORDER.get(container.getClass());
    }

    /** Returns the size of a collection or map, and 0 for any other value. */
    public static int size(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map.size() : value instanceof Collection<?> all ? all.size() : 0;
    }

    /** Returns false for the containers of the JDK that cannot be cleared. */
    public static boolean isModifiable(Object container) {
        return MODIFIABLE.get(container.getClass());
    }

    /** Clears a container, and returns false if it is unmodifiable. */
    public static boolean tryClear(Object container, Runnable clear) {
        if (!MODIFIABLE.get(container.getClass())) {
            return false;
        }
        try {
            clear.run();
            return true;
        } catch (UnsupportedOperationException e) {
            return false;
        }
    }

    /**
     * Refuses a null in a container whose declared type has no room for it. A state may have one if its container is
     * restored as the same class, such as a {@code LinkedList} that is declared as a {@code Queue}.
     */
    public static void checkNull(Packer out, Class<?> container) {
        NotEncodableException refusal = new NotEncodableException(
                "", "null inside a collection that is decoded into one without nulls", "Leave the element out");
        if (!out.writesState() || !(COLLECTIONS.containsKey(container) || MAPS.containsKey(container))) {
            throw refusal;
        }
        OldLimits.check(refusal);
    }
}
