package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PauseEstimateTest {
    private long megabytes = 70;
    private final PauseEstimate pause = PauseEstimate.ofDigests(() -> megabytes << 20);

    private boolean isLongAfter(long... millis) {
        pause.resize();
        for (long each : millis) {
            pause.record(each * 1_000_000);
        }
        return pause.isLong();
    }

    @Test
    void aColdStartAndOutliersCauseNoTurn() {
        assertFalse(isLongAfter());
        for (long millis : new long[] {700, 180, 30, 250, 99, 99, 99, 120, 120, 30}) {
            assertFalse(isLongAfter(millis), millis + " ms");
        }
    }

    @Test
    void turnsBeginAfterThreeLongPausesAndEndAfterABriefOne() {
        assertTrue(isLongAfter(110, 110, 110));
        assertFalse(isLongAfter(90));
        assertTrue(isLongAfter(1_100));
    }

    @Test
    void aMeasurementOverrulesTheSizeUntilTheStateIsMuchLarger() {
        megabytes = 500;
        assertTrue(isLongAfter());
        assertTrue(isLongAfter(300));
        assertFalse(isLongAfter(40));
        megabytes = 1_000;
        assertFalse(isLongAfter());
        megabytes = 3_000;
        assertTrue(isLongAfter());
    }

    @Test
    void aStateThatHasShrunkNeedsNoFurtherTurn() {
        assertTrue(isLongAfter(1_500));
        megabytes = 2;
        assertFalse(isLongAfter());
    }
}
