package io.muster.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.duty.DutyRunner;
import io.muster.log.CrashDevice;
import io.muster.log.NoSpaceException;
import io.muster.node.fixture.Await;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotWriter;
import io.muster.snapshot.Snapshots;
import io.muster.testing.scale.ScaledTimeout;
import io.muster.testing.scale.Timeouts;
import io.muster.wire.Call;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@ScaledTimeout(seconds = 60)
@Tag("slow")
class SnapshotWorkerTest extends SnapshotWorkers {
    @Test
    void followerDownloadsTheLeadersSnapshotAndReportsCompletionOnce() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        follower.offer(leader, 1, mark);
        run(100);
        assertFetched(mark);
        assertEquals(BYTES, carried);
        Call.SnapshotAsk ask = new Call.SnapshotAsk(1, follower.key << 32 | 1, mark.last(), 0, 100);
        leader.receive(new SnapshotWorkerNode.Sent(2, 1, ask));
        run(70_000);
        assertEquals(1, follower.reports.size(), "told once, although a piece came late");
        assertTrue(follower.snapshotWorker.chunks().isEmpty());
    }

    @Test
    void snapshotDownloadResumesWhereItStoppedAfterEitherNodeRestarts() {
        for (int pieces = 0; pieces <= 20; pieces++) {
            for (SnapshotWorkerNode restarting : List.of(leader, follower)) {
                follower.disk.list("snap").forEach(name -> follower.disk.lose("snap/" + name));
                follower.restart(100 + pieces);
                follower.reports.clear();
                carried = 0;
                Snapshots.take(leader.store, 1, 100, BYTES);
                follower.offer(leader, 1, mark);
                long most = (long) pieces * Snapshots.CHUNK;
                loses = sent -> carried >= most;
                run(1000);
                wire.clear();
                restarting.restart(200 + pieces);
                loses = sent -> false;
                if (restarting == follower) {
                    follower.offer(leader, 1, mark);
                } else {
                    follower.snapshotWorker.tasks().offer(new SnapshotTask.Connected(leader.key));
                }
                run(1000);
                assertFetched(mark);
                assertTrue(carried <= BYTES + Snapshots.CHUNK, carried + " bytes for " + BYTES);
            }
        }
    }

    @Test
    void snapshotDownloadCompletesWhicheverSingleMessageIsLost() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        for (int lost = 0; lost < 42; lost++) {
            follower.disk.list("snap").forEach(name -> follower.disk.lose("snap/" + name));
            follower.restart(10 + lost);
            int[] left = {lost};
            loses = sent -> left[0]-- == 0;
            follower.offer(leader, 1, mark);
            run(10_000);
            assertFetched(mark);
        }
    }

    @Test
    void snapshotBeingFetchedIsKeptWhenNewerOnesAreTaken() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        follower.offer(leader, 1, mark);
        run(1);
        run(1);
        for (int index = 110; index <= 200; index += 10) {
            Snapshots.take(leader.store, 1, index, BYTES);
            follower.offer(leader, 1, Snapshots.mark(index));
            run(1);
        }
        assertEquals(List.of(Snapshots.mark(200), mark), leader.store.marks(1));
        run(1000);
        assertFetched(mark);
        run(61_000);
        assertEquals(List.of(Snapshots.mark(200)), leader.store.marks(1), "nobody needs the old one any more");
    }

    /** Another leader has supplied the missing entries, and the node has then taken its own snapshot. */
    @Test
    void takingANewerSnapshotLocallyCancelsTheRunningSnapshotDownload() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        follower.offer(leader, 1, mark);
        run(8);
        SnapshotMark own = Snapshots.mark(200);
        SnapshotProgress due = new SnapshotProgress(new NodeMetrics(), () -> 0);
        SnapshotWriter written = follower.store.write(1, own);
        follower.snapshotWorker.tasks().offer(new SnapshotTask.Finish(1, own, due, written));
        run(1000);
        assertEquals(List.of(own), follower.store.marks(1));
        run(10_000);
        assertEquals(List.of("taken 1/200"), follower.reports);
        follower.offer(leader, 1, mark);
        run(10);
        assertEquals(List.of("taken 1/200", "fetched 1/200"), follower.reports, "what is here does as well");
    }

    @Test
    void aDownloadSwitchesToTheNewerSnapshotIfTheLeaderHasDeletedTheOldOne() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        follower.offer(leader, 1, mark);
        loses = sent -> carried >= 5 * Snapshots.CHUNK;
        run(1000);
        leader.restart(50);
        Snapshots.take(leader.store, 1, 200, BYTES);
        follower.offer(leader, 1, Snapshots.mark(200));
        loses = sent -> false;
        run(10_000);
        assertFetched(Snapshots.mark(200));
    }

    @Test
    void downloadFailsIfTheSenderHasDeletedTheSnapshotAndOffersNoOther() {
        follower.offer(leader, 1, mark);
        run(1000);
        assertEquals(List.of("failed 1/100: the node that offered it does not have it any more"), follower.reports);
        assertEquals(List.of(), follower.disk.list("snap"));
    }

    @Test
    void downloadResumesFromAnotherNodeWithTheSameSnapshot() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 100, BYTES);
        follower.offer(leader, 1, mark);
        run(8);
        loses = sent -> sent.from() == leader.key;
        long before = carried;
        follower.offer(other, 1, Snapshots.mark(200));
        run(10_000);
        assertFetched(mark);
        assertTrue(before > 0 && carried <= BYTES, before + " bytes from the first, " + carried + " in all");
    }

    @Test
    void aDownloadCanSwitchToAnotherSenderAtAnyChunkWithoutStartingOver() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 100, BYTES);
        for (int pieces = 0; pieces <= 20; pieces++) {
            follower.disk.list("snap").forEach(name -> follower.disk.lose("snap/" + name));
            follower.restart(300 + pieces);
            follower.reports.clear();
            carried = 0;
            long most = (long) pieces * Snapshots.CHUNK;
            loses = sent -> sent.from() == leader.key && carried >= most;
            follower.offer(leader, 1, mark);
            run(1000);
            follower.offer(other, 1, mark);
            run(10_000);
            assertFetched(mark);
            assertTrue(carried <= BYTES + Snapshots.CHUNK, carried + " bytes for " + BYTES);
        }
    }

    @Test
    void downloadSwitchesToANewerSnapshotIfTheNewSourceLacksTheOriginalOne() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        Snapshots.take(other.store, 1, 200, BYTES);
        follower.offer(leader, 1, mark);
        run(8);
        loses = sent -> sent.from() == leader.key;
        follower.offer(other, 1, Snapshots.mark(200));
        run(10_000);
        assertFetched(Snapshots.mark(200));
    }

    @Test
    void downloadRestartsIfItSwitchesToAPeerWhoseSnapshotHasDifferentBytes() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        byte[] content = Snapshots.content(9, BYTES - 300);
        try (SnapshotWriter writer = other.store.write(1, mark)) {
            writer.write(content, 0, content.length);
            writer.commit();
        }
        follower.offer(leader, 1, mark);
        run(8);
        loses = sent -> sent.from() == leader.key;
        follower.offer(other, 1, mark);
        run(10_000);
        assertEquals(List.of("fetched 1/100"), follower.reports);
        assertArrayEquals(content, Snapshots.read(follower.store, 1, mark));
    }

    @Test
    void downloadFailsIfTheSenderStopsAnsweringAndResumesWhenTheSnapshotIsOfferedAgain() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        follower.offer(leader, 1, mark);
        loses = sent -> carried >= 10 * Snapshots.CHUNK;
        run(40_000);
        assertEquals(List.of("failed 1/100: the node that offered it does not answer"), follower.reports);
        loses = sent -> false;
        follower.offer(leader, 1, mark);
        run(1000);
        assertFetched(mark);
        assertEquals(BYTES, carried);
    }

    @Test
    void groupsFetchTheirSnapshotsOneAtATime() {
        for (int group = 1; group <= 30; group++) {
            Snapshots.take(leader.store, group, group, 500);
            follower.offer(leader, group, Snapshots.mark(group));
        }
        int most = 0;
        while (follower.reports.size() < 30) {
            run(1);
            most = Math.max(most, wire.size());
        }
        assertTrue(most <= PACE.window(), most + " calls on their way at a time");
        for (int group = 1; group <= 30; group++) {
            assertEquals("fetched " + group + "/" + group, follower.reports.get(group - 1));
        }
    }

    @Test
    void damagedSnapshotIsNotServed() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        String name = "snap/" + leader.disk.list("snap").getFirst();
        leader.disk.bytes(name)[700] ^= 1;
        follower.offer(leader, 1, mark);
        run(1000);
        assertEquals(List.of("failed 1/100: the node that offered it does not have it any more"), follower.reports);
        assertEquals(1, leader.reports.size());
        assertTrue(
                leader.reports.getFirst().startsWith("unreadable 1: " + name + " at offset "),
                leader.reports::toString);
    }

    @Test
    void downloadKeepsItsProgressWhileTheSenderIsBrieflyUnableToReadTheSnapshot() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        follower.offer(leader, 1, mark);
        loses = sent -> carried >= 10 * Snapshots.CHUNK;
        run(1000);
        leader.restart(50);
        leader.disk.lose("snap/" + leader.disk.list("snap").getFirst());
        loses = sent -> false;
        run(6_000);
        assertTrue(leader.reports.getFirst().startsWith("unreadable 1: "), leader.reports::toString);
        assertEquals(List.of(), follower.reports);
        Snapshots.take(leader.store, 1, 100, BYTES);
        run(10_000);
        assertFetched(mark);
        assertEquals(BYTES, carried);
    }

    @Test
    void snapshotDownloadOnAFullDiskFailsAndReportsTheSpaceNeeded() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        follower.disk.room(BYTES - 1);
        follower.offer(leader, 1, mark);
        run(1000);
        assertTrue(
                follower.reports.getLast().contains("the snapshot needs 2030 bytes and 2029 are left"),
                follower.reports::toString);
        follower.disk.room(BYTES);
        follower.offer(leader, 1, mark);
        run(1000);
        assertFetched(mark);
    }

    @Test
    void diskFailureOtherThanNoSpaceHaltsTheWorker() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        int incarnations = 10;
        for (CrashDevice.Op refused : CrashDevice.Op.values()) {
            if (refused != CrashDevice.Op.DELETE) { // A failed deletion only wastes space.
                follower.restart(++incarnations);
                follower.disk.failWith((op, name) -> {
                    if (op == refused) {
                        throw CrashDevice.refusal("no " + op);
                    }
                });
                follower.offer(leader, 1, mark);
                UncheckedIOException thrown = assertThrows(UncheckedIOException.class, () -> run(1000));
                assertTrue(String.valueOf(thrown.getMessage()).endsWith("no " + refused), thrown::toString);
                follower.disk.failWith((op, name) -> {});
                wire.clear();
            }
        }
        follower.restart(50);
        follower.offer(leader, 1, mark);
        run(1000);
        assertEquals(mark, follower.store.marks(1).getFirst());
    }

    /** A full disk is tolerated, but an I/O failure that follows it is not. */
    @Test
    void ioErrorWhileDiscardingADownloadOnAFullDiskHaltsTheWorker() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        follower.disk.failWith((op, name) -> {
            if (op == CrashDevice.Op.WRITE) {
                throw new NoSpaceException("full", new IOException("no space"));
            } else if (op == CrashDevice.Op.FORCE_DIRECTORY) {
                throw CrashDevice.refusal("not forgotten");
            }
        });
        follower.offer(leader, 1, mark);
        UncheckedIOException thrown = assertThrows(UncheckedIOException.class, () -> run(1000));
        assertTrue(String.valueOf(thrown.getMessage()).endsWith("not forgotten"), thrown::toString);

        NoSpaceException full = new NoSpaceException("full", new IOException("no space"));
        SnapshotWorker.rethrowUnlessDiskFull(full);
        full.addSuppressed(thrown);
        assertThrows(UncheckedIOException.class, () -> SnapshotWorker.rethrowUnlessDiskFull(full));
    }

    @Test
    void chunkRequestBeyondTheEndOrForAnUnknownSnapshotGetsAnEmptyReply() {
        Snapshots.take(leader.store, 1, 100, BYTES);
        List<Call> answers = new ArrayList<>();
        loses = sent -> sent.from() == leader.key && answers.add(sent.call());
        for (long offset : List.of(0L, (long) BYTES - 1, (long) BYTES, BYTES + 1L, (1L << 62) - 1)) {
            leader.receive(new SnapshotWorkerNode.Sent(2, 1, new Call.SnapshotAsk(1, 5, mark.last(), offset, 1 << 20)));
        }
        leader.receive(new SnapshotWorkerNode.Sent(2, 1, new Call.SnapshotAsk(2, 5, mark.last(), 0, 1)));
        leader.receive(new SnapshotWorkerNode.Sent(2, 1, new Call.SnapshotAsk(1, 5, new EntryId(100, 9), 0, 1)));
        run(10);
        assertEquals(
                List.of(BYTES, 1, 0, 0, 0, 0, 0),
                answers.stream()
                        .map(answer -> ((Call.SnapshotPiece) answer).payload().size())
                        .toList());
        assertEquals(
                List.of(true, true, true, true, true, false, false),
                answers.stream()
                        .map(answer -> ((Call.SnapshotPiece) answer).found())
                        .toList());
    }

    @Test
    void workersOnRealThreadsWakeForNewTasks() {
        SnapshotWorkerNode[] pair = new SnapshotWorkerNode[2];
        for (int i = 0; i < 2; i++) {
            pair[i] = new SnapshotWorkerNode(i + 1, PACE, sent -> pair[(int) sent.to() - 1].receive(sent));
        }
        Snapshots.take(pair[0].store, 1, 100, BYTES);
        List<DutyRunner> runners = new ArrayList<>();
        for (SnapshotWorkerNode node : pair) {
            runners.add(new DutyRunner(
                    node.snapshotWorker, node.snapshotWorker.wakeSignal(), failure -> node.reports.add("" + failure)));
            runners.getLast().start();
        }
        pair[1].offer(pair[0], 1, mark);
        Await.until("the snapshot is there", () -> !pair[1].store.marks(1).isEmpty());
        for (DutyRunner runner : runners) {
            runner.stop();
            assertTrue(runner.join(Timeouts.seconds(10).toNanos()));
        }
        assertEquals(List.of("fetched 1/100"), pair[1].reports);
        try (SnapshotReader reader = pair[1].store.read(1, mark.last()).orElseThrow()) {
            assertArrayEquals(Snapshots.content(100, BYTES), reader.piece(0, BYTES));
        }
    }

    @Test
    void aSnapshotThatIsUnfinishedAtTheStopLeavesNoFile() {
        SnapshotProgress progress = new SnapshotProgress(new NodeMetrics(), () -> 0);
        follower.snapshotWorker
                .tasks()
                .offer(new SnapshotTask.Finish(1, mark, progress, follower.store.write(1, mark)));
        follower.snapshotWorker.close();
        assertEquals(List.of(), follower.disk.list("snap"));
    }
}
