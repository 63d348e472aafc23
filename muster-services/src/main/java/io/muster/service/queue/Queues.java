package io.muster.service.queue;

import java.util.List;

/**
 * Inspects and controls queues, on any node. The keys {@code muster.queue.<name>.*} or {@link #setLimits} declare a
 * queue. Methods that take the name of an unknown queue throw {@link io.muster.ServiceException} with {@code
 * NOT_FOUND}. Implementations are thread-safe.
 */
public interface Queues {
    /** {@return all queues of the cluster, by name} */
    List<QueueStatus> list();

    /**
     * {@return the state of a queue}
     *
     * @param name the name of the queue
     */
    QueueStatus status(String name);

    /**
     * Declares a queue, or replaces its configured limits until {@link #resetLimits}, also across restarts. Work that
     * has a slot keeps it.
     *
     * @param name the name of the queue: a letter and at most 39 further letters, digits, {@code -} and {@code _}
     * @param limits all limits
     */
    void setLimits(String name, QueueLimits limits);

    /**
     * Returns to the configured limits. A queue that no configuration declares keeps its limits.
     *
     * @param name the name of the queue
     */
    void resetLimits(String name);

    /**
     * Stops granting slots, also across restarts. Work that has a slot continues, and new work is still accepted.
     *
     * @param name the name of the queue
     */
    void pause(String name);

    /**
     * Ends a pause.
     *
     * @param name the name of the queue
     */
    void resume(String name);

    /**
     * Removes a queue that has no work. A queue that is still configured returns with its configured limits.
     *
     * @param name the name of the queue
     * @throws io.muster.ServiceException with {@code CONFLICT} if work waits or runs
     */
    void delete(String name);
}
