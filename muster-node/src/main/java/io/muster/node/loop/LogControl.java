package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.log.LogStore;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LoopEvent;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.storage.LogTask;
import io.muster.raft.SnapshotMark;
import java.util.function.Consumer;

/** Executes an operator's requests for the log of one group. */
@ConfinedTo("loop")
public final class LogControl {
    private final GroupDriver driver;
    private final GroupLifetime lifetime;
    private final GroupOutlets outlets;

    LogControl(GroupDriver driver, GroupLifetime lifetime, GroupOutlets outlets) {
        this.driver = driver;
        this.lifetime = lifetime;
        this.outlets = outlets;
    }

    /** Queues {@code query} to run against the log store on the log thread, and returns without waiting for it. */
    public void query(Consumer<LogStore> query) {
        outlets.log().offer(new LogTask.Query(query));
    }

    /**
     * Discards the log entries that the snapshot {@code mark} covers, subject to the {@link CompactionHold}. Does
     * nothing unless {@code mark} is the replica's latest snapshot.
     */
    public void compact(SnapshotMark mark) {
        long index = mark.last().index();
        if (!lifetime.over()
                && driver.placement().holds()
                && driver.status().snapshot() == index
                && driver.status().applied() >= index) {
            driver.handle(new LoopEvent.SnapshotTaken(driver.id(), mark, 0));
        }
    }

    /** Passes a task to the snapshot thread. Its result is false if that thread's queue is full. */
    public void eraseSnapshots(SnapshotTask.Erase task) {
        if (!outlets.snapshotWorker().offer(task)) {
            task.done().complete(false);
        }
    }
}
