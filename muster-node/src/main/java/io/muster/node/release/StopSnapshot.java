package io.muster.node.release;

import io.muster.codes.NodeCodes;
import io.muster.log.LogDevice;
import io.muster.node.state.ReleaseView;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotWriter;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Saves the state of a replica whose threads have ended, so that another release can start without replaying. */
final class StopSnapshot {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private StopSnapshot() {}

    /** Takes the snapshot and writes the {@link StopRecord}, or gives up at the monotonic time {@code deadline}. */
    static void take(ReleasedGroup group, LogDevice files, long directoryId, long deadline) {
        SnapshotMark mark = group.state().markAtStop();
        if (mark == null || group.state().isKeptFor(group.node().previousBuild())) {
            return;
        }
        ReleaseView view = group.view();
        long lastCommand = group.state().lastCommand();
        try {
            if (group.snapshotIndex() < lastCommand) {
                save(group, mark, deadline);
            }
            // Writes no record before this process has applied its own announcement: until then it may have applied
            // less than an earlier process.
            if (view.announced() && view.ledger().active() != 0) {
                new StopRecord(directoryId, group.own(), view.ledger().opened(), lastCommand).write(files, group.id());
            }
        } catch (IOException | RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    NodeCodes.NO_SNAPSHOT + " no snapshot of group " + group.name() + " at the stop: " + e.getMessage()
                            + ". Changed code can take over only from another node's state");
        }
    }

    private static void save(ReleasedGroup group, SnapshotMark mark, long deadline) throws IOException {
        try (SnapshotWriter writer = group.tasks().store().write(group.id(), mark)) {
            OutputStream limited = new FilterOutputStream(writer) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    if (group.now() - deadline > 0) {
                        throw new IOException("it takes longer than muster.shutdown.timeout allows");
                    }
                    out.write(bytes, offset, length);
                }
            };
            group.state().save(limited);
            writer.commit();
        }
    }
}
