package io.muster.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.telemetry.NodeMetrics;
import org.junit.jupiter.api.Test;

class SnapshotProgressTest {
    @Test
    void theEndOfASnapshotReleasesItsCopy() {
        NodeMetrics metrics = new NodeMetrics();
        SnapshotProgress progress = new SnapshotProgress(metrics, () -> 0);
        assertTrue(progress.copy.take(1_000, 1));
        progress.end();
        assertEquals(0, metrics.copyBudget().used());
    }
}
