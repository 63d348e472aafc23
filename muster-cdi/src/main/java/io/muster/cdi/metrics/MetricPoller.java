package io.muster.cdi.metrics;

import io.muster.NotReadyException;
import io.muster.cdi.Cluster;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Refreshes a metrics binding every second, on a platform thread that user code cannot starve. */
final class MetricPoller {
    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("muster-metrics").factory());

    MetricPoller(Runnable refresh) {
        var _ = timer.scheduleWithFixedDelay(() -> run(refresh), 1, 1, TimeUnit.SECONDS);
    }

    /** A binding tries each name once, so a name that the library rejects is logged once. */
    private static void run(Runnable refresh) {
        try {
            refresh.run();
        } catch (Throwable e) {
            LOG.log(Level.WARNING, "cannot publish a metric", e);
        }
    }

    /** Returns the node's metrics, or none if it is not running. */
    static Map<String, Long> collect(Cluster cluster) {
        try {
            return cluster.metrics();
        } catch (NotReadyException e) {
            return Map.of();
        }
    }

    void close() {
        timer.shutdown();
    }
}
