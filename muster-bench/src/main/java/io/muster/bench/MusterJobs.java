package io.muster.bench;

import io.muster.cdi.Job;
import io.muster.cdi.service.ServiceRuntime;
import io.muster.service.Services;
import io.muster.service.job.JobType;
import io.muster.service.job.StoredSchedule;
import io.muster.service.queue.QueueLimits;
import io.muster.service.queue.Queues;
import io.muster.service.workflow.StartOptions;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The jobs of {@link JobBenchmark} as a bean on three nodes. */
final class MusterJobs implements AutoCloseable {
    private static final String QUEUE = "backlog";

    private final BeanCluster cluster;
    private final List<Services> nodes;

    /** The trivial job. The retention is short, so that ended jobs do not fill the shards. */
    @ApplicationScoped
    public static class Counter {
        /** Called by the container. */
        public Counter() {}

        /** Reports its start. */
        @Job(retention = "1s")
        public void count(long id) {
            JobBenchmark.started();
        }
    }

    MusterJobs(Path directory) {
        cluster = new BeanCluster(directory, Counter.class);
        nodes = cluster.all(ServiceRuntime.class).stream()
                .map(ServiceRuntime::services)
                .toList();
    }

    /** Spreads the callers over the nodes, as a load balancer does. */
    private JobType<Long> job(long id) {
        return nodes.get(Math.floorMod(id, nodes.size())).jobs().of(Counter::count);
    }

    void enqueue(long id) {
        job(id).enqueue(Long.toString(id), id, StartOptions.DEFAULT);
    }

    void enqueueAll(List<Long> ids) {
        job(ids.getFirst()).enqueueAll(ids, String::valueOf, id -> StartOptions.DEFAULT);
    }

    /** Returns whether every job has ended durably. */
    boolean idle() {
        return nodes.getFirst().workflows().counts().stream()
                .allMatch(count -> count.state().closed());
    }

    /** Pauses a queue with 64 slots, and adds jobs of ten tenants to it. */
    void addBacklog(List<Long> ids) {
        Queues queues = nodes.getFirst().queues();
        queues.setLimits(QUEUE, QueueLimits.NONE.withConcurrency(64));
        queues.pause(QUEUE);
        job(0).enqueueAll(ids, String::valueOf, id -> StartOptions.DEFAULT
                .withQueue(QUEUE)
                .withQueueKey(id % 10));
    }

    void resumeBacklog() {
        nodes.getFirst().queues().resume(QUEUE);
    }

    /** Pauses the queue, and returns the length of its backlog. */
    long pauseBacklog() {
        nodes.getFirst().queues().pause(QUEUE);
        return nodes.getFirst().queues().status(QUEUE).waiting();
    }

    void storeSchedule(long id) {
        nodes.getFirst()
                .storedSchedules()
                .put("s" + id, StoredSchedule.every(Duration.ofDays(1)), job(0), id, StartOptions.DEFAULT);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
