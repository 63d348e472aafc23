package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RegressionSeedsTest {
    /** A learner with an old log rejects a rejoined node whose vote an interrupted promotion needs. */
    @Test
    void aStaleLearnerDoesNotLeaveTheClusterWithoutALeader() {
        assertEquals(List.of(), Seeds.run(7_032_154, 1, 1).failures());
    }
}
