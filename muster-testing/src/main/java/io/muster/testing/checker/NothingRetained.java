package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import java.util.Map;

/**
 * Checks L7: completed work is not retained and no queue grows without bound. A node's gauges of local calls stay
 * within their limits and are 0 when there are no calls.
 */
public final class NothingRetained implements Invariant {
    private final long calls;
    private final long bytes;

    /**
     * Creates a check that no node holds more than {@code calls} unanswered client requests, or more than {@code bytes}
     * bytes for them.
     */
    public NothingRetained(long calls, long bytes) {
        this.calls = calls;
        this.bytes = bytes;
    }

    @Override
    public String id() {
        return "L7";
    }

    /**
     * Checks that a node under load has no more queued requests and bytes in flight than this checker was configured to
     * allow. The current values are read from {@code metrics}.
     */
    public void bounded(String node, Map<String, Long> metrics) {
        demand(node, metrics, calls, bytes);
    }

    /**
     * Checks that a node's metrics show no queued requests and no bytes in flight. Called after the clients have
     * stopped.
     */
    public void idle(String node, Map<String, Long> metrics) {
        demand(node, metrics, 0, 0);
    }

    private void demand(String node, Map<String, Long> metrics, long callsMax, long bytesMax) {
        demand(node, metrics, "muster_queue_length", callsMax);
        demand(node, metrics, "muster_inflight_bytes", bytesMax);
    }

    private void demand(String node, Map<String, Long> metrics, String gauge, long most) {
        Long value = metrics.get(gauge);
        if (value == null || value < 0 || value > most) {
            throw new InvariantViolation(id(), node + " shows " + gauge + " " + value + ", expected 0 to " + most);
        }
    }
}
