package io.muster.node.state;

import io.muster.duty.ConfinedTo;
import io.muster.node.snapshots.SnapshotProgress;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The open snapshot requests ({@link Capture}) of one applier. Starts each snapshot when the state has reached the
 * requested index.
 */
@ConfinedTo("apply")
final class Captures {
    /**
     * How long a snapshot request stays open while its caller has not yet chosen the log index of the snapshot. The
     * caller may be on another node and may have crashed, so the request fails after this time. The caller may first
     * have to wait for the turn of any group in its backup.
     */
    static final Duration LAPSE = SnapshotTurn.WAIT_MAX.plusMinutes(1);

    private static final class Open {
        final ApplyTask.Snapshot task;
        final Capture capture;
        final long since;
        boolean started;

        Open(ApplyTask.Snapshot task, long since) {
            this.task = task;
            this.capture = task.capture();
            this.since = since;
        }
    }

    private final SnapshotScheduler scheduler;
    private final SnapshotStore store;
    private final Map<Integer, List<Open>> groups = new TreeMap<>();

    Captures(SnapshotScheduler scheduler, SnapshotStore store) {
        this.scheduler = scheduler;
        this.store = store;
    }

    void add(ApplyTask.Snapshot task, long now) {
        groups.computeIfAbsent(task.group(), _ -> new ArrayList<>()).add(new Open(task, now));
        scheduler.reserve(task.group(), task.state(), true, now);
        task.state().handler().backupPending(true);
    }

    /** Fails the pending snapshot requests of a group that was deleted or no longer has a replica on this node. */
    void forget(int group) {
        for (Open open : groups.getOrDefault(group, List.of())) {
            open.capture.miss();
            open.task.state().handler().backupPending(false);
        }
        groups.remove(group);
    }

    /**
     * Fails a group's waiting snapshot requests after the group has installed a snapshot from another node. Backups
     * make these requests, and the other node may already have discarded data that a backup needs.
     *
     * <p>A request is kept if its snapshot has already started, or if it asks for the current state rather than for a
     * specific log index.
     */
    void installed(int group) {
        List<Open> all = groups.get(group);
        if (all == null) {
            return;
        }
        for (Open open : all) {
            if (!open.started && open.capture.index() != Capture.CURRENT) {
                open.capture.miss();
                open.capture.release();
            }
        }
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    void advanceAll(long now) {
        if (!groups.isEmpty()) {
            groups.values().removeIf(all -> advance(all, now));
        }
    }

    /**
     * Starts or completes the snapshots that callers have requested of a group. Called before entries are applied from
     * log index {@code next} on.
     *
     * @return the lowest index from {@code next} on at which a snapshot is requested, or {@link Long#MAX_VALUE} if
     *     there is none
     */
    long advance(int group, long next, long now) {
        List<Open> all = groups.isEmpty() ? null : groups.get(group);
        if (all == null) {
            return Long.MAX_VALUE;
        }
        if (advance(all, now)) {
            groups.remove(group);
        }
        return all.stream()
                .mapToLong(open -> open.capture.index())
                .filter(index -> index >= next)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Advances {@code all}, the pending snapshot requests of one group. Starts each snapshot that can now be taken, and
     * notifies the callers of finished ones. Requests that have failed or that their caller has ended are removed.
     * Returns true if no request remains.
     */
    private boolean advance(List<Open> all, long now) {
        ApplyTask.Snapshot any = all.getFirst().task;
        all.removeIf(open -> open.capture.isReleased());
        for (Open open : List.copyOf(all)) {
            if (open.started) {
                complete(open);
            } else if (!await(open, all.stream().anyMatch(other -> other.started), now)) {
                open.capture.miss();
                all.remove(open);
            }
        }
        any.state().handler().backupPending(all.stream().anyMatch(open -> !open.started));
        if (all.isEmpty()) {
            scheduler.reserve(any.group(), any.state(), false, now);
        }
        return all.isEmpty();
    }

    private void complete(Open open) {
        SnapshotProgress progress = scheduler.progress(open.task.group());
        if (!progress.underway) {
            Exception failure = progress.failure;
            if (failure == null) {
                open.capture.stored().complete(true);
            } else {
                open.capture.stored().completeExceptionally(failure);
            }
        }
    }

    /**
     * Starts a requested snapshot once the group has applied exactly the requested log index. Returns false if the
     * request must fail, because later entries are already applied or the caller chose no index in time.
     */
    private boolean await(Open open, boolean otherStarted, long now) {
        int group = open.task.group();
        // Reads the progress before the stored snapshots: a snapshot that has ended is then in the store, or has
        // failed.
        boolean busy = otherStarted
                || open.task.state().isDirty()
                || ReleasedState.isPreparing(open.task.state())
                || scheduler.progress(group).underway;
        List<SnapshotMark> marks = store.marks(group);
        long newest = marks.isEmpty() ? 0 : marks.getFirst().last().index();
        long applied = open.task.state().applied();
        long index = open.capture.index();
        boolean stored = newest == applied;
        open.task.state().turn().demand();
        busy = busy
                || (!(stored && index == Capture.CURRENT)
                        && open.task.state().turn().mustWait());
        if (!busy) {
            open.capture.ready().complete(true);
        }
        if (index == Capture.UNSET) {
            return now - open.since < LAPSE.toNanos();
        }
        if (index != Capture.CURRENT && Math.max(applied, newest) > index) {
            return false;
        }
        if (!busy && applied >= Math.max(index, newest)) {
            // A snapshot at a given index is urgent: it cannot wait for a SnapshotTurn, even if it turns out to be
            // large.
            open.started = stored || scheduler.capture(group, now, index != Capture.CURRENT);
            if (open.started) {
                open.capture.at(applied);
            }
            if (stored) {
                open.capture.stored().complete(true);
            }
        }
        return true;
    }
}
