package io.muster.node.write;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class QueuePaceTest {
    private final QueuePace pace = new QueuePace();
    private long now;
    private long progress;

    private long after(long millis, long commands) {
        pace.onPressure(progress, now);
        now += millis * 1_000_000;
        progress += commands;
        pace.update(progress, now);
        return pace.nanos() / 1_000_000;
    }

    @Test
    void onePauseIsNoPace() {
        assertEquals(0, after(5_000, 0));
        assertEquals(0, after(1, 1));
        assertEquals(0, after(400, 200));
        assertEquals(2, after(400, 200));
        assertEquals(2, after(5_000, 1));
        assertEquals(5_000, after(5_000, 1));
    }

    @Test
    void anIntervalWithoutAWaitEndsThePace() {
        after(400, 200);
        after(400, 200);
        assertEquals(2, after(400, 200));
        pace.update(progress + 1, now + 400_000_000);
        assertEquals(0, pace.nanos());
    }
}
