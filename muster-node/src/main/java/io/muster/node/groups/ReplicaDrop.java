package io.muster.node.groups;

import io.muster.duty.ConfinedTo;
import io.muster.node.loop.NodeLoop;
import io.muster.node.state.ApplyTask;
import io.muster.node.storage.LogTask;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.ReplicaFloors;
import io.muster.raft.Restored;
import org.jspecify.annotations.Nullable;

/**
 * Frees the heap and disk space of one replica that this node no longer holds.
 *
 * <p>The replica is frozen first. A marker task then passes through the log thread, the applier and the snapshot
 * thread, queued behind all work of that replica. Once the marker has returned, no event of the old replica is left,
 * and an empty replica takes its place.
 */
@ConfinedTo("loop")
final class ReplicaDrop {
    private static final long RETRY_NANOS = 1_000_000_000L;

    /** The step that empties the group's log, and may write a new first entry. It runs on the log thread. */
    interface LogChange {
        /** Returns the {@linkplain ReplicaFloors#floor floor} of the empty replica, or null if the disk is full. */
        @Nullable
        Long run();
    }

    private final LocalGroup group;
    private final NodeAccess node;
    private final NodeLoop loop;
    private final NodeStorage storage;
    private final LogChange emptyLog;

    private long startAt;
    private boolean running;
    private boolean drained;
    // The group's stored state after its log was emptied, or null until then. The log thread writes it, and the event
    // loop reads it once {@code returned} is true.
    private volatile @Nullable Restored emptied;
    private volatile long floor;
    private volatile boolean returned;

    /** Starts to remove this node's replica of a group. The replica processes no further input. */
    ReplicaDrop(LocalGroup group, NodeAccess node, NodeStorage storage, LogChange emptyLog, long now) {
        this.group = group;
        this.node = node;
        this.loop = node.loop();
        this.storage = storage;
        this.emptyLog = emptyLog;
        // Starts in a later loop iteration: the replica's last writes reach the log thread at the end of this one.
        this.startAt = now + 1;
        group.driver().freeze();
    }

    /**
     * Continues to delete the log, state and snapshots of this node's replica of the group. Returns true once that is
     * done and an empty replica has taken its place. Called on every tick.
     */
    boolean tick(long now) {
        int id = group.driver().id();
        if (!running && now - startAt >= 0) {
            running = loop.log().offer(new LogTask.Change(() -> emptyLog(id), () -> emptyState(id)));
        } else if (returned && !drained) {
            // Waits one more tick, because this iteration still delivers the events that preceded the marker task.
            drained = true;
        } else if (drained) {
            Restored empty = emptied;
            if (empty != null && storage.snapshots().marks(id).isEmpty()) {
                group.driver().placement().floor(floor);
                group.driver().reopen(empty);
                group.meetPeers(node.ports());
                node.ports().membersChanged();
                return true;
            }
            // Retries later, because the disk is full or a backup is still reading a snapshot.
            running = false;
            drained = false;
            returned = false;
            startAt = now + RETRY_NANOS;
        }
        return false;
    }

    private void emptyLog(int id) {
        Long next = emptied == null ? emptyLog.run() : null;
        if (next != null) {
            floor = next;
            emptied = storage.log().restored(id);
        }
    }

    private void emptyState(int id) {
        if (emptied == null) {
            returned = true;
        } else {
            loop.applier(id).offer(new ApplyTask.Forget(id, group.state(), () -> returned = true));
        }
    }
}
