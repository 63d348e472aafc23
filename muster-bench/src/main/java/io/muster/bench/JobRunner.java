package io.muster.bench;

import java.util.List;

/** An engine that runs the trivial jobs of {@link JobBenchmark}. Each job calls {@link JobBenchmark#started}. */
interface JobRunner extends AutoCloseable {
    String name();

    /** Enqueues one job, and returns when it is durable. */
    void enqueue(long id);

    /** Enqueues many jobs in the engine's fastest way. */
    void enqueueAll(List<Long> ids);

    /** Returns whether the end of every job is durable. */
    boolean idle();

    @Override
    void close();
}
