package io.muster.service.internal.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** Which errors let a step run again, and how often. It needs no database. */
class RepetitionsTest {
    private static int runsUntilFailure(SQLException error, boolean othersCommit) {
        Repetitions repetitions = new Repetitions();
        int runs = 0;
        for (; runs < 1000 && repetitions.exhausted("a") == null; runs++) {
            repetitions.stalled("a", error, 0);
            repetitions.ended("other", othersCommit);
        }
        return runs;
    }

    @Test
    void everyErrorHasABoundAndContentionTheHighest() {
        assertEquals(5, runsUntilFailure(new SQLException("lost", "08006"), true));
        assertEquals(20, runsUntilFailure(new SQLException("conflict", "40001"), false));
        assertEquals(96, runsUntilFailure(new SQLException("conflict", "40001"), true));
    }

    @Test
    void mariaDbsCodesTellAConflictAndATimeoutFromOtherErrorsOfTheirStates() {
        assertTrue(SqlErrors.conflict(new IllegalStateException(new SQLException("changed", "HY000", 1020))));
        assertFalse(SqlErrors.conflict(new SQLException("no default", "HY000", 1364)));
        assertTrue(SqlErrors.connectionLost(new SQLException("killed", "70100", 1927)));
        assertFalse(SqlErrors.connectionLost(new SQLException("too slow", "70100", 1969)));
    }
}
