package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.muster.cdi.Container;
import io.muster.cdi.Job;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import io.muster.testing.scale.Timeouts;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the bytes that a job of a bulk allocates. The bound holds without escape analysis. */
@Tag("slow")
final class JobCostTest {
    private static final int JOBS = 500;
    private static final Semaphore RUNS = new Semaphore(0);

    @ApplicationScoped
    static class Chores {
        @Job
        public void run(long id) {
            RUNS.release();
        }
    }

    @Test
    void allocatedBytesOnOneNode() throws InterruptedException, TimeoutException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (Container container = Container.with(Map.of("muster.shards", "1"), Chores.class)) {
            JobType<Long> job = container.get(Jobs.class).of(Chores::run);
            Workflows workflows = container.get(Workflows.class);
            long bytes = Long.MAX_VALUE;
            // The best round counts, because other work only adds.
            for (long round = 0; round < 6; round++) {
                List<Long> ids = LongStream.range(round * JOBS, (round + 1) * JOBS)
                        .boxed()
                        .toList();
                long bytesBefore = threads.getTotalThreadAllocatedBytes();
                job.enqueueAll(ids, String::valueOf, id -> StartOptions.DEFAULT);
                // Polling allocates, so it begins late.
                assertTrue(RUNS.tryAcquire(JOBS, Timeouts.scale(1), TimeUnit.MINUTES));
                Await.until(
                        "all jobs have ended",
                        Timeouts.minutes(1),
                        () -> workflows.counts().stream()
                                .allMatch(count -> count.state().closed()));
                bytes = Math.min(bytes, threads.getTotalThreadAllocatedBytes() - bytesBefore);
            }
            assertTrue(bytes / JOBS <= 60_000, bytes / JOBS + " bytes for a job");
        }
    }
}
