package io.muster.service.collection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** Three simulated nodes with collections, for each test. */
abstract class CollectionFixture {
    static final Duration SECOND = Duration.ofSeconds(1);
    static final Duration MINUTE = Duration.ofMinutes(1);

    /** Shorter than the interval at which a waiting call checks its replica without a notice. */
    static final Duration MOMENT = Duration.ofMillis(300);

    final ServiceCluster cluster = new ServiceCluster(
            1,
            Map.of("muster.snapshot.entries", "20", "muster.collections.max-bytes", "1MiB"),
            services -> {},
            Service.COLLECTIONS);
    final SimNodes sim = cluster.sim();

    ReplicatedCollections on(String node) {
        return cluster.on(node).collections();
    }

    static Throwable failureOf(CompletableFuture<?> call) {
        assertTrue(call.isCompletedExceptionally(), call.toString());
        return call.exceptionNow();
    }

    /** Interrupts a call while it waits, and returns what it throws. */
    Throwable interrupt(String node, Callable<?> code) {
        AtomicReference<Thread> thread = new AtomicReference<>();
        CompletableFuture<?> call = cluster.fork(node, () -> {
            thread.set(Thread.currentThread());
            return code.call();
        });
        sim.runFor(SECOND.multipliedBy(3));
        thread.get().interrupt();
        sim.runFor(SECOND);
        return failureOf(call);
    }

    void restartFromSnapshots() {
        IntStream.range(0, 45).forEach(i -> on("n1").counter("filler").increment());
        sim.runFor(SECOND);
        sim.ids().forEach(sim::crash);
        sim.ids().forEach(sim::restart);
        sim.runFor(SECOND.multipliedBy(3));
    }

    @AfterEach
    void close() {
        cluster.close();
    }
}
