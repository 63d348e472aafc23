package io.muster.service.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bursts of jobs on one real node, beside a pool of ten connections. */
@Tag("deep")
class BurstRealTimeTest {
    private static final Duration LIMIT = Timeouts.seconds(90);
    private static final int JOBS = 200;

    private final Services services = Services.start(
            MusterNode.builder().preset(Preset.TESTING).nodeId("n1").port(0).property("muster.data.dir", "memory:"),
            Service.WORKFLOWS);

    private final Semaphore pool = new Semaphore(10, true);
    private final AtomicInteger longestQueue = new AtomicInteger();
    private final AtomicInteger done = new AtomicInteger();
    private final CountDownLatch allRunning = new CountDownLatch(JOBS);

    /** Has the frames of a pool and of a driver. */
    final class PooledStatement {
        void getConnection() throws InterruptedException {
            longestQueue.accumulateAndGet(pool.getQueueLength(), Math::max);
            assertTrue(pool.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS));
        }

        void execute(long millis) throws InterruptedException {
            services.node().host().sleep(Duration.ofMillis(millis));
        }
    }

    final class Invoices {
        void write(Integer millis) throws InterruptedException {
            PooledStatement statement = new PooledStatement();
            statement.getConnection();
            try {
                statement.execute(millis);
            } finally {
                pool.release();
            }
            done.incrementAndGet();
        }

        void meet(Integer millis) throws InterruptedException {
            if (millis > 0) {
                write(millis);
            }
            allRunning.countDown();
            assertTrue(allRunning.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    @AfterEach
    void stop() {
        services.close();
    }

    private void enqueue(String method, int millis) {
        services.jobs().register(new Invoices(), method, JobOptions.DEFAULT);
        JobType<Integer> job = method.equals("write")
                ? services.jobs().of(Invoices::write)
                : services.jobs().of(Invoices::meet);
        job.enqueueAll(IntStream.range(0, JOBS).mapToObj(i -> millis).toList());
    }

    @Test
    void databaseJobsDoNotPileUpAtThePool() {
        enqueue("write", 150);
        Await.until("all jobs", LIMIT, () -> done.get() == JOBS);
        assertTrue(longestQueue.get() <= 25, longestQueue + " jobs have waited for a connection at once");
    }

    @Test
    void jobsThatBlockElsewhereAllRunAtOnce() {
        enqueue("meet", 0);
        Await.until("all jobs run", LIMIT, () -> allRunning.getCount() == 0);
        assertEquals(0, done.get());
    }

    @Test
    void jobsThatBlockAfterTheirDatabaseWorkAllRunAtOnce() {
        enqueue("meet", 100);
        Await.until("all jobs run", LIMIT, () -> allRunning.getCount() == 0);
        assertEquals(JOBS, done.get());
    }
}
