package io.muster.node.loop;

import io.muster.duty.ConfinedTo;
import io.muster.node.call.LoopEvent;
import io.muster.node.divergence.PeerMessage;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.state.ApplyTask;
import io.muster.raft.Effect;
import io.muster.raft.Payload;
import io.muster.wire.Call;
import org.jspecify.annotations.Nullable;

/** Passes the snapshot transfers and divergence checks of one group between its peers and this node's other threads. */
@ConfinedTo("loop")
final class StateTraffic {
    private final GroupContext group;
    private final GroupOutlets outlets;

    StateTraffic(GroupContext group, GroupOutlets outlets) {
        this.group = group;
        this.outlets = outlets;
    }

    void onConnected(long peer) {
        onCheck(peer, null);
        outlets.snapshotWorker().offer(new SnapshotTask.Connected(peer));
    }

    /**
     * Passes a peer's message to the applier thread, which compares replicas to detect divergence. A null payload
     * reports that the peer has connected.
     */
    void onCheck(long peer, @Nullable Payload payload) {
        if (group.state().isCompared()) {
            outlets.applier(group.id()).offer(new ApplyTask.FromPeer(group.id(), group.state(), peer, payload));
        }
    }

    void sendCheck(LoopEvent.ToPeer message) {
        group.node()
                .send(
                        message.peer,
                        new Call.Reply(group.id(), PeerMessage.TOKEN, Call.Reply.APPLIED, 0, message.payload));
    }

    /**
     * Passes a peer's request for a snapshot to the snapshot thread, or declines it. A replica without a usable state
     * declines all requests.
     *
     * <p>A peer first asks for any recent snapshot. The leader declines that to save its bandwidth; if no follower has
     * one, the peer then asks for the exact snapshot that the leader offered. While replicas differ, followers decline
     * too, so that only the leader's state is copied.
     */
    void onSnapshotRequest(long peer, Call.SnapshotAsk ask, boolean leads, boolean frozen) {
        boolean declines = leads || group.state().divergence() != null;
        boolean lacks = group.state().none() || group.state().isDiverged() || frozen;
        if (lacks || (ask.seeks() && declines)) {
            group.node().send(peer, Call.SnapshotPiece.gone(ask));
        } else {
            outlets.snapshotWorker().offer(new SnapshotTask.Asked(peer, ask));
        }
    }

    /** Starts to download a snapshot. A witness has no state, so it stores only the snapshot's header. */
    void fetch(Effect.FetchSnapshot fetch) {
        outlets.snapshotWorker()
                .offer(
                        group.state().none()
                                ? new SnapshotTask.Head(group.id(), fetch.mark())
                                : SnapshotTask.Offered.of(fetch, group.id(), group.node()));
    }

    void restore(Effect.Restore restore) {
        outlets.applier(group.id()).offer(new ApplyTask.Restore(group.id(), group.state(), restore.mark()));
    }
}
