package io.muster.service.management;

import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Inspects and controls queues through the management API. Each call throws {@link ManagementException} if it fails.
 * This class is thread-safe.
 *
 * @see ManagementClient#queueOperations
 */
public final class QueueOperations {
    private final Endpoints endpoints;

    /**
     * The state and the limits of a queue.
     *
     * @param name its name
     * @param declared false if work names the queue, but nothing has declared it. Such work waits
     * @param overridden whether an operator has replaced the configured limits
     * @param paused whether it is paused
     * @param waiting the work that waits for a slot
     * @param running the slots in use
     * @param oldestAgeSeconds the length of the longest wait; 0 if nothing waits
     * @param concurrency the most slots in use at a time, or 0 for no limit
     * @param rate the most starts in a period, such as {@code 100/s}; or the empty string for no limit
     * @param keyConcurrency like {@code concurrency}, for each queue key
     * @param keyRate like {@code rate}, for each queue key
     * @param capacity the most waiting work
     * @param configured whether the node's configuration declares it, so that it cannot be deleted
     */
    public record QueueInfo(
            String name,
            boolean declared,
            boolean overridden,
            boolean paused,
            long waiting,
            long running,
            long oldestAgeSeconds,
            int concurrency,
            String rate,
            int keyConcurrency,
            String keyRate,
            int capacity,
            boolean configured) {}

    /**
     * A change of limits. A null component keeps its limit.
     *
     * @param concurrency the most slots in use at a time, or 0 for no limit
     * @param rate a text for {@link io.muster.service.queue.Rate#parse}, or {@code none}
     * @param keyConcurrency like {@code concurrency}, for each queue key
     * @param keyRate like {@code rate}, for each queue key
     * @param capacity the most waiting work
     */
    public record LimitChange(
            @Nullable Integer concurrency,
            @Nullable String rate,
            @Nullable Integer keyConcurrency,
            @Nullable String keyRate,
            @Nullable Integer capacity) {}

    QueueOperations(Endpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** {@return all queues, by name} */
    public List<QueueInfo> list() {
        return endpoints.list(QueueInfo.class, Operation.QUEUES.with());
    }

    /** Returns one queue. */
    public QueueInfo status(String name) {
        return endpoints.value(QueueInfo.class, Operation.QUEUES_STATUS.with(name));
    }

    /**
     * Changes some limits, until {@link #resetLimits}. Of two changes at the same moment, one can undo the other.
     *
     * @param name the name of the queue
     * @param change the limits to change
     * @param create whether to declare the queue if there is none
     * @return the queue after the change
     */
    public QueueInfo changeLimits(String name, LimitChange change, boolean create) {
        List<@Nullable Object> parameters = new ArrayList<>(List.of("name", name, "create", create));
        Json.fields(change).forEach((limit, value) -> WorkflowOperations.add(parameters, limit, value));
        return endpoints.value(QueueInfo.class, Operation.QUEUES_LIMITS.named(parameters.toArray()));
    }

    /** Returns to the configured limits. */
    public void resetLimits(String name) {
        endpoints.run(Operation.QUEUES_RESET.with(name));
    }

    /** Stops granting slots. */
    public void pause(String name) {
        endpoints.run(Operation.QUEUES_PAUSE.with(name));
    }

    /** Ends a pause. */
    public void resume(String name) {
        endpoints.run(Operation.QUEUES_RESUME.with(name));
    }

    /** Removes a queue that has no work. */
    public void delete(String name) {
        endpoints.run(Operation.QUEUES_DELETE.with(name));
    }
}
