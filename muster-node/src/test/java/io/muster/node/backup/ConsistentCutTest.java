package io.muster.node.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rule that keeps a backup consistent when a leader does not pause writes. */
class ConsistentCutTest {
    private final Iterator<List<Long>> rounds = List.of(
                    List.of(4L, 7L), List.of(5L, 7L), List.of(5L, 8L), List.of(5L, 8L), List.of(6L, 8L))
            .iterator();

    @Test
    void commitIndexesCountAsStableWhenTwoConsecutiveReadsReturnTheSameValues() {
        assertEquals(List.of(5L, 8L), ConsistentCut.stableIndexes(rounds::next, () -> false));
    }

    @Test
    void backupAttemptFailsIfCommitIndexesAreStillChangingAtTheDeadline() {
        assertThrows(BackupCall.RetryException.class, () -> ConsistentCut.stableIndexes(rounds::next, () -> true));
    }
}
