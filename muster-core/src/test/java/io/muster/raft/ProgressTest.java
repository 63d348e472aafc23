package io.muster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ProgressTest {
    private static final ReplicationLimits SMALL =
            new ReplicationLimits(1_000, 100, 1_000, 1_000, 1_000, 1_000, 1_000, 100);

    private final FollowerProgress progress = new FollowerProgress(2, SMALL, 1, 0);

    @Test
    void restartingReplicationToAFollowerEmptiesItsFullFlowControlWindow() {
        // etcd-io/raft e419ba5: a full window that was never emptied stalled the follower for ever
        progress.matched(0, 0);
        progress.sent(1, 1_000);
        assertFalse(progress.maySend(), "the window is full of bytes");
        progress.probe(1);
        progress.matched(0, 0);
        assertTrue(progress.maySend(), "nothing is under way any more");
    }

    /** After a slow snapshot transfer, the follower catches up only slightly faster than the log grows. */
    @Test
    void compactionIsDeferredWhileTheFollowerIsCatchingUp() {
        progress.offered(1_000);
        for (long taken = 2; taken <= 10; taken++) {
            assertEquals(1_000, progress.compactionLimit(taken * 1_000), "it fetches");
        }
        progress.matched(1_000, 0);
        for (long taken = 11; taken <= 99; taken++) {
            long holds = 1_000 + (taken - 10) * 1_100;
            progress.matched(holds, 0);
            assertEquals(holds, progress.compactionLimit(taken * 1_000));
        }
        progress.matched(101_000, 0);
        assertEquals(100_000, progress.compactionLimit(100_000), "it is level");
    }

    @Test
    void aNewSnapshotOfferDefersLogCompactionEvenAfterAnEarlierDeferralRanOut() {
        progress.offered(1_000);
        long taken = 2_000;
        while (progress.compactionLimit(taken) == 1_000) {
            taken += 1_000;
        }
        progress.offered(taken);
        assertEquals(taken, progress.compactionLimit(taken + 1_000));
    }

    @Test
    void anAcknowledgementLetsTheLeaderSendAgainAfterReachingTheInFlightLimit() {
        progress.matched(0, 0);
        progress.sent(1, 600);
        progress.sent(2, 600);
        assertFalse(progress.maySend());
        progress.matched(1, 1);
        assertTrue(progress.maySend());
        assertEquals(3, progress.next());
    }
}
