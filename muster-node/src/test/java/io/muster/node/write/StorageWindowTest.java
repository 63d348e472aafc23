package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StorageWindowTest {
    private static final long MILLI = 1_000_000;

    private final StorageWindow window = new StorageWindow(Duration.ofSeconds(3));
    private long now;

    /** Fills the window and stores it, several times, and returns the milliseconds of the last time. */
    private long settle(long latencyMillis, long bytesPerMilli) {
        long millis = 0;
        for (int round = 0; round < 30; round++) {
            long bytes = 0;
            for (; !window.isFull(now); bytes += 10_000) {
                window.onProposed(10_000);
            }
            window.measure(true, now);
            millis = latencyMillis + bytes / bytesPerMilli;
            now += millis * MILLI;
            window.onCommitted(bytes, now);
        }
        return millis;
    }

    @Test
    void theWindowFollowsTheBandwidthAtAnyLatency() {
        assertEquals(500, (double) settle(1, 100_000), 20);
        assertEquals(500, (double) settle(1, 1_000), 20);
        assertEquals(500, (double) settle(300, 100_000), 20);
    }

    @Test
    void aDiskThatSlowsDownClosesTheWindowBeforeItAnswers() {
        settle(1, 100_000);
        window.onProposed(1_000_000);
        window.measure(true, now);
        assertFalse(window.isFull(now + 400 * MILLI));
        assertTrue(window.isFull(now + 600 * MILLI));
    }

    @Test
    void refusedProposalsLeaveTheWindow() {
        window.onProposed(50_000_000);
        assertTrue(window.isFull(now));
        window.measure(false, now);
        assertFalse(window.isFull(now));
    }
}
