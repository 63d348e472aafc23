package io.muster.node.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class StopwatchTest {
    private static final Stopwatch.Reading START = new Stopwatch.Reading(0, 0, 0);

    @Test
    void timeWithoutAProcessorDoesNotCount() {
        assertEquals(30, new Stopwatch.Reading(250, 30, 0).since(START));
    }

    @Test
    void aLongWaitForADiskStillShows() {
        assertEquals(500, new Stopwatch.Reading(5_000, 30, 0).since(START));
    }

    @Test
    void elapsedTimeStandsInForMissingCpuTime() {
        assertEquals(250, new Stopwatch.Reading(250, -1, 0).since(START));
    }

    @Test
    void sleepCounts() throws InterruptedException {
        LongSupplier watch = NodeEnvironment.REAL.stopwatch();
        Thread.sleep(30);
        assertTrue(watch.getAsLong() >= 25_000_000);
    }
}
