package io.muster.node.snapshots;

import io.muster.node.peer.NodePorts;
import io.muster.raft.Effect;
import io.muster.raft.Membership;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotWriter;
import io.muster.spi.StateWriter;
import io.muster.wire.Call;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A task from the event loop or an applier for the snapshot thread.
 *
 * <p>Chunks have their own mailbox because they are large.
 */
public sealed interface SnapshotTask {
    /** A peer's request for a chunk of a snapshot, or its question about which snapshot is this node's newest. */
    record Asked(long peer, Call.SnapshotAsk ask) implements SnapshotTask {}

    /**
     * The leader's offer of a snapshot that this node must download.
     *
     * @param followers the keys of the followers to ask for a snapshot before downloading it from the leader
     */
    record Offered(long peer, int group, SnapshotMark mark, List<Long> followers) implements SnapshotTask {
        /** Creates a download task for a snapshot that one peer has named. */
        public static Offered from(long peer, int group, SnapshotMark mark) {
            return new Offered(peer, group, mark, List.of());
        }

        /**
         * Creates a download task for the snapshot that the leader has offered, and lists the connected followers as
         * alternative sources.
         *
         * <p>The local log may be too old to list the followers, so the list comes from the snapshot's configuration.
         * The list is sorted by node key and rotated to start after this node's key, so that different nodes try
         * different followers first.
         */
        public static Offered of(Effect.FetchSnapshot fetch, int group, NodePorts node) {
            List<Long> followers = Membership.decode(fetch.mark().members()).members().stream()
                    .map(Membership.Member::key)
                    .filter(key -> key != node.self() && key != fetch.from() && node.connected(key))
                    .sorted(Comparator.comparing((Long key) -> key < node.self())
                            .thenComparing(Comparator.naturalOrder()))
                    .toList();
            return new Offered(fetch.from(), group, fetch.mark(), followers);
        }
    }

    /** A follower's reply that names the snapshot which it can send. */
    record Held(long peer, Call.SnapshotHeld held) implements SnapshotTask {}

    /**
     * A request to store only the header of a snapshot that the leader has offered. It is used on a witness, which
     * votes but keeps no application state.
     */
    record Head(int group, SnapshotMark mark) implements SnapshotTask {}

    /**
     * A task that makes the snapshot thread save a point-in-time view of a group's state. The state machine continues
     * to apply entries meanwhile.
     *
     * @param idle whether a delta will do, because only the next start needs this state
     */
    record Save(int group, SnapshotMark mark, SnapshotProgress progress, StateWriter state, boolean idle)
            implements SnapshotTask {
        public Save(int group, SnapshotMark mark, SnapshotProgress progress, StateWriter state) {
            this(group, mark, progress, state, false);
        }

        /** Creates the task for the state of an idle group. */
        public static Save ofIdle(int group, SnapshotMark mark, SnapshotProgress progress, StateWriter state) {
            return new Save(group, mark, progress, state, true);
        }
    }

    /** A request to sync and commit a snapshot file whose content has already been written. */
    record Finish(int group, SnapshotMark mark, SnapshotProgress progress, SnapshotWriter written)
            implements SnapshotTask {}

    /** A request to delete a group's delta durably, after the saves that are under way. */
    record DiscardDelta(int group, CompletableFuture<@Nullable Void> done) implements SnapshotTask {
        public DiscardDelta(int group) {
            this(group, new CompletableFuture<>());
        }
    }

    /** A request to delete a group's snapshots, because the group was deleted or its local replica was dropped. */
    record Forget(int group, Runnable then) implements SnapshotTask {}

    /**
     * A task that tells the snapshot thread that a peer has reconnected. Unanswered requests to that peer for snapshot
     * chunks may have been lost, and must be sent again.
     */
    record Connected(long peer) implements SnapshotTask {}

    /**
     * A snapshot chunk received from a peer and queued for the snapshot thread. It may belong to a download that has
     * already ended.
     */
    record Arrived(long peer, Call.SnapshotPiece chunk) {}

    /** A request to stop serving a group's snapshots below an index, and to make their deletion durable. */
    record Erase(int group, long below, CompletableFuture<Boolean> done) implements SnapshotTask {
        public Erase(int group, long below) {
            this(group, below, new CompletableFuture<>());
        }
    }
}
