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
    /**
     * Returns the list in which all groups collect their log writes. The event loop sends the list to the log thread as
     * one batch.
     */
    List<Write> writeBatch();

    /** Returns the task queue of the thread that writes the Raft log to disk and reads entries back. */
    Mailbox<LogTask> log();

    /** Returns the task queue of the thread that applies the given group's committed entries. */
    Mailbox<ApplyTask> applier(int group);

    /** Returns the task queue of the snapshot thread, which stores, sends and downloads snapshots. */
    Mailbox<SnapshotTask> snapshotWorker();

    /** Returns the queue through which snapshot chunks received from peers are passed to the snapshot thread. */
    Mailbox<SnapshotTask.Arrived> chunks();

    /** Sends a Raft message to a peer. */
    void send(Message message);

    /** Halts the whole node, with all its groups, because of the fatal error that {@code reason} describes. */
    void halt(String reason);

    /** Returns the monotonic time in nanoseconds at which a tick begins. */
    long timeOf(long tick);

    /** Returns the monotonic time of the event loop's current iteration, in nanoseconds. */
    long now();

    /** Returns the event loop's current time in ticks, the unit of the Raft timers. */
    long tick();

    /**
     * Marks a group as having pending work, so that the event loop calls {@link GroupDriver#finish} on it after
     * processing the current batch of events.
     */
    void busy(GroupDriver group);
}
