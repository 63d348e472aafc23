package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicatedMapTest extends CollectionFixture {
    private ReplicatedMap<String, Integer> map(String node) {
        return on(node).map("m", String.class, Integer.class);
    }

    @Test
    void aBoundedMapEvictsTheLeastRecentlyWrittenEntries() {
        List.of("d", "c", "b", "a").forEach(key -> map("n1").put(key, 0));
        ReplicatedMap<String, Integer> cache = map("n2").bounded(3).at(Consistency.LEASE);
        assertEquals(1, cache.computeIfAbsent("e", key -> 1));
        assertEquals(Set.of("b", "a", "e"), Set.copyOf(cache.keySet()));
        cache.merge("b", 1, Integer::sum);
        cache.put("f", 2, MINUTE);
        assertEquals(Set.of("e", "b", "f"), Set.copyOf(cache.keySet()));
        restartFromSnapshots();
        map("n3").bounded(3).putAll(Map.of("g", 3, "h", 4));
        assertEquals(Map.of("f", 2, "g", 3, "h", 4), Map.copyOf(map("n1")));
        assertThrows(IllegalArgumentException.class, () -> map("n1").bounded(0));
        sim.converge();
    }

    @Test
    void aWatchOnOneKeyReportsOnlyThatKey() throws Exception {
        ReplicatedMap<String, Integer> map = map("n1").bounded(2);
        map.putAll(Map.of("a", 1, "b", 1));
        assertEquals(2, map("n2").size());
        List<String> seen = new ArrayList<>();
        AutoCloseable watch = map("n2")
                .watch(
                        "a",
                        change -> seen.add(
                                switch (change) {
                                    case Change.Reset<String, Integer> reset ->
                                        reset.content().toString();
                                    case Change.Put<String, Integer> put -> "put " + put.value();
                                    case Change.Removed<String, Integer> removed -> "removed " + removed.value();
                                }));
        sim.runFor(MOMENT);
        List.of("a", "b", "c").forEach(key -> map.put(key, 2));
        sim.runFor(MOMENT);
        watch.close();
        map.put("a", 3);
        sim.runFor(MOMENT);
        assertEquals(List.of("{a=1}", "put 2", "removed 2"), seen);
    }

    @Test
    void aBoundedNumberOfCollectionsHaveMetrics() {
        map("n1").putAll(Map.of("a", 1, "b", 2));
        map("n1").remove("a");
        assertEquals(0, on("n1").set("quote\"", String.class).size());
        IntStream.range(0, 200).forEach(i -> on("n1").set("s" + i, String.class));
        Map<String, Long> metrics = sim.node("n1").metrics();
        assertEquals(1, metrics.get("muster_collection_entries{collection=\"m\"}"));
        assertEquals(metrics.get("muster_collections_bytes"), metrics.get("muster_collection_bytes{collection=\"m\"}"));
        assertEquals(
                100,
                metrics.keySet().stream()
                        .filter(name -> name.startsWith("muster_collection_entries"))
                        .count());
    }
}
