package io.muster.node.divergence;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Test;

class ComparisonRoundsTest {
    @Test
    void anOutvotedLeaderLeavesOutOnlyOneRound() {
        ComparisonRounds rounds = new ComparisonRounds(true, 0);
        rounds.update(new ComparisonRounds.Facts(
                ComparisonRounds.Size.LARGE, 0, 0, false, false, Set.of(), Set.of(), Set.of()));

        assertFalse(rounds.onMarker(true, false));
        assertFalse(rounds.onMarker(true, true));
        assertTrue(rounds.onMarker(true, true));
    }
}
