package io.muster.testing.storage;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.log.LogStore;
import io.muster.raft.EntryId;
import io.muster.raft.HardState;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link LogStoreContract} that tests which writes a log must reject. These checks are the last defence
 * against a bug that would let a node vote twice.
 */
abstract class LogRules {
    /** Opens the log in the named subdirectory of the test's temporary directory. */
    abstract LogStore open(String name);

    @Test
    void refusesAnAppendThatSkipsAnIndex() {
        refuses(new Write.Append(1, 9, Entries.of(7, 7, 1, 10)));
    }

    @Test
    void refusesAnAppendAtAnExistingIndex() {
        refuses(new Write.Append(1, 9, Entries.of(5, 5, 1, 10)));
    }

    @Test
    void refusesAnEntryWithALowerTermThanItsPredecessor() {
        refuses(new Write.Append(1, 9, Entries.of(6, 6, 1, 10)));
    }

    @Test
    void refusesToTruncateWhatIsCommitted() {
        refuses(new Write.TruncateSuffix(1, 9, 3, 9));
    }

    @Test
    void refusesACompactionThatDiscardsCommittedEntries() {
        refuses(new Write.CompactPrefix(1, 9, new EntryId(2, 1)));
    }

    @Test
    void refusesToMoveTheCompactionPointBack() {
        try (LogStore log = open("a")) {
            log.write(List.of(new Write.CompactPrefix(1, 1, new EntryId(9, 2))));
            assertThrows(
                    InvariantViolation.class,
                    () -> log.write(List.of(new Write.CompactPrefix(1, 2, new EntryId(8, 2)))));
        }
    }

    @Test
    void refusesASecondVoteInATerm() {
        refuses(Entries.vote(1, 9, 2, 6));
    }

    @Test
    void refusesAHardStateWithALowerTerm() {
        refuses(Entries.vote(1, 9, 1, 5));
    }

    @Test
    void refusesACommitHintAboveTheLastEntry() {
        refuses(new Write.SaveHardState(1, 9, new HardState(3, 0, 6)));
    }

    /**
     * Asserts that the log store rejects an invalid write. The store is first given five entries of term 2, a commit
     * index of 3 and a vote in term 2.
     */
    private void refuses(Write wrong) {
        try (LogStore log = open("a")) {
            log.write(List.of(
                    new Write.Append(1, 1, Entries.of(1, 5, 2, 10)),
                    new Write.SaveHardState(1, 2, new HardState(2, 5, 3))));
            assertThrows(InvariantViolation.class, () -> log.write(List.of(wrong)));
        }
    }

    @Test
    void isUnusableAfterRefusingAWrite() {
        try (LogStore log = open("a")) {
            log.write(List.of(new Write.Append(1, 1, Entries.of(1, 5, 1, 10))));
            log.force();
            Write gap = new Write.Append(1, 2, Entries.of(7, 7, 1, 10));
            assertThrows(InvariantViolation.class, () -> log.write(List.of(Entries.vote(1, 1, 4, 4), gap)));
            assertThrows(RuntimeException.class, log::force);
        }
    }
}
