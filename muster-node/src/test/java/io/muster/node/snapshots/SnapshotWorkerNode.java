package io.muster.node.snapshots;

import io.muster.log.CrashDevice;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotDownload.Pace;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.Snapshots;
import io.muster.wire.Call;
import io.muster.wire.DirectCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A snapshot worker with its own disk and a record of its reports. */
final class SnapshotWorkerNode implements SnapshotWorker.Outlets {
    /** A message in transit between two workers. */
    record Sent(long from, long to, Call call) {}

    final long key;
    final CrashDevice disk = new CrashDevice();
    final List<String> reports = new ArrayList<>();
    private final Pace pace;
    private final Consumer<Sent> wire;
    SnapshotStore store;
    SnapshotWorker snapshotWorker;

    /** Creates a worker with an empty disk. */
    SnapshotWorkerNode(long key, Pace pace, Consumer<Sent> wire) {
        this.key = key;
        this.pace = pace;
        this.wire = wire;
        this.store = Snapshots.open(disk);
        this.snapshotWorker = new SnapshotWorker(store, pace, key << 32, this);
    }

    /** Simulates a restart on the same disk. */
    void restart(long seed) {
        store = Snapshots.open(disk);
        snapshotWorker = new SnapshotWorker(store, pace, seed << 32, this);
    }

    void offer(SnapshotWorkerNode from, int group, SnapshotMark mark, SnapshotWorkerNode... followers) {
        List<Long> keys = Stream.of(followers).map(node -> node.key).toList();
        snapshotWorker.tasks().offer(new SnapshotTask.Offered(from.key, group, mark, keys));
    }

    void receive(Sent sent) {
        switch (sent.call) {
            case Call.SnapshotAsk ask -> snapshotWorker.tasks().offer(new SnapshotTask.Asked(sent.from, ask));
            case Call.SnapshotPiece piece -> snapshotWorker.chunks().offer(new SnapshotTask.Arrived(sent.from, piece));
            case Call.SnapshotHeld held -> snapshotWorker.tasks().offer(new SnapshotTask.Held(sent.from, held));
            case Call.Propose propose -> throw new AssertionError(propose);
            case Call.Reply reply -> throw new AssertionError(reply);
            case DirectCall direct -> throw new AssertionError(direct);
        }
    }

    @Override
    public void send(long peer, Call call) {
        wire.accept(new Sent(key, peer, call));
    }

    @Override
    public void taken(int group, SnapshotMark mark, long retain) {
        reports.add("taken " + group + "/" + mark.last().index());
    }

    @Override
    public void fetched(int group, SnapshotMark mark) {
        reports.add("fetched " + group + "/" + mark.last().index());
    }

    @Override
    public void present(int group, SnapshotMark mark) {
        reports.add("fetched " + group + "/" + mark.last().index());
    }

    @Override
    public void failed(int group, SnapshotMark mark, String why) {
        reports.add("failed " + group + "/" + mark.last().index() + ": " + why);
    }

    @Override
    public void unreadable(int group, RuntimeException why) {
        reports.add("unreadable " + group + ": " + why.getMessage());
    }
}
