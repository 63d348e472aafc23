package io.muster.cdi.service;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.cdi.Job;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Counts what a job of a bulk costs on one node. No bound depends on real time. */
final class JobCostTest {
    private static final int JOBS = 500;

    @ApplicationScoped
    static class Chores {
        @Job
        public void run(long id) {}
    }

    private static long entries(Container container) {
        return container.get(Cluster.class).metrics().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith("muster_apply_entries_total"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Test
    void entriesAndAllocatedBytes() throws InterruptedException, TimeoutException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (Container container = Container.with(Map.of("muster.shards", "1"), Chores.class)) {
            JobType<Long> job = container.get(Jobs.class).of(Chores::run);
            Workflows workflows = container.get(Workflows.class);
            long entries = Long.MAX_VALUE;
            long bytes = Long.MAX_VALUE;
            // The best round counts, because other work only adds.
            for (long round = 0; round < 4; round++) {
                List<Long> ids = LongStream.range(round * JOBS, (round + 1) * JOBS)
                        .boxed()
                        .toList();
                long entriesBefore = entries(container);
                long bytesBefore = threads.getTotalThreadAllocatedBytes();
                job.enqueueAll(ids, String::valueOf, id -> StartOptions.DEFAULT);
                Await.until("all jobs have ended", Duration.ofMinutes(1), () -> workflows.counts().stream()
                        .allMatch(count -> count.state().closed()));
                bytes = Math.min(bytes, threads.getTotalThreadAllocatedBytes() - bytesBefore);
                entries = Math.min(entries, entries(container) - entriesBefore);
            }
            assertTrue(entries >= JOBS && entries <= 1.1 * JOBS, entries + " entries");
            assertTrue(bytes / JOBS <= 60_000, bytes / JOBS + " bytes for a job");
        }
    }
}
