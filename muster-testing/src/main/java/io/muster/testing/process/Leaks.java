package io.muster.testing.process;

import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects thread and descriptor leaks by comparing what each node holds before the first call with what it holds when
 * idle at the end. A leak per connection or per peer restart is detected once it exceeds {@link #MORE}.
 */
final class Leaks {
    /**
     * How long the leak check waits by default for a node to release its threads and file descriptors. Most servers
     * keep idle threads for a minute, so the wait must be longer than that.
     */
    static final Duration TIMEOUT = Timeouts.minutes(2);

    /**
     * How many threads or file descriptors a node may gain during a test without being reported as leaking. The JVM
     * creates some threads and descriptors on first use, and their number depends on the number of processors.
     */
    static final int MORE = 16 + 2 * Runtime.getRuntime().availableProcessors();

    private final Map<NodeProcess, ResourceUsage> before = new LinkedHashMap<>();
    private final boolean isSupported;
    private final Duration timeout;

    /**
     * Records how many threads and file descriptors each ready node holds. {@code timeout} is how long {@link
     * #demandNone} waits for the counts to return near these values.
     */
    Leaks(List<NodeProcess> nodes, Duration timeout) {
        this.timeout = timeout;
        nodes.forEach(node -> node.resourceUsage().ifPresent(now -> before.put(node, now)));
        isSupported = before.size() == nodes.size();
    }

    /**
     * Returns whether leaks can be detected, which requires the operating system to report the threads and file
     * descriptors of every node.
     */
    boolean isSupported() {
        return isSupported;
    }

    /**
     * Waits until each node's numbers of threads and file descriptors are close to what they were before the load
     * started. Fails the test if that does not happen in time.
     */
    void demandNone() {
        before.forEach((node, first) -> {
            ResourceUsage most = first.plus(MORE);
            Await.until(
                    () -> "node " + node.id() + " releases its resources: " + first + " when it was ready, "
                            + node.resourceUsage().map(ResourceUsage::toString).orElse("nothing") + " at the end",
                    timeout,
                    () -> node.resourceUsage().filter(now -> now.within(most)).isPresent());
        });
    }
}
