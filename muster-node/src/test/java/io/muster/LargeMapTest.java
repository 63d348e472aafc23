package io.muster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the map operations and the frozen views. */
@Tag("slow")
class LargeMapTest {
    private static LargeMap<String, Integer> of(int entries) {
        LargeMap<String, Integer> map = new LargeMap<>();
        for (int i = 0; i < entries; i++) {
            map.put("k" + i, i);
        }
        return map;
    }

    /** One change, the same in both maps. */
    private static void change(Map<@Nullable String, Integer> map, int kind, @Nullable String key, int value) {
        switch (kind) {
            case 0 -> map.remove(key);
            case 1 -> map.keySet().remove(key);
            case 2 -> map.merge(key, value, Integer::sum);
            case 3 -> map.replaceAll((k, v) -> v + 1);
            case 4 -> map.values().removeIf(v -> v % 7 == value % 7);
            case 5 -> map.entrySet().remove(Map.entry(String.valueOf(key), value));
            case 6 -> {
                if (value % 10 == 0) {
                    map.clear();
                }
            }
            default -> map.put(key, value);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aLargeMapBehavesLikeAHashMapAndItsFrozenViewsNeverChange(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        LargeMap<@Nullable String, Integer> map = new LargeMap<>();
        Map<@Nullable String, Integer> model = new HashMap<>();
        List<Map<@Nullable String, Integer>> moments = new ArrayList<>();
        List<Map<@Nullable String, Integer>> expected = new ArrayList<>();
        for (int step = 0; step < 3000; step++) {
            int kind = random.nextInt(40);
            int value = random.nextInt(3000);
            String key = value == 0 ? null : "k" + value;
            change(map, kind, key, value);
            change(model, kind, key, value);
            assertEquals(model.size(), map.size());
            assertEquals(model.get(key), map.get(key));
            assertEquals(model.containsKey(key), map.containsKey(key));
            if (random.nextInt(100) == 0) {
                assertEquals(model, map);
                assertEquals(map, model);
                assertEquals(model.entrySet(), map.entrySet());
                moments.add(map.freeze());
                expected.add(new HashMap<>(model));
            }
        }
        assertFalse(moments.isEmpty());
        assertEquals(expected, moments);
    }

    @Test
    void aFrozenViewKeepsItsValuesWhileAnotherThreadChangesTheMap() {
        int entries = 50_000;
        LargeMap<String, Integer> map = of(entries);
        for (int round = 0; round < 5; round++) {
            int then = round;
            Map<String, Integer> moment = map.freeze();
            CompletableFuture<Long> wrong = CompletableFuture.supplyAsync(() -> moment.entrySet().stream()
                    .filter(entry ->
                            entry.getValue() != Integer.parseInt(entry.getKey().substring(1)) + then)
                    .count());
            map.replaceAll((key, value) -> value + 1);
            assertEquals(0, wrong.join());
            assertEquals(entries, moment.size());
        }
    }

    @Test
    void freezingAMapAndThenChangingOneEntryDoesNotCopyTheWholeMap() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        LargeMap<String, Integer> map = of(200_000);
        long before = threads.getCurrentThreadAllocatedBytes();
        Map<String, Integer> moment = map.freeze();
        map.put("k1", 0);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < 100_000, allocated + " bytes, and the references alone are 1,600,000");
        assertEquals(
                1,
                moment.entrySet().stream()
                        .filter(entry -> entry.getKey().equals("k1"))
                        .findFirst()
                        .orElseThrow()
                        .getValue());
    }

    @Test
    void aCopyIteratesInTheSameOrderAsTheOriginal() {
        LargeMap<String, Integer> map = of(10_000);
        map.keySet().removeIf(key -> key.endsWith("3"));
        map.put("k3", 1);
        LargeMap<String, Integer> copy = new LargeMap<>();
        copy.putAll(map.freeze());
        map.put("k13", 1);
        copy.put("k13", 1);
        assertEquals(new ArrayList<>(map.keySet()), new ArrayList<>(copy.keySet()));
    }

    @Test
    void iteratorRemoveWorksAfterHasNext() {
        LargeMap<String, Integer> map = of(100);
        Iterator<String> keys = map.keySet().iterator();
        List<String> kept = new ArrayList<>();
        int followed = 0;
        while (keys.hasNext()) {
            String key = keys.next();
            followed += keys.hasNext() ? 1 : 0;
            if (key.length() == 2) {
                keys.remove();
            } else {
                kept.add(key);
            }
        }
        assertThrows(NoSuchElementException.class, keys::next);
        assertEquals(99, followed);
        assertEquals(90, map.size());
        assertEquals(kept, new ArrayList<>(map.keySet()));
        Iterator<String> late = map.keySet().iterator();
        late.next();
        map.clear();
        assertThrows(ConcurrentModificationException.class, late::next);
        assertThrows(ConcurrentModificationException.class, late::remove);
    }
}
