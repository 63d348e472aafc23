package io.muster.testing.combined;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.SeedRange;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link CombinedRun} for many seeds. A single seed prints its timeline. */
@Tag("slow")
class CombinedRunTest {
    /** A run of this many seeds must reach every pair and every situation. */
    private static final int LONG_RUN = 3_000;

    private static final List<String> SITUATIONS = List.of(
            "faults after PREPARE",
            "faults after COPY",
            "faults after CHANGES",
            "faults after REPLAY",
            "loaded changes",
            "starts with a delta",
            "replays by another build",
            "faults after SEAL",
            "faults after STOP",
            "faults after FETCH",
            "faults after ADOPT",
            "switches",
            "canaries that fail their trial",
            "voided writes",
            "refusals for overload",
            "risky writes that succeeded",
            "restarts by the probe",
            "progress without a member",
            "changes while a group waits",
            "restores",
            "rewinds from retained files",
            "forced recoveries",
            "typed queries",
            "slow digests",
            "drifts after a clock error",
            "losses of the node that answered",
            "operator: adopt",
            "operator: void",
            "operator: missing members",
            "operator: previous build");

    @Test
    void everyGuaranteeHoldsWhileAllMechanismsOverlap() {
        SeedRange range = SeedRange.of(20, LONG_RUN);
        long count = range.count();
        CombinedSeeds seeds = new CombinedSeeds();

        seeds.run(range.first(), count);

        seeds.assertPassed();
        assertTrue(seeds.totals.situations().get("acknowledged writes") > 10 * count);
        if (count >= LONG_RUN) {
            Set<String> reached = seeds.totals.situations().keySet();
            assertEquals(List.of(), seeds.totals.pairsThatNeverMet(), "pairs that never met");
            assertEquals(
                    List.of(),
                    SITUATIONS.stream().filter(each -> !reached.contains(each)).toList(),
                    "situations that never occurred");
        }
    }

    @Test
    void aSeedRepeatsExactly() {
        for (long seed = 1; seed <= 3; seed++) {
            assertEquals(traceOf(seed), traceOf(seed), "seed " + seed);
        }
    }

    private static String traceOf(long seed) {
        try (CombinedRun run = new CombinedRun(seed)) {
            String outcome = "passed";
            try {
                run.runRounds();
            } catch (Violation violation) {
                outcome = violation.kind();
            }
            return outcome + " with the hash " + run.cluster.world().trace().hash();
        }
    }
}
