package io.muster.node.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.codec.type.KeptCost;
import io.muster.release.Trial;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the phrases that log entries hold and that nodes of all versions recognize. Rewording one changes a format. */
class StoredPhrasesTest {
    @Test
    void aLossHasTheReleasedPrefixAndSeparators() {
        assertEquals("it would lose ", Trial.LOSS);
        String problem =
                new Trial(1, null, List.of("A.a", "B.b"), 0, Trial.Pause.UNKNOWN, new KeptCost()).problem(false);
        assertTrue(problem.startsWith("it would lose A.a, B.b. "), problem);
    }

    @Test
    void anAbortForOtherKeysHasTheReleasedReason() {
        assertEquals("its snapshot has other idempotency keys than the state", KeyCut.MISMATCH);
    }
}
