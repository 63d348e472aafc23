package io.muster.node.snapshots;

import io.muster.duty.Mailbox;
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
public abstract sealed class SnapshotTask extends Mailbox.Item {
    private SnapshotTask() {}

    /** A peer's request for a chunk of a snapshot, or its question about which snapshot is this node's newest. */
    public static final class Asked extends SnapshotTask {
        final long peer;
        final Call.SnapshotAsk ask;

        public Asked(long peer, Call.SnapshotAsk ask) {
            this.peer = peer;
            this.ask = ask;
        }
    }

    /** The leader's offer of a snapshot that this node must download. */
    public static final class Offered extends SnapshotTask {
        final long peer;
        final int group;
        final SnapshotMark mark;
        /** The keys of the followers to ask for a snapshot before downloading it from the leader. */
        final List<Long> followers;

        Offered(long peer, int group, SnapshotMark mark, List<Long> followers) {
            this.peer = peer;
            this.group = group;
            this.mark = mark;
            this.followers = followers;
        }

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
    public static final class Held extends SnapshotTask {
        final long peer;
        final Call.SnapshotHeld held;

        public Held(long peer, Call.SnapshotHeld held) {
            this.peer = peer;
            this.held = held;
        }
    }

    /**
     * A request to store only the header of a snapshot that the leader has offered. It is used on a witness, which
     * votes but keeps no application state.
     */
    public static final class Head extends SnapshotTask {
        final int group;
        final SnapshotMark mark;

        public Head(int group, SnapshotMark mark) {
            this.group = group;
            this.mark = mark;
        }
    }

    /**
     * A task that makes the snapshot thread save a point-in-time view of a group's state. The state machine continues
     * to apply entries meanwhile.
     */
    public static final class Save extends SnapshotTask {
        final int group;
        public final SnapshotMark mark;
        public final SnapshotProgress progress;
        final StateWriter state;
        /** Whether a delta will do, because only the next start needs this state. */
        final boolean idle;

        public Save(int group, SnapshotMark mark, SnapshotProgress progress, StateWriter state) {
            this(group, mark, progress, state, false);
        }

        private Save(int group, SnapshotMark mark, SnapshotProgress progress, StateWriter state, boolean idle) {
            this.group = group;
            this.mark = mark;
            this.progress = progress;
            this.state = state;
            this.idle = idle;
        }

        /** Creates the task for the state of an idle group. */
        public static Save ofIdle(int group, SnapshotMark mark, SnapshotProgress progress, StateWriter state) {
            return new Save(group, mark, progress, state, true);
        }
    }

    /** A request to sync and commit a snapshot file whose content has already been written. */
    public static final class Finish extends SnapshotTask {
        final int group;
        final SnapshotMark mark;
        public final SnapshotProgress progress;
        public final SnapshotWriter written;

        public Finish(int group, SnapshotMark mark, SnapshotProgress progress, SnapshotWriter written) {
            this.group = group;
            this.mark = mark;
            this.progress = progress;
            this.written = written;
        }
    }

    /** A request to delete a group's delta durably, after the saves that are under way. */
    public static final class DiscardDelta extends SnapshotTask {
        final int group;
        public final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();

        public DiscardDelta(int group) {
            this.group = group;
        }
    }

    /** A request to delete a group's snapshots, because the group was deleted or its local replica was dropped. */
    public static final class Forget extends SnapshotTask {
        final int group;

        final Runnable then;

        public Forget(int group, Runnable then) {
            this.group = group;
            this.then = then;
        }
    }

    /**
     * A task that tells the snapshot thread that a peer has reconnected. Unanswered requests to that peer for snapshot
     * chunks may have been lost, and must be sent again.
     */
    public static final class Connected extends SnapshotTask {
        final long peer;

        public Connected(long peer) {
            this.peer = peer;
        }
    }

    /**
     * A snapshot chunk received from a peer and queued for the snapshot thread. It may belong to a download that has
     * already ended.
     */
    public static final class Arrived extends Mailbox.Item {
        final long peer;
        final Call.SnapshotPiece chunk;

        public Arrived(long peer, Call.SnapshotPiece chunk) {
            this.peer = peer;
            this.chunk = chunk;
        }
    }

    /** A request to stop serving a group's snapshots below an index, and to make their deletion durable. */
    public static final class Erase extends SnapshotTask {
        final int group;
        final long below;
        public final CompletableFuture<Boolean> done = new CompletableFuture<>();

        public Erase(int group, long below) {
            this.group = group;
            this.below = below;
        }
    }
}
