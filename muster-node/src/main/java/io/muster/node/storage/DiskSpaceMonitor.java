package io.muster.node.storage;

import io.muster.MusterConfig;
import io.muster.codes.NodeCodes;
import io.muster.log.LogDevice;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.telemetry.NodeMetrics;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Locale;

/**
 * Warns when the free disk space falls below {@code muster.disk.low-watermark}.
 *
 * <p>The warning is for operators and does not change what the node does.
 */
public final class DiskSpaceMonitor {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    /**
     * The subdirectory of the data directory whose free space is monitored. The subdirectories may be on different
     * disks. The log's disk is the one monitored, because writes stop when the log has no space.
     */
    private static final String DIRECTORY = "log";
    /**
     * The percentage points by which free space must exceed {@code muster.disk.low-watermark} before the low-disk
     * warning clears. The margin keeps the warning from flapping.
     */
    private static final int CLEAR = 1;

    private final LogDevice files;
    private final MusterConfig.Storage config;
    private final NodeHealth health;
    private final NodeMetrics metrics;
    private boolean low;
    private boolean reportedLow;

    public DiskSpaceMonitor(LogDevice files, MusterConfig.Storage config, NodeHealth health, NodeMetrics metrics) {
        this.files = files;
        this.config = config;
        this.health = health;
        this.metrics = metrics;
    }

    /** Checks the free space, updates the status, and logs changes. Must not be called concurrently. */
    void check() {
        long capacity;
        long free;
        try {
            capacity = files.capacity(DIRECTORY);
            free = files.room(DIRECTORY);
        } catch (UncheckedIOException e) {
            // The next write to the directory reports the failure.
            LOG.log(Level.DEBUG, "the free disk space is unknown", e);
            return;
        }
        if (capacity == Long.MAX_VALUE) {
            metrics.diskFree(free == Long.MAX_VALUE ? -1 : free);
            return;
        }
        // A known capacity with unknown free space means that the disk is full.
        update(free > capacity ? 0 : free, capacity);
    }

    private void update(long free, long capacity) {
        metrics.diskFree(free);
        boolean before = low;
        double percent = 100.0 * free / capacity;
        int mark = config.lowWatermark();
        low = mark > 0 && percent < (before ? mark + CLEAR : mark);
        // An event may alert an operator, so it needs two samples that agree.
        if (low == before && low != reportedLow) {
            reportedLow = low;
            metrics.observer().diskChanged(low, free, capacity);
        }
        if (!low && !before) {
            return;
        }
        String left = String.format(
                Locale.ROOT, "%.1f%% of the disk of %s is free, %d MiB", percent, config.dataDirectory(), free >> 20);
        String warning = NodeCodes.DISK_NEARLY_FULL + " only " + left + ", and muster.disk.low-watermark is " + mark
                + "%: free some space there before the log needs it";
        health.lowDisk(low ? warning : null);
        if (!before) {
            LOG.log(Level.WARNING, warning);
        } else if (!low) {
            LOG.log(Level.INFO, NodeCodes.DISK_NEARLY_FULL + " is over: " + left);
        }
    }
}
