package io.muster.service.sharding.internal;

/** Runs the work of one part in one shard, for one {@link ShardLeader}. The two methods may run at the same time. */
public interface PartWorker {
    /** Receives a notice from {@link PartContext#wakeWorker}. It may be old, and must be handled without waiting. */
    void notice(Object notice);

    /**
     * Reads the state, and starts all work that should be running and is not. It is called when the worker starts,
     * after lost notices, and every second.
     */
    void scan();
}
