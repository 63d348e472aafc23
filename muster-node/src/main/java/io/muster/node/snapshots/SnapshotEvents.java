package io.muster.node.snapshots;

import io.muster.codes.NodeCodes;
import io.muster.duty.Mailbox;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.LoopRequest;
import io.muster.node.peer.NodePorts;
import io.muster.node.storage.GroupIds;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.SnapshotMark;
import io.muster.wire.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/** Passes the output of the snapshot thread to the event loop, which alone talks to replicas and peers. */
public record SnapshotEvents(Mailbox<LoopEvent> events, Mailbox<LoopRequest> requests, NodePorts node)
        implements SnapshotWorker.Outlets {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    @Override
    public void send(long peer, Call call) {
        // If the queue is full, the message is dropped and the request is repeated later.
        requests.offer(new LoopRequest.Run(() -> node.send(peer, call)));
    }

    @Override
    public void taken(int group, SnapshotMark mark, long retain) {
        LOG.log(Level.DEBUG, () -> "snapshot of group " + group + " at " + mark.last());
        events.offer(new LoopEvent.SnapshotTaken(group, mark, retain));
    }

    @Override
    public void fetched(int group, SnapshotMark mark) {
        // Every new member fetches the catalog, which says nothing about the application's state.
        if (group != GroupIds.CATALOG) {
            LOG.log(Level.INFO, () -> "fetched a snapshot of group " + group + " at " + mark.last());
            node.metrics().snapshotFetched();
        }
        node.metrics().observer().snapshotReceived(group, mark.last().index());
        present(group, mark);
    }

    @Override
    public void present(int group, SnapshotMark mark) {
        events.offer(new LoopEvent.SnapshotFetched(group, mark));
    }

    @Override
    public void failed(int group, SnapshotMark mark, String why) {
        LOG.log(
                Level.WARNING,
                () -> NodeCodes.NO_SNAPSHOT + " a snapshot of group " + group + " at " + mark.last()
                        + " was not fetched; it is tried again as long as it is offered: " + why);
    }

    @Override
    public void unreadable(int group, RuntimeException why) {
        LOG.log(
                Level.WARNING,
                () -> NodeCodes.LOG_DAMAGED + " the snapshot of group " + group
                        + " cannot be read; the next one takes its place: do not stop this node before that",
                why);
    }
}
