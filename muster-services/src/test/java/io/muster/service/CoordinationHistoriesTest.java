package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.service.collection.ClusterLatch;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.internal.Waits;
import io.muster.service.lock.ClusterReadWriteLock;
import io.muster.service.lock.Held;
import io.muster.testing.SimNodes;
import io.muster.testing.linear.History;
import io.muster.testing.linear.Linearizability;
import io.muster.testing.linear.Model;
import io.muster.testing.linear.Recorder;
import io.muster.testing.linear.Verdict;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks histories of two callers on each member or client, under crashes, pauses and partitions. */
@Tag("deep")
class CoordinationHistoriesTest {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofDays(1);

    @Test
    void theQueueIsLinearizable() {
        check(false, Service.COLLECTIONS, new CoordinationModels.QueueModel(), QueueClients::new);
    }

    @Test
    void theQueueIsLinearizableThroughClients() {
        check(true, Service.COLLECTIONS, new CoordinationModels.QueueModel(), QueueClients::new);
    }

    @Test
    void loadsAndCountsAreLinearizable() {
        check(false, Service.COLLECTIONS, new CoordinationModels.CacheModel(), CacheClients::new);
    }

    @Test
    void loadsAndCountsAreLinearizableThroughClients() {
        check(true, Service.COLLECTIONS, new CoordinationModels.CacheModel(), CacheClients::new);
    }

    @Test
    void theLatchIsLinearizable() {
        check(false, Service.COLLECTIONS, new CoordinationModels.LatchModel(), LatchClients::new);
    }

    @Test
    void theLatchIsLinearizableThroughClients() {
        check(true, Service.COLLECTIONS, new CoordinationModels.LatchModel(), LatchClients::new);
    }

    @Test
    void theReadWriteLockIsLinearizable() {
        check(false, Service.LOCKS, new CoordinationModels.LockModel(), LockClients::new);
    }

    @Test
    void theReadWriteLockIsLinearizableThroughClients() {
        check(true, Service.LOCKS, new CoordinationModels.LockModel(), LockClients::new);
    }

    private static void check(boolean throughClients, Service service, Model<?> model, Supplier<Clients> factory) {
        long operations = 0;
        for (long seed : SeedRange.of(2, 12).toArray()) {
            Clients clients = factory.get();
            SplittableRandom random = new SplittableRandom(seed);
            clients.random = random.split();
            if (throughClients) {
                ClientFixture cluster = new ClientFixture(seed, clients::start) {};
                try {
                    run(cluster.sim, clients, () -> cluster.strike(random));
                } finally {
                    cluster.close();
                }
            } else {
                try (ServiceCluster cluster =
                        new ServiceCluster(seed, Map.of("muster.snapshot.entries", "50"), clients::start, service)) {
                    run(cluster.sim(), clients, () -> cluster.strike(random));
                }
            }
            Verdict verdict = Linearizability.check(model, clients.history());
            Verdict.Linearizable fine =
                    assertInstanceOf(Verdict.Linearizable.class, verdict, () -> "seed " + seed + ": " + verdict);
            assertTrue(fine.operations() - fine.unknown() > 20, "seed " + seed + ": " + fine);
            operations += fine.operations();
        }
        System.out.println(model.getClass().getSimpleName() + ": " + operations + " operations");
    }

    private static void run(SimNodes sim, Clients clients, Runnable strike) {
        sim.runFor(Duration.ofSeconds(3));
        IntStream.range(0, 5).forEach(round -> strike.run());
        clients.stopped = true;
        sim.runFor(Duration.ofSeconds(15));
        sim.converge();
    }

    private abstract static class Clients {
        final AtomicLong clock = new AtomicLong();
        final Recorder recorder = new Recorder(clock::incrementAndGet);
        SplittableRandom random;
        int calls;
        boolean stopped;

        abstract void call(Services services, String name) throws Exception;

        History history() {
            return recorder.history();
        }

        void start(Services services) {
            for (int client = 0; client < 2; client++) {
                services.node().host().start("client", () -> run(services));
            }
        }

        private void run(Services services) {
            while (!stopped) {
                try {
                    services.node().host().sleep(Duration.ofMillis(1 + random.nextInt(2) * 300L));
                    // New names keep the number of unknown outcomes for each small, and with it the search.
                    call(services, "k" + calls / 100);
                } catch (MusterException | TimeoutException e) {
                    // The history has the failure, if it matters.
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            }
        }

        void record(String verb, String name, String argument, Callable<Object> operation) throws Exception {
            Recorder.Call call = recorder.call(++calls, verb, name, argument);
            try {
                call.ok(String.valueOf(operation.call()));
            } catch (MusterException e) {
                call.failed(e.outcome() == Outcome.DEFINITE);
                throw e;
            }
        }
    }

