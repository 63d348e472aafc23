package io.muster.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotDownload.Pace;
import io.muster.snapshot.SnapshotWriter;
import io.muster.snapshot.Snapshots;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.wire.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot comes from a follower if possible, and otherwise from the leader. */
@ScaledTimeout(seconds = 60)
@Tag("deep")
class SnapshotSourceSelectorTest extends SnapshotWorkers {
    private final List<SnapshotWorkerNode.Sent> asked = new ArrayList<>();

    SnapshotSourceSelectorTest() {
        loses = this::noted;
    }

    private boolean noted(SnapshotWorkerNode.Sent sent) {
        if (sent.call() instanceof Call.SnapshotAsk) {
            asked.add(sent);
        }
        return false;
    }

    private long questionsTo(SnapshotWorkerNode node) {
        return asked.stream().filter(sent -> sent.to() == node.key).count();
    }

    private void wipe(long incarnation) {
        follower.disk.list("snap").forEach(name -> follower.disk.lose("snap/" + name));
        follower.restart(incarnation);
        follower.reports.clear();
        asked.clear();
        carried = 0;
    }

    @Test
    void aFollowerThatConnectsLateIsAskedAgainAtOnce() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 100, BYTES);
        loses = sent -> true;
        follower.offer(leader, 1, mark, other);
        run(3);
        loses = this::noted;
        follower.snapshotWorker.tasks().offer(new SnapshotTask.Connected(other.key));
        run(1000);
        assertFetched(mark);
        assertEquals(0, questionsTo(leader));
    }

    @Test
    void theLongerSnapshotOfARetiredGroupIsNotTaken() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        SnapshotMark retired = new SnapshotMark(new EntryId(170, 1), mark.members());
        try (SnapshotWriter writer = other.store.write(1, retired)) {
            writer.write(1);
            writer.commit();
        }
        follower.offer(leader, 1, mark, other);
        run(1000);
        assertFetched(mark);
    }

    @Test
    void snapshotIsDownloadedFromAFollowerThatHasARecentEnoughOne() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 100, BYTES);
        Snapshots.take(third.store, 1, 170, BYTES);
        follower.offer(leader, 1, mark, other, third);
        run(1000);
        assertFetched(mark);
        wipe(20);
        follower.offer(leader, 1, mark, third, other);
        run(1000);
        assertFetched(Snapshots.mark(170));
        assertEquals(0, questionsTo(leader));
        assertEquals(0, questionsTo(other));
    }

    @Test
    void snapshotIsDownloadedFromTheLeaderIfNoFollowerHasARecentEnoughOne() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 99, BYTES);
        follower.offer(leader, 1, mark, other, third);
        for (int i = 0; i < 30; i++) {
            run(1);
            follower.offer(leader, 1, mark, other, third);
        }
        assertFetched(mark);
        assertTrue(carried == BYTES, carried + " bytes: what is here is not fetched again");
        assertEquals(1, questionsTo(other), "one that is behind is asked once, however often the offer is made");
        assertEquals(1, questionsTo(third));
    }

    /** An older snapshot could leave a gap before the leader's log. */
    @Test
    void followerSnapshotOlderThanTheOneTheLeaderOfferedIsNotDownloaded() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 99, BYTES);
        loses = sent -> {
            if (sent.call() instanceof Call.SnapshotAsk ask && ask.seeks() && sent.to() == other.key) {
                Call.SnapshotHeld less = new Call.SnapshotHeld(1, ask.token(), Snapshots.mark(99));
                follower.receive(new SnapshotWorkerNode.Sent(other.key, follower.key, less));
                return true;
            }
            return false;
        };
        follower.offer(leader, 1, mark, other);
        run(1000);
        assertFetched(mark);
    }

    @Test
    void aRequestForTheNewestSnapshotCannotBeMistakenForARequestForASpecificOne() {
        Snapshots.take(other.store, 1, 100, BYTES);
        Call.SnapshotAsk ask = Call.SnapshotAsk.newest(1, 5, 100);
        assertEquals(new EntryId(100, 0), ask.last());
        assertEquals(Optional.empty(), other.store.read(ask.group(), ask.last()));
    }

    @Test
    void interruptedSnapshotDownloadContinuesFromAnotherFollowerWhereItStopped() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 150, BYTES);
        Snapshots.take(third.store, 1, 150, BYTES);
        for (int pieces = 0; pieces <= 20; pieces++) {
            wipe(300 + pieces);
            long most = (long) pieces * Snapshots.CHUNK;
            loses = sent -> noted(sent) || (sent.from() == other.key && carried >= most);
            follower.offer(leader, 1, mark, other, third);
            run(5_100);
            run(1_000);
            assertFetched(Snapshots.mark(150));
            assertTrue(carried <= BYTES + Snapshots.CHUNK, carried + " bytes for " + BYTES);
            assertEquals(0, questionsTo(leader));
        }
    }

    @Test
    void downloadRestartsIfItSwitchesToAPeerWithADifferentSnapshot() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 150, BYTES);
        Snapshots.take(third.store, 1, 140, BYTES);
        for (int pieces = 0; pieces <= 20; pieces++) {
            for (boolean thirdLives : new boolean[] {true, false}) {
                wipe(300 + 2 * pieces + (thirdLives ? 1 : 0));
                long most = (long) pieces * Snapshots.CHUNK;
                loses = sent -> sent.from() == third.key ? !thirdLives : sent.from() == other.key && carried >= most;
                follower.offer(leader, 1, mark, other, third);
                run(thirdLives ? 6_000 : 11_000);
                assertFetched(thirdLives ? Snapshots.mark(140) : mark);
            }
        }
    }

    @Test
    void downloadRestartsIfItSwitchesToAFollowerWhoseSnapshotHasDifferentBytes() {
        byte[] content = Snapshots.content(9, BYTES - 300);
        try (SnapshotWriter writer = third.store.write(1, mark)) {
            writer.write(content, 0, content.length);
            writer.commit();
        }
        Snapshots.take(other.store, 1, 100, BYTES);
        loses = sent -> sent.from() == other.key && carried >= 5 * Snapshots.CHUNK;
        follower.offer(leader, 1, mark, other, third);
        run(6_000);
        assertEquals(List.of("fetched 1/100"), follower.reports);
        assertArrayEquals(content, Snapshots.read(follower.store, 1, mark));
    }

    /** Guards against: each unreachable member delays the request to the leader by five seconds. */
    @Test
    void noGroupAsksAnUnresponsiveFollowerForASnapshotForOneMinute() {
        for (int group = 1; group <= 5; group++) {
            Snapshots.take(leader.store, group, 100, 500);
            Snapshots.take(other.store, group, 100, 500);
            follower.offer(leader, group, mark, other);
        }
        loses = sent -> noted(sent) || sent.from() == other.key;
        run(490);
        assertEquals(List.of(), follower.reports);
        for (int i = 0; i < 5; i++) {
            run(20);
        }
        assertEquals(5, follower.reports.size(), "all groups share one timeout");
        assertEquals(1, questionsTo(other));
        run(60_000);
        loses = this::noted;
        Snapshots.take(other.store, 1, 200, 500);
        follower.offer(leader, 1, Snapshots.mark(200), other);
        run(100);
        assertEquals("fetched 1/200", follower.reports.getLast());
    }

    /** Occasional chunks avoid the timeout, but the download would take too long. */
    @Test
    void snapshotDownloadSwitchesToTheLeaderIfTheSendingFollowerIsTooSlow() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 100, BYTES);
        long[] next = {now};
        loses = sent -> {
            if (sent.from() == other.key && sent.call() instanceof Call.SnapshotPiece) {
                boolean early = now - next[0] < 0;
                next[0] = early ? next[0] : now + 4_000 * MILLI;
                return early;
            }
            return noted(sent);
        };
        follower.offer(leader, 1, mark, other);
        run(15_000);
        assertFetched(mark);
        assertTrue(questionsTo(leader) >= 15, asked::toString);
    }

    @Test
    void rateLimitedDownloadDoesNotAbandonItsSourceFollowerAsTooSlow() {
        Snapshots.take(leader.store, 1, 100, 1000);
        Snapshots.take(other.store, 1, 100, 1000);
        Pace rare = new Pace(Snapshots.CHUNK, 4, 10, 5_000 * MILLI);
        follower.snapshotWorker = new SnapshotWorker(follower.store, rare, 77L << 32, follower);
        follower.offer(leader, 1, mark, other);
        run(200_000);
        assertEquals(List.of("fetched 1/100"), follower.reports);
        assertEquals(0, questionsTo(leader));
    }

    @Test
    void followerThatIsBusyWithASnapshotTransferServesNoOtherDownload() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 100, BYTES);
        Snapshots.take(other.store, 2, 100, BYTES);
        follower.offer(leader, 1, mark, other);
        run(1);
        third.offer(leader, 1, mark, other, follower);
        run(1000);
        assertFetched(mark);
        run(1000);
        assertEquals(List.of("fetched 1/100"), third.reports);
        assertEquals(
                List.of(leader.key),
                asked.stream()
                        .filter(sent ->
                                sent.from() == third.key && sent.call() instanceof Call.SnapshotAsk ask && !ask.seeks())
                        .map(SnapshotWorkerNode.Sent::to)
                        .distinct()
                        .toList());
    }

    /** Guards against: the snapshot thread spins. */
    @Test
    void deletingAGroupCancelsItsPendingSnapshotDownload() {
        Snapshots.take(other.store, 1, 200, BYTES);
        Snapshots.take(leader.store, 2, 100, 500);
        follower.offer(leader, 1, mark, other);
        run(1);
        follower.snapshotWorker.tasks().offer(new SnapshotTask.Forget(1, () -> {}));
        follower.offer(leader, 2, mark);
        run(1000);
        assertEquals(List.of("fetched 2/100"), follower.reports);
    }
}
