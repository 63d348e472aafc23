package io.muster.node.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.loop.ApplyLag.Seen;
import org.junit.jupiter.api.Test;

class ApplyLagTest {
    private final ApplyLag lag = new ApplyLag();

    @Test
    void nodeCountsAsCaughtUpOnceItAppliesTheFirstCommitIndexHeardFromTheLeader() {
        assertEquals(new Seen(0, 0, false), lag.update(0, 0, true, 9), "without a log every term is the present one");
        assertEquals(new Seen(0, 0, false), lag.update(5, 0, true, 10), "no leader has said anything");
        assertEquals(new Seen(11, 20, false), lag.update(5, 20, true, 11));
        assertEquals(new Seen(11, 30, false), lag.update(19, 30, true, 12));
        assertEquals(new Seen(12, 30, true), lag.update(20, 30, true, 13), "under load there is always something new");
        assertEquals(new Seen(0, 0, true), lag.update(30, 30, true, 14));
        assertEquals(
                new Seen(15, 31, true),
                lag.update(30, 31, false, 15),
                "that a little is missing again changes nothing");
    }

    /** Guards against: a node that is far behind repeatedly reports ready. */
    @Test
    void reportedLagKeepsGrowingWhileApplyingIsSlowerThanCommitting() {
        // entry n is committed at time n, and applied at time 3n
        for (long now = 3; now < 30_000; now++) {
            long oldest = now / 3 + 1;
            long since = lag.update(now / 3, now, true, now).since();
            assertTrue(since <= Math.max(3, oldest) && since >= oldest * 9 / 10, since + " at " + now);
        }
    }

    @Test
    void newTermDoesNotResetHowLongTheNodeHasBeenBehindTheCommitIndex() {
        lag.update(5, 20, true, 10);
        assertEquals(10, lag.update(5, 0, false, 500).since());
        assertEquals(10, lag.update(6, 21, false, 600).since());
    }

    @Test
    void pausedNodeCountsAsCaughtUpOnlyAfterApplyingUpToAFreshCommitIndex() {
        assertTrue(lag.update(5, 5, true, 1).caughtUp());
        lag.away(100);
        lag.heard(100, 5, true);
        assertFalse(lag.update(5, 5, true, 2).caughtUp(), "that may have lain in a socket");
        lag.heard(101, 5, false);
        assertFalse(lag.update(5, 5, false, 3).caughtUp(), "a new leader tells what it knew before");
        lag.heard(102, 20, true);
        assertFalse(lag.update(19, 20, true, 4).caughtUp());
        lag.heard(103, 30, true);
        assertTrue(lag.update(20, 30, true, 5).caughtUp());
    }

    @Test
    void nodeWithoutUnappliedCommitsIsCaughtUpAtOnce() {
        assertEquals(new Seen(0, 0, false), lag.update(7, 7, false, 10), "a new leader tells what it knew before");
        assertEquals(new Seen(0, 0, true), lag.update(8, 8, true, 10));
    }
}
