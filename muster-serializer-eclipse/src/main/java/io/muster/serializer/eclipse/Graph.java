package io.muster.serializer.eclipse;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The objects that a root reaches, found without recursion. The walk does not enter a class that is not allowed. */
final class Graph {
    /** The digest of an object covers its neighbours up to this distance. */
    private static final int DISTANCE = 4;

    private static final long GOLDEN = 0x9E3779B97F4A7C15L;
    private static final int[] NO_PARTS = {};

    private final AllowList allowList;
    private final Map<Class<?>, Boolean> allowed = new HashMap<>();
    private final IdentityHashMap<Object, Integer> numbers = new IdentityHashMap<>();
    private final List<Object> objects = new ArrayList<>();
    // For each object the numbers of its parts; -1 is null.
    private final List<int[]> parts = new ArrayList<>();

    Graph(Object root, AllowList allowList) {
        this.allowList = allowList;
        number(root);
        while (parts.size() < objects.size()) {
            Object next = objects.get(parts.size());
            boolean leaf = !note(classOf(next)) || isLeaf(next);
            parts.add(
                    leaf
                            ? NO_PARTS
                            : Arrays.stream(partsOf(next))
                                    .mapToInt(this::number)
                                    .toArray());
        }
    }

    private int number(@Nullable Object object) {
        if (object == null) {
            return -1;
        }
        Integer known = numbers.putIfAbsent(object, objects.size());
        if (known != null) {
            return known;
        }
        objects.add(object);
        return objects.size() - 1;
    }

    private boolean note(Class<?> type) {
        return allowed.computeIfAbsent(type, allowList::contains);
    }

    private static Class<?> classOf(Object object) {
        return object instanceof Enum<?> constant ? constant.getDeclaringClass() : object.getClass();
    }

    private static boolean isLeaf(Object object) {
        Class<?> type = object.getClass();
        return object instanceof Enum
                || JdkTypes.isValue(type)
                || (type.isArray() && type.getComponentType().isPrimitive());
    }

    private @Nullable Object[] partsOf(Object object) {
        if (object instanceof Object[] array) {
            return array;
        }
        if (!JdkTypes.supports(object.getClass())) {
            return fieldValues(object);
        }
        if (object instanceof EnumMap || object instanceof EnumSet) {
            note(CollectionHandler.enumOf(object));
        }
        // The comparator is saved too, so its class must be known.
        number(LateComparator.of(object));
        return object instanceof Optional<?> optional
                ? optional.stream().toArray()
                : CollectionHandler.elements(object);
    }

    static @Nullable Object[] fieldValues(Object object) {
        List<Field> fields = Classes.fields(object.getClass());
        @Nullable Object[] values = new @Nullable Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            try {
                values[i] = fields.get(i).get(object);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(fields.get(i) + " is closed to reflection. Open its package", e);
            }
        }
        return values;
    }

    List<Class<?>> classes() {
        return allowed.keySet().stream()
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    void requireAllowed() {
        for (Class<?> type : classes()) {
            if (!note(type)) {
                throw AllowList.refusal(type);
            }
        }
    }

    /** Returns whether each set and map finds its own keys. */
    boolean findsAllKeys() {
        return objects.stream().allMatch(object -> switch (object) {
            case Set<?> set -> set.stream().allMatch(set::contains);
            case Map<?, ?> map -> map.keySet().stream().allMatch(map::containsKey);
            default -> true;
        });
    }

    /**
     * Computes a digest that depends neither on identity hash codes nor on the order of the walk. Equal hashes count
     * once, because a replica that replays the log may share a constant that a restored one holds as a copy.
     */
    long digest() {
        long[] hashes = objects.stream().mapToLong(this::ownHash).toArray();
        for (int round = 0; round < DISTANCE; round++) {
            long[] before = hashes;
            hashes = new long[before.length];
            Arrays.setAll(hashes, i -> then(before[i], partsHash(objects.get(i), parts.get(i), before)));
        }
        long sum = mix(hashes[0]);
        Arrays.sort(hashes);
        for (int i = 0; i < hashes.length; i++) {
            sum += i > 0 && hashes[i] == hashes[i - 1] ? 0 : hashes[i];
        }
        return sum;
    }

    private long partsHash(Object object, int[] numbered, long[] hashes) {
        boolean ordered = object instanceof LinkedHashMap
                || object instanceof LinkedHashSet
                || !(object instanceof Set || object instanceof Map || object instanceof PriorityQueue)
                || !JdkTypes.supports(object.getClass());
        int step = !ordered && object instanceof Map ? 2 : 1;
        long sum = numbered.length;
        for (int i = 0; i < numbered.length; i += step) {
            long element = 0;
            for (int k = i; k < i + step; k++) {
                element = then(element, numbered[k] < 0 ? 0 : hashes[numbered[k]]);
            }
            sum = ordered ? then(sum, element) : sum + element;
        }
        return sum;
    }

    @SuppressWarnings("JavaUtilDate") // Libraries hold dates.
    private long ownHash(Object object) {
        Class<?> type = classOf(object);
        // The JDK chooses among several classes for an immutable collection, and the name of a lambda varies.
        boolean named =
                note(type) && !(JdkTypes.supports(type) && (object instanceof Collection || object instanceof Map));
        long sum = named ? type.getName().hashCode() : 0;
        if (!named || !isLeaf(object)) {
            return sum;
        }
        if (type.isArray()) {
            for (int i = 0; i < Array.getLength(object); i++) {
                sum = then(sum, bits(Array.get(object, i)));
            }
            return sum;
        }
        return then(sum, object instanceof Date date ? date.getTime() : bits(object));
    }

    private static long bits(Object value) {
        return switch (value) {
            case Long number -> number;
            case Integer number -> number;
            case Byte number -> number;
            case Double number -> Double.doubleToLongBits(number);
            case Float number -> Float.floatToIntBits(number);
            case Enum<?> constant -> bits(constant.name());
            default -> value.toString().chars().asLongStream().reduce(0, Graph::then);
        };
    }

    private static long then(long sum, long element) {
        return mix(sum * GOLDEN + element);
    }

    private static long mix(long value) {
        long z = (value + GOLDEN) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
