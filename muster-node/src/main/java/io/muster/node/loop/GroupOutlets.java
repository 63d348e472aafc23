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
    /** Writes of this turn, in order. */
    List<Write> unit();

    /** Reads and writes of the log. */
    Mailbox<LogTask> log();

    /** Committed entries. */
    Mailbox<ApplyTask> applier(int group);

    /** Snapshots that others want, or have. */
    Mailbox<SnapshotTask> snapshotWorker();

    /** Pieces of a snapshot. */
    Mailbox<SnapshotTask.Arrived> pieces();

    /** Puts a message on the control lane. */
    void send(Message message);

    /** Ends this node's part in the cluster. */
    void halt(String reason);

    /** When a tick begins, in nanoseconds. */
    long timeOf(long tick);

    /** Time of this turn, in nanoseconds. */
    long now();

    /** Number of the present tick. */
    long tick();

    /** This group has a part in the present turn, and wants to finish it. */
    void busy(GroupDriver group);
}
