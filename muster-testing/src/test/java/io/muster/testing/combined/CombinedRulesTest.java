package io.muster.testing.combined;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs as many seeds of {@link CombinedRun} as it takes to notice a mutant of each of the four rules of recovery. */
@Tag("deep")
class CombinedRulesTest {
    private static final int SEEDS = 300;

    @Test
    void noSeedBreaksARule() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            try (CombinedRun run = new CombinedRun(seed)) {
                assertDoesNotThrow(run::runRounds, "seed " + seed);
            }
        }
    }
}
