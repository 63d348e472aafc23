package io.muster.node.loop;

import io.muster.apply.handler.HandlerTraits;
import io.muster.duty.ConfinedTo;
import io.muster.node.call.LoopEvent;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.divergence.PeerMessage;
import io.muster.node.membership.LeaderPlacement;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ApplyTask;
import io.muster.node.storage.Generation;
import io.muster.node.write.MemberSchemas;
import io.muster.raft.Effect;
import io.muster.raft.Membership;
import io.muster.raft.Payload;
import io.muster.raft.Status;
import io.muster.release.ApplicationBuild;
import io.muster.wire.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the snapshots, standings and divergence checks of one group between its peers and this node's other threads.
 */
@ConfinedTo("loop")
final class StateTraffic {
    private static final int WAITING_MAX = 64;

    /** A request for a snapshot that waits until this replica's state has been compared. */
    private record Waiting(long peer, Call.SnapshotAsk ask) {}

    private final List<Waiting> waiting = new ArrayList<>();
    private final GroupContext group;
    private final GroupOutlets outlets;
    private final Supplier<Status> status;
    private final StandingExchange standings;
    private final @Nullable MemberSchemas schemas;

    StateTraffic(GroupContext group, GroupOutlets outlets, Supplier<Status> status, LeaderPlacement placement) {
        this.standings = new StandingExchange(group, status, placement);
        this.group = group;
        this.outlets = outlets;
        this.status = status;
        ApplicationBuild build = group.state().detector() != null
                ? HandlerTraits.of(group.state().handler()).build()
                : null;
        this.schemas =
                build == null ? null : new MemberSchemas(group.id(), group.node(), this::members, build.commands());
    }

    /** Creates the rules of the group's writes, which use the schemas that this class receives. */
    GroupContext.WriteRules writeRules() {
        return group.writeRules(() -> status.get().term(), schemas);
    }

    private Membership members() {
        return status.get().membership();
    }

    /**
     * Handles a reply that carries a peer's schema, standing or hashes. Returns false if it is the answer to a call
     * instead.
     */
    boolean onReply(long peer, Call.Reply reply) {
        if (reply.token() == PeerMessage.TOKEN) {
            // The index is the sender's term.
            if (Generation.compare(reply.index(), status.get().term()) == 0) {
                onCheck(peer, reply.payload());
            }
            if (schemas != null) {
                // Sends the schema too: followers that connected before the group was created have not exchanged
                // schemas.
                schemas.tell(peer);
            }
        } else if (reply.token() == MemberSchemas.TOKEN && schemas != null) {
            schemas.onSchema(peer, reply.payload());
        } else if (reply.token() == StandingExchange.TOKEN) {
            standings.onReport(peer, reply.payload());
        } else {
            return reply.token() == MemberSchemas.TOKEN;
        }
        return true;
    }

    void checkStanding() {
        standings.check();
        waiting.removeIf(each -> answer(each.peer, each.ask));
    }

    void onConnected(long peer) {
        if (schemas != null) {
            schemas.onConnected(peer);
        }
        standings.onConnected(peer);
        onCheck(peer, null);
        outlets.snapshotWorker().offer(new SnapshotTask.Connected(peer));
    }

    /**
     * Queues a peer's message for the thread that applies entries, which compares the replicas' state hashes to detect
     * divergence. A null payload means that the peer has just connected.
     */
    private void onCheck(long peer, @Nullable Payload payload) {
        if (group.state().detector() != null) {
            outlets.applier(group.id()).offer(new ApplyTask.FromPeer(group.id(), group.state(), peer, payload));
        }
    }

    void sendCheck(LoopEvent.ToPeer message) {
        long term = status.get().term();
        group.node()
                .send(
                        message.peer(),
                        new Call.Reply(group.id(), PeerMessage.TOKEN, Call.Reply.APPLIED, term, message.payload()));
    }

    /**
     * Passes a peer's request for a snapshot to the snapshot thread, or declines it. A replica without a usable state
     * declines all requests.
     *
     * <p>A lagging peer first asks for any recent snapshot. The leader declines such a request, so that a follower
     * bears the cost of the transfer. If no follower has a snapshot, the peer asks for the specific snapshot that the
     * leader offered.
     *
     * <p>While replicas differ and no majority can decide, followers also decline the first kind of request, so that
     * only the leader's state is copied.
     */
    void onSnapshotRequest(long peer, Call.SnapshotAsk ask, boolean leads, boolean frozen) {
        boolean declines = leads || isForked();
        if (frozen || (ask.seeks() && declines)) {
            group.node().send(peer, Call.SnapshotPiece.gone(ask));
        } else if (!answer(peer, ask) && waiting.size() < WAITING_MAX) {
            waiting.add(new Waiting(peer, ask));
        }
    }

    /** Answers a request for a snapshot, or returns false if the state must be compared first. */
    private boolean answer(long peer, Call.SnapshotAsk ask) {
        boolean lacks = !group.state().standing().givesSnapshot();
        ReplicaStanding theirs =
                group.state().peers().of(peer, group.environment().nanoTime());
        // A repair follows a comparison. A standby must wait, because a rollback makes its copy a replica.
        boolean exempt = ask.seeks() || theirs.differs();
        if (lacks) {
            group.node().send(peer, Call.SnapshotPiece.gone(ask));
        } else if (exempt || group.state().isCompared(ask.last().index(), peer)) {
            outlets.snapshotWorker().offer(new SnapshotTask.Asked(peer, ask));
        } else {
            return false;
        }
        return true;
    }

    private boolean isForked() {
        DivergenceDetector detector = group.state().detector();
        return detector != null && detector.difference() != null && !detector.isSettled();
    }

    /** Starts to download a snapshot. A witness has no state, so it stores only the snapshot's header. */
    void fetch(Effect.FetchSnapshot fetch) {
        outlets.snapshotWorker()
                .offer(
                        group.state().isWitness()
                                ? new SnapshotTask.Head(group.id(), fetch.mark())
                                : SnapshotTask.Offered.of(fetch, group.id(), group.node()));
    }
}
