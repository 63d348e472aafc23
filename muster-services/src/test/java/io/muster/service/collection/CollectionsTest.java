package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandRejectedException;
import io.muster.Consistency;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.internal.Waits;
import io.muster.testing.linear.Action;
import io.muster.testing.linear.Linearizability;
import io.muster.testing.linear.Model;
import io.muster.testing.linear.Models;
import io.muster.testing.linear.Recorder;
import io.muster.testing.linear.Verdict;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CollectionsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static ServiceCluster cluster(long seed, Map<String, String> properties) {
        return new ServiceCluster(seed, properties, services -> {}, Service.COLLECTIONS);
    }

    private static ReplicatedMap<String, Integer> map(ServiceCluster cluster, String node) {
        return cluster.on(node).collections().map("m", String.class, Integer.class);
    }

    private static void follow(Map<String, Integer> copy, Change<String, Integer> change) {
        switch (change) {
            case Change.Reset<String, Integer> reset -> {
                copy.clear();
                copy.putAll(reset.content());
            }
            case Change.Put<String, Integer> put -> copy.put(put.key(), put.value());
            case Change.Removed<String, Integer> removed -> assertEquals(removed.value(), copy.remove(removed.key()));
        }
    }

    @Test
    void anEntryExpiresOnceForAllUnlessItIsPutAgain() {
        try (ServiceCluster cluster = cluster(1, Map.of())) {
            List<Change<String, Integer>> changes = new ArrayList<>();
            ReplicatedMap<String, Integer> map = map(cluster, "n1");
            map(cluster, "n2").watch(changes::add);
            List.of("expires", "merged", "kept").forEach(key -> map.put(key, 1, Duration.ofSeconds(10)));
            map.merge("merged", 1, Integer::sum);
            map.put("kept", 2);
            cluster.sim().runFor(Duration.ofSeconds(9));
            assertEquals(3, map.size());
            cluster.sim().runFor(Duration.ofMillis(1300));
            assertEquals(Map.of("kept", 2), map);
            assertInstanceOf(Change.Reset.class, changes.getFirst());
            assertEquals(new Change.Removed<>("merged", 2, true, map.version()), changes.getLast());
        }
    }

    @Test
    void aWatchersCopyEqualsTheMapAfterAnOverflowAndASnapshot() {
        Map<String, String> settings = Map.of("muster.snapshot.entries", "20", "muster.compaction.retain-entries", "1");
        try (ServiceCluster cluster = cluster(2, settings)) {
            String watching = cluster.other(cluster.sim().leader("muster-data"));
            ReplicatedMap<String, Integer> map = map(cluster, cluster.other(watching));
            Map<String, Integer> copy = new HashMap<>();
            AtomicInteger resets = new AtomicInteger();
            map(cluster, watching).watch(change -> {
                resets.addAndGet(change instanceof Change.Reset ? 1 : 0);
                follow(copy, change);
                if (change instanceof Change.Put<String, Integer> put
                        && put.key().equals("slow")) {
                    Waits.doneUninterruptibly(
                            cluster.sim().node(watching).host(), new CompletableFuture<>(), Duration.ofSeconds(5));
                }
            });
            cluster.sim().runFor(SECOND);
            cluster.sim().partition(watching);
            IntStream.range(0, 200).forEach(i -> map.put("k" + i % 50, i));
            map.remove("k7");
            cluster.sim()
                    .node(cluster.other(watching))
                    .administration()
                    .snapshot("muster-data", Duration.ofSeconds(30));
            cluster.sim().runFor(Duration.ofSeconds(60));
            cluster.sim().heal();
            cluster.sim().runFor(Duration.ofSeconds(10));
            assertEquals(Map.copyOf(map), copy);
            assertEquals(2, resets.get());
            assertEquals(
                    map.version(), map(cluster, watching).at(Consistency.LOCAL).version());
            map.put("slow", 0);
            map.putAll(IntStream.range(0, 11_000).boxed().collect(Collectors.toMap(i -> "n" + i, i -> i)));
            map.remove("n5");
            cluster.sim().runFor(Duration.ofSeconds(10));
            assertEquals(Map.copyOf(map), copy);
            assertEquals(3, resets.get());
            cluster.sim().converge();
        }
    }

    record Point(int x, double y) {}

    @Test
    void refusesWhatDoesNotFit() {
        try (ServiceCluster cluster = cluster(3, Map.of("muster.collections.max-bytes", "2KiB"))) {
            ReplicatedCollections collections = cluster.on("n1").collections();
            ReplicatedMap<String, String> map = collections.map("m", String.class, String.class);
            map.put("a", "x".repeat(1600));
            cluster.sim().runFor(SECOND);
            assertEquals(
                    Outcome.DEFINITE,
                    assertThrows(OverloadedException.class, () -> map.put("b", "x"))
                            .outcome());
            map.put("a", "y");
            assertThrows(CommandRejectedException.class, () -> map.put("a", "x".repeat(1 << 20)));
            assertThrows(
                    UnsupportedOperationException.class,
                    () -> map.readOnly().keySet().remove("a"));
            assertThrows(IllegalArgumentException.class, () -> map.put("a", "b", Duration.ZERO));
            assertThrows(IllegalArgumentException.class, () -> collections.set("s", Point.class));
            assertThrows(IllegalArgumentException.class, () -> collections.ref("r", Object.class));
            assertEquals(
                    "MUSTER-0830",
                    assertThrows(
                                    ServiceException.class,
                                    () -> map(cluster, "n2").put("a", 1))
                            .code());
            assertEquals(
                    "MUSTER-0830",
                    assertThrows(
                                    ServiceException.class,
                                    () -> collections.counter("m").get())
                            .code());
            assertEquals(Map.of("a", "y"), map);
            collections.delete("m");
            assertEquals(1, collections.counter("m").increment());
        }
    }

    @Test
    void referencesOncesAndCountersAgreeOnAllNodes() throws Exception {
        try (ServiceCluster cluster = cluster(4, Map.of())) {
            ReplicatedCollections one = cluster.on("n1").collections();
            ReplicatedCollections two = cluster.on("n2").collections();
            assertThrows(
                    TimeoutException.class, () -> one.once("o", String.class).await(SECOND));
            CompletableFuture<String> waiting =
                    cluster.fork("n2", () -> two.once("o", String.class).await(Duration.ofMinutes(1)));
            assertEquals("first", one.once("o", String.class).set("first"));
            assertEquals("first", two.once("o", String.class).set("second"));
            assertEquals("first", cluster.sim().await(waiting));

            ReplicatedRef<Point> ref = one.ref("r", Point.class);
            assertTrue(ref.compareAndSet(null, new Point(1, 2)));
            assertFalse(two.ref("r", Point.class).compareAndSet(null, new Point(3, 4)));
            assertEquals(
                    new Point(2, 2),
                    ref.update(point -> new Point(point.orElseThrow().x() + 1, 2)));
            cluster.sim().await(two.ref("r", Point.class).reaches(ref.version(), SECOND));
            assertEquals(
                    ref.get(), two.ref("r", Point.class).at(Consistency.LOCAL).get());

            assertEquals(5, one.counter("c").add(5, "key"));
            assertEquals(5, two.counter("c").add(5, "key"));
            assertThrows(ArithmeticException.class, () -> two.counter("c").add(Long.MAX_VALUE));
            assertEquals(0, one.counter("c").add(-5));
            assertTrue(two.counter("c").compareAndSet(0, 7));
            assertEquals(7, one.counter("c").set(0));
        }
    }

    @Test
    void aQueueSortsByPriorityAndArrival() {
        try (ServiceCluster cluster = cluster(5, Map.of())) {
            ReplicatedPriorityQueue<Integer, String> queue =
                    cluster.on("n1").collections().priorityQueue("q", int.class, String.class);
            IntStream.range(0, 300).forEach(key -> queue.put(key, "v", key % 3));
            List<Integer> keys = new ArrayList<>();
            queue.forEach(item -> keys.add(item.key()));
            assertEquals(
                    IntStream.range(0, 300)
                            .boxed()
                            .sorted(Comparator.comparingInt(key -> key % 3))
                            .toList(),
                    keys);
            assertEquals(2, queue.pollMax().orElseThrow().key());
            assertTrue(queue.updatePriority(7, -1));
            assertFalse(queue.updatePriority(2, -1));
            assertEquals(queue.find(7), queue.peekMin());
            assertEquals(7, queue.put(1000, "v", 9, 299).orElseThrow().key());
            assertEquals(198, queue.removeRange(1, 2));
            assertEquals(
                    new ReplicatedPriorityQueue.Item<>(1000, "v", 9),
                    queue.remove(1000).orElseThrow());
            assertEquals(100, queue.size());
        }
    }

    @Test
    void mapAndQueueHistoriesAreLinearizableUnderFaults() {
        for (long seed : SeedRange.of(2, 40).toArray()) {
            Clients clients = new Clients(seed);
            try (ServiceCluster cluster = new ServiceCluster(
                    seed, Map.of("muster.snapshot.entries", "50"), clients::start, Service.COLLECTIONS)) {
                SplittableRandom random = new SplittableRandom(seed);
                IntStream.range(0, 6).forEach(round -> cluster.strike(random));
                clients.stopped = true;
                cluster.sim().runFor(Duration.ofSeconds(20));
                cluster.sim().converge();
            }
            for (Verdict verdict : List.of(
                    Linearizability.check(Models.keyValue(), clients.map.history()),
                    Linearizability.check(new QueueModel(), clients.queue.history()))) {
                Verdict.Linearizable fine = assertInstanceOf(Verdict.Linearizable.class, verdict, "seed " + seed);
                assertTrue(fine.operations() - fine.unknown() > 20, "seed " + seed + ": " + fine);
            }
        }
    }

    private static final class Clients {
        final Recorder map = new Recorder(new AtomicLong()::incrementAndGet);
        final Recorder queue = new Recorder(new AtomicLong()::incrementAndGet);
        final SplittableRandom random;
        int calls;
        boolean stopped;

        Clients(long seed) {
            random = new SplittableRandom(seed);
        }

        void start(Services services) {
            Host host = services.node().host();
            host.start("client", () -> {
                try {
                    while (!stopped) {
                        call(services.collections());
                        host.sleep(Duration.ofMillis(random.nextInt(2) * 300L));
                    }
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            });
        }

        private void call(ReplicatedCollections collections) {
            int id = ++calls;
            String key = "k" + random.nextInt(3);
            String value = "v" + id;
            ReplicatedMap<String, String> entries = collections.map("m", String.class, String.class);
            ReplicatedPriorityQueue<String, String> items = collections.priorityQueue(key, String.class, String.class);
            switch (random.nextInt(7)) {
                case 0 -> record(map.call(id, "get", key), () -> entries.get(key));
                case 1 -> record(map.call(id, "get-and-put", key, value), () -> entries.put(key, value));
                case 2 -> record(map.call(id, "get-and-delete", key), () -> entries.remove(key));
                case 3 ->
                    record(
                            map.call(id, "put-if-absent", key, value),
                            () -> "" + (entries.putIfAbsent(key, value) == null));
                case 4 ->
                    record(queue.call(id, "put", key, id % 3 + value), () -> {
                        items.put(id % 3 + value, "", id % 3);
                        return null;
                    });
                default ->
                    record(
                            queue.call(id, "poll", key),
                            () -> items.pollMin()
                                    .map(ReplicatedPriorityQueue.Item::key)
                                    .orElse(null));
            }
        }

        private static void record(Recorder.Call call, Supplier<String> operation) {
            try {
                call.ok(operation.get());
            } catch (MusterException e) {
                call.failed(e.outcome() == Outcome.DEFINITE);
            }
        }
    }

    /** The first character of an item is its priority. */
    private static final class QueueModel implements Model<List<String>> {
        @Override
        public List<String> initial() {
            return List.of();
        }

        @Override
        public Step<List<String>> step(List<String> items, Action action) {
            if (action.verb().equals("put")) {
                return new Step<>(
                        Stream.concat(items.stream(), Stream.of(action.argument(0)))
                                .sorted(Comparator.comparingInt(item -> item.charAt(0)))
                                .toList(),
                        null);
            }
            return items.isEmpty()
                    ? new Step<>(items, null)
                    : new Step<>(items.subList(1, items.size()), items.getFirst());
        }
    }
}
