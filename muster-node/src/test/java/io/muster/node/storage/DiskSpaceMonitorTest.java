package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.log.CrashDevice;
import io.muster.node.fixture.LogLines;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.telemetry.StorageObserver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The warning about low disk space. {@link DiskFullTest} covers a full disk. */
class DiskSpaceMonitorTest {
    private static final long MIB = 1 << 20;

    private final CrashDevice disk = new CrashDevice();
    private final NodeHealth health = new NodeHealth();
    private final NodeMetrics metrics = new NodeMetrics();
    private final DiskSpaceMonitor diskMonitor = markedAt(5);

    private DiskSpaceMonitor markedAt(int percent) {
        MusterConfig.Storage storage =
                new MusterConfig.Storage(Path.of("/data/n1"), MusterConfig.Fsync.GROUP, 64 * MIB, percent, List.of());
        return new DiskSpaceMonitor(disk, storage, health, metrics);
    }

    /** Checks a disk of 1000 MiB with the given free space. */
    private void check(long freeMebibytes) {
        disk.capacity(1000 * MIB);
        disk.room(freeMebibytes * MIB);
        diskMonitor.check();
    }

    private long free() {
        return metrics.values().getOrDefault("muster_disk_free_bytes", -2L);
    }

    @Test
    void lowDiskWarningLastsUntilFreeSpaceIsOnePercentAboveTheThreshold() {
        check(50);
        assertNull(health.warning(), "at the mark");
        check(49);
        assertEquals(
                "MUSTER-0205 only 4.9% of the disk of " + Path.of("/data/n1")
                        + " is free, 49 MiB, and muster.disk.low-watermark is 5%:"
                        + " free some space there before the log needs it",
                health.warning());
        assertEquals(49 * MIB, free());
        check(59);
        assertTrue(String.valueOf(health.warning()).contains("5.9%"), "a little more is not enough, and it is told");
        check(60);
        assertNull(health.warning());
        check(50);
        assertNull(health.warning(), "from above it counts from the mark on");
    }

    @Test
    void lowDiskSpaceIsLoggedOnlyWhenItBeginsAndEnds() {
        try (LogLines lines = new LogLines()) {
            for (int free : new int[] {200, 40, 30, 55, 40, 200, 200}) {
                check(free);
            }
            assertEquals(1, lines.with("MUSTER-0205 only").size());
            assertEquals(1, lines.with("MUSTER-0205 is over").size());
            check(10);
            assertEquals(2, lines.with("MUSTER-0205 only").size());
        }
    }

    @Test
    void lowDiskWarningDoesNotReplaceOtherHealthWarnings() {
        health.warning("MUSTER-0606 one survivor");
        check(1);
        assertTrue(String.valueOf(health.warning()).startsWith("MUSTER-0606 one survivor. MUSTER-0205 only"));
        check(500);
        assertEquals("MUSTER-0606 one survivor", health.warning());
    }

    /** File systems report 0 for both a full disk and unknown free space. */
    @Test
    void fullDiskIsNotMistakenForUnknownFreeSpace() {
        disk.capacity(1000 * MIB);
        diskMonitor.check();
        assertNotNull(health.warning());
        assertEquals(0, free());
    }

    @Test
    void noLowDiskWarningIsGivenIfTheDiskSizeIsUnknownOrTheThresholdIsZero() {
        diskMonitor.check();
        assertEquals(-1, free());
        disk.room(0);
        diskMonitor.check();
        assertNull(health.warning(), "little room, but of how much?");
        assertEquals(0, free());
        disk.capacity(1000 * MIB);
        markedAt(0).check();
        assertNull(health.warning());
    }

    @Test
    void lowDiskSpaceEventsAreDebounced() {
        List<String> events = new ArrayList<>();
        metrics.observe(new StorageObserver() {
            @Override
            public void diskChanged(boolean low, long freeBytes, long totalBytes) {
                events.add(low + " " + freeBytes / MIB + "/" + totalBytes / MIB);
            }
        });
        for (int free : new int[] {200, 10, 200, 200, 40, 30, 20, 55, 200, 300, 400}) {
            check(free);
        }
        assertEquals(List.of("true 30/1000", "false 300/1000"), events);
    }
}
