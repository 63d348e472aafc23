package io.muster.node.loop;

import io.muster.duty.Mailbox;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.state.ApplyTask;
import io.muster.node.storage.LogTask;
import io.muster.raft.Message;
import io.muster.raft.Write;
import java.util.List;

/** The destinations of the effects of a {@link GroupDriver}. */
interface GroupOutlets {
    /** Returns the list in which all groups collect their log writes during the current iteration of the event loop. */
    List<Write> writeBatch();

    /** Returns the mailbox of the log thread. */
    Mailbox<LogTask> log();

    /** Returns the mailbox of a group's applier. */
    Mailbox<ApplyTask> applier(int group);

    /** Returns the task queue of the snapshot thread, which stores, sends and downloads snapshots. */
    Mailbox<SnapshotTask> snapshotWorker();

    /** Returns the mailbox for received snapshot chunks. */
    Mailbox<SnapshotTask.Arrived> chunks();

    /** Sends a Raft message to a peer. */
    void send(Message message);

    /** Halts the node. */
    void halt(String reason);

    /** Returns the monotonic time in nanoseconds at which a tick begins. */
    long timeOf(long tick);

    /** Returns the time of this loop iteration, in nanoseconds. */
    long now();

    /** Returns the event loop's current time in ticks, the unit of the Raft timers. */
    long tick();

    /** Schedules {@link GroupDriver#finish} for the end of this loop iteration. */
    void busy(GroupDriver group);
}
