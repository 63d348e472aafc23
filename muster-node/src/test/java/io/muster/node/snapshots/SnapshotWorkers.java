package io.muster.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotDownload.Pace;
import io.muster.snapshot.Snapshots;
import io.muster.wire.Call;
import io.muster.wire.FrameCodec;
import io.muster.wire.FrameLimits;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

/** Four snapshot workers on a network with scripted losses. The one that fetches is called the follower. */
abstract class SnapshotWorkers {
    static final long MILLI = 1_000_000;
    static final int BYTES = 20 * Snapshots.CHUNK + 30;
    static final Pace PACE = new Pace(Snapshots.CHUNK, 4, 1 << 20, 5_000 * MILLI);

    final ArrayDeque<SnapshotWorkerNode.Sent> wire = new ArrayDeque<>();
    final SnapshotWorkerNode leader = new SnapshotWorkerNode(1, PACE, wire::addLast);
    final SnapshotWorkerNode follower = new SnapshotWorkerNode(2, PACE, wire::addLast);
    final SnapshotWorkerNode other = new SnapshotWorkerNode(3, PACE, wire::addLast);
    final SnapshotWorkerNode third = new SnapshotWorkerNode(4, PACE, wire::addLast);
    final List<SnapshotWorkerNode> nodes = List.of(leader, follower, other, third);
    final SnapshotMark mark = Snapshots.mark(100);
    Predicate<SnapshotWorkerNode.Sent> loses = sent -> false;
    long now = Long.MAX_VALUE - 10_000 * MILLI;
    long carried;

    /** Runs the workers for some time, or until the follower reports a result. */
    void run(long millis) {
        int heard = follower.reports.size();
        for (int i = 0; i < millis && follower.reports.size() == heard; i++) {
            now += MILLI;
            for (SnapshotWorkerNode node : nodes) {
                int turns = 0;
                while (node.snapshotWorker.doWork(now) > 0) {
                    assertTrue(++turns < 10_000, "a turn that never ends");
                }
            }
            for (int left = wire.size(); left > 0; left--) {
                deliver(wire.removeFirst());
            }
        }
    }

    /** Delivers a call through the production codec. */
    void deliver(SnapshotWorkerNode.Sent sent) {
        if (loses.test(sent)) {
            return;
        }
        ByteBuffer frame = ByteBuffer.allocate(FrameCodec.sizeOf(sent.call()));
        FrameCodec.encode(sent.call(), frame);
        Call call = FrameCodec.decodeCall(frame.flip(), FrameLimits.DEFAULT);
        if (call instanceof Call.SnapshotPiece piece) {
            carried += piece.payload().size();
        }
        nodes.get((int) sent.to() - 1).receive(new SnapshotWorkerNode.Sent(sent.from(), sent.to(), call));
    }

    void assertFetched(SnapshotMark expected) {
        assertEquals(
                "fetched 1/" + expected.last().index(),
                follower.reports.isEmpty() ? "nothing" : follower.reports.getLast());
        assertEquals(List.of(expected), follower.store.marks(1));
        byte[] content = Snapshots.content(expected.last().index(), BYTES);
        assertArrayEquals(content, Snapshots.read(follower.store, 1, expected));
        assertEquals(1, follower.disk.list("snap").size());
    }
}
