package io.muster.node.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class CoarseParkingTest {
    private static final Duration TIMEOUT = Timeouts.seconds(30);

    private final List<Thread> sweepers = new CopyOnWriteArrayList<>();
    private final CoarseParking parking =
            new CoarseParking(2_000_000, task -> sweepers.add(Thread.startVirtualThread(task)));

    @Test
    void theThreadThatEnforcesParkTimeoutsExitsAfterTheLastTimedParkExpires() throws InterruptedException {
        for (int i = 1; i <= 2; i++) {
            assertTrue(Thread.startVirtualThread(() -> parking.park(this, 30_000_000))
                    .join(TIMEOUT));
            assertTrue(sweepers.size() >= i);
            assertTrue(sweepers.getLast().join(TIMEOUT));
        }
    }

    @Test
    void unparkWakesAThreadThatIsParkedWithoutATimeout() throws InterruptedException {
        Thread waiter = Thread.startVirtualThread(() -> parking.park(this, Long.MAX_VALUE));
        LockSupport.unpark(waiter);
        assertTrue(waiter.join(TIMEOUT));
    }

    @Test
    void waitingForAFutureLeaksNoCallbacksAfterATimeoutOrAnInterrupt() throws Exception {
        CompletableFuture<String> future = new CompletableFuture<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> late = threads.submit(() -> parking.get(future, 20_000_000));
            assertInstanceOf(
                    TimeoutException.class,
                    assertThrows(ExecutionException.class, late::get).getCause());
            Future<String> interrupted = threads.submit(() -> {
                Thread.currentThread().interrupt();
                return parking.get(future, TIMEOUT.toNanos());
            });
            assertInstanceOf(
                    InterruptedException.class,
                    assertThrows(ExecutionException.class, interrupted::get).getCause());
            assertEquals(0, future.getNumberOfDependents());
            Future<String> answered = threads.submit(() -> parking.get(future, Long.MAX_VALUE));
            future.complete("value");
            assertEquals("value", answered.get());
        }
    }
}
