package io.muster.service.workflow.internal.journal.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResidentRunsTest {
    private final ResidentRuns runs = new ResidentRuns();

    @Test
    void theBudgetBoundsTheThreads() {
        assertEquals(
                64,
                IntStream.range(0, 500).filter(i -> runs.keep(i, 1000 - i, 0)).count());
    }

    @Test
    void aLongerJournalDisplacesAShorterOneUntilItEnds() {
        long half = ResidentRuns.BYTES_MAX / 2;
        assertTrue(runs.keep(1, 100, half));
        assertTrue(runs.keep(2, 200, half));
        assertFalse(runs.keep(1, 100, half));
        runs.release(2);
        assertTrue(runs.keep(1, 100, half));
    }
}