    private static final class QueueClients extends Clients {
        @Override
        void call(Services services, String name) throws Exception {
            ReplicatedQueue<String> queue = services.collections().queue(name, String.class);
            String value = "v" + calls;
            switch (random.nextInt(7)) {
                case 0, 1 ->
                    record("add", name, value, () -> {
                        queue.add(value);
                        return true;
                    });
                case 2 -> record("size", name, "", queue::size);
                default -> consume(services, queue);
            }
        }

        private void consume(Services services, ReplicatedQueue<String> queue) throws Exception {
            List<ReplicatedQueue.Delivery<String>> taken = new ArrayList<>();
            record("take", queue.name(), "", () -> {
                try {
                    (random.nextBoolean() ? queue.poll(LONG) : Optional.of(queue.take(SHORT, LONG)))
                            .ifPresent(taken::add);
                } catch (TimeoutException e) {
                    return "none";
                }
                return taken.isEmpty() ? "none" : id(taken.getFirst());
            });
            for (var delivery : taken) {
                int choice = random.nextInt(5);
                if (choice == 0) {
                    record("release", queue.name(), id(delivery), delivery::release);
                } else if (choice == 1) {
                    // The end of the time to process is a release at an unknown time.
                    recorder.call(++calls, "release", queue.name(), id(delivery))
                            .unknown();
                    delivery.extend(SHORT);
                    services.node().host().sleep(SHORT.multipliedBy(random.nextInt(3)));
                }
                record("acknowledge", queue.name(), id(delivery), delivery::acknowledge);
            }
        }

        private static String id(ReplicatedQueue.Delivery<String> delivery) {
            return delivery.value() + ":" + delivery.attempt();
        }
    }

    /** A cache of a source whose version only grows. After a removal, no call may return an earlier version. */
    private static final class CacheClients extends Clients {
        private long source;
        private final Map<String, Long> invalidated = new HashMap<>();

        @Override
        void call(Services services, String name) throws Exception {
            ReplicatedMap<String, Long> map = services.collections().map("m", String.class, Long.class);
            String count = name + "/count";
            long least = invalidated.getOrDefault(name, 0L);
            Function<String, Long> loader = key -> {
                long version = source;
                Waits.doneUninterruptibly(services.node().host(), new CompletableFuture<>(), SHORT);
                return version;
            };
            switch (random.nextInt(7)) {
                case 0, 1 -> record("add", count, "", () -> map.increment(count, 1, LONG));
                case 2 -> record("add", count, "", () -> map.merge(count, 1L, Long::sum, LONG));
                case 3 -> record("load", count, "", () -> map.computeIfAbsent(count, key -> 0L));
                case 4 -> {
                    long version = ++source;
                    map.remove(name);
                    invalidated.merge(name, version, Math::max);
                }
                case 5 -> assertTrue(map.get(name, loader, LONG) >= least, "get has returned an invalidated value");
                default -> assertTrue(map.computeIfAbsent(name, loader) >= least, "a stale value was stored");
            }
        }
    }

    private static final class LatchClients extends Clients {
        @Override
        void call(Services services, String name) throws Exception {
            ClusterLatch latch = services.collections().latch(name);
            switch (random.nextInt(12)) {
                case 0 ->
                    record("delete", name, "", () -> {
                        services.collections().delete(name);
                        return true;
                    });
                case 1, 2, 3 -> record("set", name, "", () -> latch.trySetCount(CoordinationModels.LatchModel.COUNT));
                case 4 -> record("count", name, "", () -> latch.count().orElse(-1));
                case 5, 6, 7 ->
                    record("await", name, "", () -> {
                        try {
                            latch.await(SHORT);
                            return true;
                        } catch (TimeoutException e) {
                            return false;
                        }
                    });
                default -> record("down", name, "", latch::countDown);
            }
        }
    }

    /**
     * Records grants, and as the release the last instant at which a hold was valid. Refusals are left out, because the
     * claims of a dead node cause them until its lease ends.
     */
    private static final class LockClients extends Clients {
        private final List<String> lines = new ArrayList<>();

        @Override
        void call(Services services, String name) throws Exception {
            ClusterReadWriteLock lock = services.locks().readWriteLock(name);
            String side = random.nextInt(3) == 0 ? "write" : "read";
            long called = clock.incrementAndGet();
            try (Held held = (side.equals("read") ? lock.readLock() : lock.writeLock()).acquire(ServiceCluster.T)) {
                lines.add(line(called, "acquire " + name + " " + side + " " + held.token()));
                int release = lines.size();
                lines.add("");
                for (int steps = random.nextInt(20) == 0 ? 20 : 2; steps > 0 && held.valid(); steps--) {
                    lines.set(release, line(clock.incrementAndGet(), "release " + name + " " + side));
                    services.node().host().sleep(SHORT.dividedBy(2));
                }
            }
        }

        private String line(long called, String action) {
            return lines.size() + " " + called + " " + clock.incrementAndGet() + " " + action + " -> ok true";
        }

        @Override
        History history() {
            return History.parse(String.join("\n", lines));
        }
    }
}
