package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedMap;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Each request draws a number from a counter, and puts it into a map for a day. No number is skipped or shared. It also
 * loads that number into a cache, and counts itself.
 */
final class CollectionWorkload implements Workload {
    private final Keys keys;
    private final Tally tally;
    private final Map<String, Long> drawn = new TreeMap<>();
    private final Set<String> requests = new TreeSet<>();
    private final Map<String, Long> attempts = new TreeMap<>();
    private Recovery recovery = Recovery.NONE;

    CollectionWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    private static ReplicatedCounter counter(Services services) {
        return services.collections().counter("next");
    }

    private static ReplicatedMap<String, Long> map(Services services) {
        return services.collections().map("drawn", String.class, Long.class);
    }

    private static ReplicatedMap<String, Long> cache(Services services) {
        return services.collections().map("loads", String.class, Long.class);
    }

    @Override
    public List<String> outcomes() {
        return List.of("collections: number drawn");
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        String key = keys.of(id);
        requests.add(id);
        return services -> {
            long number =
                    key == null ? counter(services).add(1) : counter(services).add(1, key);
            map(services).put(id, number, Duration.ofDays(1));
            drawn.put(id, number);
            ReplicatedMap<String, Long> cache = cache(services);
            assertEquals(number, cache.get(id + "/" + number, absent -> number, Duration.ofDays(1)));
            cache.remove(id + "/" + number);
            attempts.merge(id, 1L, Long::sum);
            long count = cache.increment(id, 1, Duration.ofDays(1));
            assertTrue(count >= 1 && count <= attempts.get(id), id + " has counted " + count);
        };
    }

    @Override
    public void recovered(Recovery kind, Instant time) {
        recovery = kind;
        requests.clear();
        drawn.clear();
    }

    @Override
    public void verify(Services services) {
        long counter = counter(services).get();
        Map<String, Long> stored = new TreeMap<>(map(services));
        if (recovery == Recovery.NONE) {
            assertEquals(drawn.size(), counter, "the counter");
        } else {
            assertEquals(stored.size(), Set.copyOf(stored.values()).size(), "a number is shared: " + stored);
            stored.keySet().retainAll(requests);
        }
        assertEquals(
                LongStream.rangeClosed(counter - drawn.size() + 1, counter)
                        .boxed()
                        .toList(),
                drawn.values().stream().sorted().toList(),
                "the replies of the counter");
        assertEquals(drawn, stored, "the map");
        drawn.keySet().forEach(id -> tally.count("collections: number drawn"));
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(Map.of(), new TreeMap<>(map(services)), "entries after their time to live");
        assertEquals(Map.of(), new TreeMap<>(cache(services)), "loads and counts after their time to live");
        services.collections().delete("next");
        services.collections().delete("drawn");
    }
}
