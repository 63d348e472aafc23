package io.muster.node.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.fixture.Await;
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
    void aWaitForAnotherThreadCounts() throws InterruptedException {
        LongSupplier watch = NodeEnvironment.REAL.stopwatch();
        long began = System.nanoTime();
        Thread self = Thread.currentThread();
        Thread.ofPlatform()
                .start(() -> Await.until("the test waits", () -> self.getState() == Thread.State.WAITING))
                .join();
        long waited = System.nanoTime() - began;
        assertTrue(watch.getAsLong() >= waited);
    }
}
