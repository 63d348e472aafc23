package io.muster.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.type.Containers;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that equal arguments give equal bytes, which idempotency keys rely on. */
class ArgumentsTest {
    private record Order(String item, Set<Integer> places) {}

    @SuppressWarnings("unused") // for its types
    private static void call(Set<Integer> plain, Map<Integer, Order> nested, List<Integer> listed) {}

    private final ArgumentsCodec codec = codec();

    private static Type[] types() {
        return Arrays.stream(ArgumentsTest.class.getDeclaredMethods())
                .filter(method -> method.getName().equals("call"))
                .findFirst()
                .orElseThrow()
                .getGenericParameterTypes();
    }

    private static ArgumentsCodec codec() {
        return new Codecs(List.of()).arguments(types(), new String[] {"plain", "nested", "listed"}, "Test.call");
    }

    /** Returns a set whose iteration order depends on the capacity, as that of {@code Set.of} depends on the JVM. */
    private static Set<Integer> set(int capacity) {
        Set<Integer> set = new HashSet<>(capacity);
        set.addAll(List.of(1, 2, 17, 300, -5));
        return set;
    }

    private static Map<Integer, Order> map(int capacity) {
        Map<Integer, Order> map = new HashMap<>(capacity);
        for (int key : List.of(1, 2, 17, 300, -5)) {
            map.put(key, new Order("item " + key, set(capacity)));
        }
        return map;
    }

    @Test
    void argumentsEncodeToTheSameBytesRegardlessOfHashIterationOrder() {
        assertNotEquals(new ArrayList<>(set(16)), new ArrayList<>(set(1024)), "else this shows nothing");
        byte[] one = codec.encode(new Object[] {set(16), map(1024), List.of(2, 1)});
        byte[] other = codec.encode(new Object[] {set(1024), map(16), List.of(2, 1)});
        assertArrayEquals(one, other);
        assertArrayEquals(new Object[] {set(16), map(16), List.of(2, 1)}, codec.decode(one));
        assertArrayEquals(codec.encode(new Object[] {Set.copyOf(set(16)), Map.copyOf(map(16)), List.of(2, 1)}), one);
    }

    @Test
    void listAndLinkedSetArgumentsKeepTheirOrderWhenEncodedAndDecoded() {
        Object[] given = {new LinkedHashSet<>(List.of(3, 1, 2)), Map.of(), List.of(3, 1, 2)};
        @Nullable Object[] found = codec.decode(codec.encode(given));
        assertEquals(List.of(3, 1, 2), new ArrayList<>((Set<?>) found[0]));
        assertEquals(List.of(3, 1, 2), found[2]);
    }

    /** The state digest includes the results of writes. */
    @Test
    void equalResultsEncodeToEqualBytesRegardlessOfSetOrder() {
        TypeCodec<Object> results = new Codecs(List.of()).of(types()[0], "Test.held: result");
        assertArrayEquals(results.encode(set(16)), results.encode(set(1024)));
    }

    @Test
    void anUnmodifiableViewOfALinkedSetKeepsItsOrderWhenEncodedAndDecoded() {
        Set<Integer> ranked = Collections.unmodifiableSet(new LinkedHashSet<>(List.of(3, 1, 2)));
        @Nullable Object[] found = codec.decode(codec.encode(new Object[] {ranked, Map.of(), List.of()}));
        assertEquals(List.of(3, 1, 2), new ArrayList<>((Set<?>) found[0]));
    }

    @Test
    void onlyHashBasedCollectionsAreClassifiedAsHavingNoIterationOrder() {
        assertTrue(Containers.hasNoOrder(Map.of(1, 2).keySet()));
        assertTrue(Containers.hasNoOrder(new HashMap<>(Map.of(1, 2)).keySet()));
        assertTrue(Containers.hasNoOrder(new HashMap<Integer, Integer>() {
            private static final long serialVersionUID = 1L;
        }));
        assertFalse(Containers.hasNoOrder(new TreeMap<>(Map.of(1, 2)).keySet()));
        assertFalse(Containers.hasNoOrder(new LinkedHashMap<>(Map.of(1, 2)).keySet()));
        assertFalse(Containers.hasNoOrder(new EnumMap<>(Map.of(Samples.Color.RED, 1))));
        assertFalse(Containers.hasNoOrder(List.of(1)));
    }
}
