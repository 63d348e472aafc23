package io.muster.service.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimersTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    private final Timers<String> timers = new Tables().timers("timers", String.class);

    @Test
    void aTimerFiresOnceAtItsExactTime() {
        timers.set("a", NOON);
        assertEquals(List.of(), timers.takeDue(NOON.minusMillis(1), 10));
        assertEquals(List.of("a"), timers.takeDue(NOON, 10));
        assertEquals(List.of(), timers.takeDue(NOON.plusSeconds(1), 10));
    }

    @Test
    void aTimerBetweenTwoMillisecondsFiresAtTheLaterOne() {
        timers.set("a", NOON.plusNanos(1));
        assertEquals(List.of(), timers.takeDue(NOON, 10));
        assertEquals(List.of("a"), timers.takeDue(NOON.plusMillis(1), 10));
    }

    @Test
    void onlyAnEarlierFirstTimerWakesTheDriver() {
        timers.set("a", NOON);
        assertTrue(timers.takeEarlier());

        timers.set("a", NOON.plusSeconds(2));
        timers.set("b", NOON.plusSeconds(3));
        assertFalse(timers.takeEarlier());
        assertEquals(Optional.of(NOON.plusSeconds(2)), timers.next());

        timers.set("b", NOON.plusSeconds(1));
        assertTrue(timers.takeEarlier());
    }
}
