package io.muster.node.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a state that is too large to copy waits for a turn. */
class SnapshotPauseTest {
    private long megabytes;
    private final SnapshotTurn turn = new SnapshotTurn(() -> megabytes << 20);

    private boolean waitsAfter(long millis) {
        turn.reset();
        turn.onCapture(true);
        turn.onPaused("muster-test", "rows", millis * 1_000_000);
        return turn.mustWait();
    }

    @Test
    void aStateOfModerateSizeTakesTurnsOnlyWhileItIsSlow() {
        turn.coordinateWith(() -> {});
        megabytes = 20;
        assertTrue(turn.mayPause());
        assertFalse(waitsAfter(400));
        assertFalse(waitsAfter(30));
        assertTrue(waitsAfter(2_000));
        assertFalse(waitsAfter(30));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 200})
    void aHugeOrUnseenStateIsMeasuredDuringATurn(long size) {
        turn.coordinateWith(() -> {});
        megabytes = size;
        assertFalse(turn.mayPause());
        assertTrue(waitsAfter(400));
        assertFalse(waitsAfter(60));
        assertTrue(turn.mayPause());
    }
}
