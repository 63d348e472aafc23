package io.muster.node.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.fixture.Await;
import io.muster.testing.scale.Timeouts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PlatformPoolTest {
    private final List<Thread> started = new CopyOnWriteArrayList<>();

    private PlatformPool pool(int threads, long idleNanos) {
        return new PlatformPool(
                threads,
                idleNanos,
                worker -> started.add(Thread.ofPlatform().daemon().start(worker)));
    }

    @Test
    void thePoolGrowsToItsThreadLimitWhileTasksBlockAndShrinksWhenIdle() {
        PlatformPool pool = pool(3, 1_000_000);
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        AtomicInteger begun = new AtomicInteger();
        for (int i = 0; i < 10; i++) {
            pool.run("test", () -> {
                begun.incrementAndGet();
                release.join();
            });
        }
        Await.until("three tasks run", () -> begun.get() == 3 && started.size() >= 3);
        assertEquals(3, started.size());
        release.complete(true);
        Await.until("all tasks have run", () -> begun.get() == 10);
        Await.until("the threads have ended", () -> started.stream().noneMatch(Thread::isAlive));
    }

    @Test
    void everyTaskRunsEvenWhilePoolThreadsAreStartingAndExiting() throws InterruptedException {
        PlatformPool pool = pool(2, 20_000);
        for (int round = 0; round < 500; round++) {
            CountDownLatch done = new CountDownLatch(2);
            pool.run("test", () -> pool.run("test", done::countDown));
            pool.run("test", done::countDown);
            assertTrue(done.await(Timeouts.scale(20), TimeUnit.SECONDS), "round " + round);
        }
    }
}
