package io.muster.node.state;

import io.muster.MusterConfig;
import io.muster.codec.StateFindings;
import io.muster.config.StorageKeys;
import io.muster.duty.ConfinedTo;
import io.muster.duty.Mailbox;
import io.muster.log.NoSpaceException;
import io.muster.node.call.LoopEvent;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.snapshots.SnapshotProgress;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.snapshots.SnapshotWorker;
import io.muster.node.storage.GroupIds;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.raft.Entry;
import io.muster.raft.SnapshotMark;
import io.muster.release.PreviousBuild;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import io.muster.spi.ConfigKey;
import io.muster.spi.StateWriter;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to take a snapshot of each group, and starts it.
 *
 * <p>The snapshot thread writes a state that can be frozen while commands continue. The applier writes any other state
 * between two commands; if that takes long, it first waits for its {@link SnapshotTurn}.
 *
 * <p>A snapshot is due after a number of entries, a number of bytes, a multiple of the last snapshot's size, or an
 * interval. It is also due when all groups together have written much, because an idle group would otherwise pin the
 * shared log. A large state postpones the default thresholds, because a fixed spacing would make the bytes written
 * quadratic. The log keeps at most the entries since the previous snapshot for followers, and an idle group releases
 * those too. The catalog, which is nearly always idle, saves after any other group and keeps no entries.
 *
 * <p>A witness writes snapshots without state and can help peers only with its log. It therefore ignores the size rule
 * and keeps all entries since its previous snapshot.
 */
@ConfinedTo("apply")
public final class SnapshotScheduler {
    /**
     * The lower bound, in bytes, of the log growth that triggers a snapshot by ratio. A group takes a snapshot when its
     * new log entries reach a configured multiple of its last snapshot's size. Without this bound, a small state would
     * be saved too often.
     */
    private static final long RATIO_BYTES_MIN = 16L << 20;
    /**
     * The maximum number of automatic snapshots that may be in progress at once. Each holds a copy of a group's state,
     * which may take megabytes of memory.
     */
    private static final int UNDERWAY_MAX = 2;
    /**
     * The factor that decides when a rarely written group takes a snapshot. The snapshot becomes due once the node's
     * log has grown by at least this factor times the configured snapshot threshold in bytes.
     *
     * <p>All groups share the log. A log segment can be deleted only when every group has a snapshot that covers its
     * entries in the segment.
     */
    private static final int OTHERS = 4;

    /**
     * The time spent on a group's entries up to which its snapshot may be postponed. A replay also reads the log, and
     * should take less than ten seconds.
     */
    private static final long REPLAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(8);

    /** The log growth after which a group with a small state takes a snapshot, however large the other groups are. */
    private static final long CHEAP_LOG_BYTES = 128L << 20;

    private static final long CHEAP_STATE_BYTES = 1L << 20;
    private static final int CHEAP_GROUPS_MAX = 64;

    /**
     * The entries, bytes and time that have accumulated since a group's last snapshot. They determine when its next
     * snapshot is due.
     */
    private static final class Due {
        private final GroupStateMachine state;
        private final SnapshotProgress progress;

        private long entries;
        private long bytes;
        private long applyNanos;
        private long since;
        private long startedAt;
        private boolean forced;
        private boolean reserved;

        private final IdleSnapshot idle = new IdleSnapshot();
        private final SnapshotPhase phase = new SnapshotPhase();
        /**
         * The number of bytes that all groups together had written to the log when this group took its last snapshot.
         */
        private long logged;

        Due(GroupStateMachine state, SnapshotProgress progress) {
            this.state = state;
            this.progress = progress;
        }

        /**
         * Starts a new snapshot interval for the group, by resetting its counts of applied entries, bytes and elapsed
         * time. {@code written} is the number of bytes that all groups have written to the log so far.
         */
        private void begin(long now, long written) {
            entries = 0;
            idle.onSaved();
            bytes = 0;
            applyNanos = 0;
            forced = false;
            since = now;
            startedAt = now;
            progress.endedAt = now;
            logged = written;
        }

        /**
         * Returns whether the group must wait before it starts another snapshot. The group waits while a snapshot is
         * being written, and afterwards for as long as the writing took. Without the pause, a large snapshot could be
         * replaced before any peer had time to download it.
         */
        private boolean isBusy(long now) {
            return state.isDirty()
                    || ReleasedState.isPreparing(state)
                    || progress.underway
                    || now - progress.endedAt < progress.endedAt - startedAt;
        }
    }

    private record Gone(int group, Runnable then) {}

    private final SnapshotStore store;
    private long self;
    private PreviousBuild previousBuild = new PreviousBuild();
    private Set<ConfigKey<?>> explicit = Set.of();
    private final MusterConfig.Snapshots config;
    private final Mailbox<SnapshotTask> snapshotWorker;
    private final Mailbox<LoopEvent> loop;
    private final NodeMetrics metrics;
    private final LongSupplier logged;
    private final ApplyProgress applyProgress;
    /**
     * The size in bytes of each group's latest snapshot, summed over the groups of this scheduler. Updated by each
     * check for due snapshots.
     */
    private long sizes;

    private AtomicLong savedUpTo = new AtomicLong();

    private final TreeMap<Integer, Due> groups = new TreeMap<>();
    /**
     * The queue of removed groups whose snapshots must still be deleted. A group leaves the queue when the snapshot
     * thread accepts the deletion task.
     */
    private final ArrayDeque<Gone> gone = new ArrayDeque<>();

    /**
     * The tasks for explicitly requested snapshots that must be submitted again, because the snapshot thread's queue
     * was full. There is at most one task per group.
     */
    private final ArrayDeque<SnapshotTask> unsent = new ArrayDeque<>();

    /**
     * Creates the snapshot scheduler for the groups whose entries are applied on one thread. {@code logged} returns the
     * number of bytes written to the log, which all groups share.
     */
    public SnapshotScheduler(
            SnapshotStore store,
            MusterConfig.Snapshots config,
            Mailbox<SnapshotTask> snapshotWorker,
            Mailbox<LoopEvent> loop,
            NodeMetrics metrics,
            LongSupplier logged,
            ApplyProgress applyProgress) {
        this.store = store;
        this.config = config;
        this.snapshotWorker = snapshotWorker;
        this.loop = loop;
        this.metrics = metrics;
        this.logged = logged;
        this.applyProgress = applyProgress;
    }

    /** Sets this node's key, which decides its {@link SnapshotPhase}. Call it before the applier starts. */
    public void identify(long key) {
        self = key;
    }

    /** Leaves out the snapshots that the previous build might have to read. Call it before the applier starts. */
    public void respect(PreviousBuild build) {
        previousBuild = build;
    }

    /** Shares with the node's other appliers the bytes that were logged at the last snapshot of any group. */
    public void share(AtomicLong loggedAtLastSnapshot) {
        savedUpTo = loggedAtLastSnapshot;
    }

    /** Names the thresholds that are set, and thus never postponed. Call it before the applier starts. */
    public void holdTo(Set<ConfigKey<?>> keys) {
        explicit = keys;
    }

    /** Returns the configured time between periodic snapshots of a group, in nanoseconds. */
    long intervalNanos() {
        return config.interval().toNanos();
    }

    private Due of(int group, GroupStateMachine state, long now) {
        Due known = groups.get(group);
        if (known == null) {
            known = new Due(state, new SnapshotProgress(metrics, applyProgress::now));
            known.begin(now, logged.getAsLong());
            groups.put(group, known);
        }
        return known;
    }

    /** Adds to the time that a replay of the group's entries since its last snapshot would take. */
    void spent(ApplyTask.Entries task, long nanos, long now) {
        of(task.group(), task.state(), now).applyNanos += nanos;
    }

    /**
     * Adds the entries that were just applied to the group's counts of entries and bytes since its last snapshot.
     * Starts a new snapshot if a count has reached its threshold and nothing prevents one now.
     */
    void applied(ApplyTask.Entries task, long now) {
        Due due = of(task.group(), task.state(), now);
        due.entries += task.entries().size();
        due.idle.onApplied(now);
        long bytes = Entry.bytes(task.entries());
        due.bytes += bytes;
        metrics.heapBudget().onWritten(task.state().group(), task.entries().size(), bytes);
        metrics.heapBudget().onState(task.state().group(), due.progress.size + due.bytes);
        if (!due.reserved && !due.isBusy(now) && large(due) && freeSlots() > 0) {
            takeTimed(task.group(), due, now, false);
        }
    }

    /** Makes a group take a snapshot as soon as possible. */
    void force(int group) {
        Due due = groups.get(group);
        if (due != null) {
            due.forced = true;
        }
    }

    private boolean large(Due due) {
        if (due.forced && due.entries > 0) {
            return true;
        }
        long size = due.progress.size;
        double share = due.phase.share(size);
        boolean postponed =
                size > RATIO_BYTES_MIN && due.bytes < share * size / 2 && due.applyNanos < share * REPLAY_NANOS_MAX;
        // A ratio is at least 1, so its threshold is never reached while the others are postponed.
        boolean outgrown = due.bytes >= share * Math.max(RATIO_BYTES_MIN, config.logRatio() * size);
        return (outgrown && !due.state.isWitness())
                || (due.bytes >= share * config.bytes()
                        && (!postponed || explicit.contains(StorageKeys.SNAPSHOT_BYTES)))
                || (due.entries >= share * config.entries()
                        && (!postponed || explicit.contains(StorageKeys.SNAPSHOT_ENTRIES)));
    }

    /**
     * Restarts the counts of entries, bytes and time that trigger a group's next snapshot. Called after the group's
     * state was restored from a snapshot.
     */
    void restored(int group, GroupStateMachine state, SnapshotMark mark, long now) {
        Due due = of(group, state, now);
        due.begin(now, logged.getAsLong());
        due.progress.tail = mark;
        try (SnapshotReader stored = store.read(group, mark.last()).orElse(null)) {
            due.progress.size =
                    stored == null ? due.progress.size : stored.content().bytes();
        }
        metrics.heapBudget().onWritten(state.group(), 0, due.progress.size);
        metrics.heapBudget().onState(state.group(), due.progress.size);
    }

    /**
     * Stops scheduling snapshots of a group, and asks the snapshot thread to delete the stored ones after its earlier
     * tasks. {@code then} runs after the deletion.
     */
    void forget(int group, Runnable then) {
        Due due = groups.remove(group);
        if (due != null) {
            metrics.heapBudget().onState(due.state.group(), 0);
        }
        gone.addLast(new Gone(group, then));
    }

    /**
     * Starts a snapshot of each group that needs one because the log has grown or the snapshot interval has passed.
     *
     * @return true if some group's snapshot had to be postponed, for example because the snapshot thread is busy
     */
    boolean takeDueSnapshots(long now) {
        while (!unsent.isEmpty() && snapshotWorker.offer(unsent.getFirst())) {
            unsent.removeFirst();
        }
        while (unsent.isEmpty()
                && !gone.isEmpty()
                && snapshotWorker.offer(new SnapshotTask.Forget(gone.getFirst().group, gone.getFirst().then))) {
            gone.removeFirst();
        }
        boolean waits = false;
        int freeSlots = freeSlots();
        long written = logged.getAsLong();
        // Larger states are saved less often, so that snapshots do not write more than the log.
        long ofOthers = Math.max(OTHERS * config.bytes(), config.logRatio() * sizes);
        long held = 0;
        for (var each : groups.entrySet()) {
            Due due = each.getValue();
            held += due.progress.size;
            if (!due.progress.underway) {
                metrics.heapBudget().onState(due.state.group(), due.progress.size + due.bytes);
            }
            boolean large = large(due);
            long others = isCheap(due) ? Math.min(ofOthers, CHEAP_LOG_BYTES) : ofOthers;
            boolean overdue = written - due.logged >= others
                    || (each.getKey() == GroupIds.CATALOG && isCheap(due) && due.logged < savedUpTo.get())
                    || now - due.since >= config.interval().toNanos();
            if (!due.reserved && due.state.turn().isGranted() && (due.isBusy(now) || !isWanted(due, overdue))) {
                // Gives the turn back, because the snapshot request has ended or a restore has made it unnecessary.
                due.state.turn().finish();
            }
            if (due.reserved || due.isBusy(now)) {
                waits |= large;
                continue;
            }
            SnapshotMark tail = due.progress.tail;
            if (isWanted(due, overdue)) {
                if (freeSlots > 0 && takeTimed(each.getKey(), due, now, false)) {
                    freeSlots--;
                } else {
                    waits = true;
                }
            } else if (due.idle.isWanted(due.state, due.progress.size, due.bytes)
                    && !due.state.isKeptFor(previousBuild)) {
                waits = true;
                freeSlots -= freeSlots > 0 && saveIdle(each.getKey(), due, now) ? 1 : 0;
            } else if (due.entries == 0 && overdue && tail != null) {
                due.progress.tail = null;
                loop.offer(new LoopEvent.SnapshotTaken(each.getKey(), tail, 0));
            }
        }
        sizes = held;
        return waits;
    }

    private boolean saveIdle(int group, Due due, long now) {
        SnapshotTask task = due.idle.begin(group, due.state, due.progress, store, now);
        due.startedAt = task == null ? due.startedAt : now;
        if (task != null && !send(task, due)) {
            due.progress.end();
        }
        return task != null;
    }

    private boolean isWanted(Due due, boolean overdue) {
        return due.entries > 0 && (overdue || large(due));
    }

    /**
     * Returns whether a group's snapshot is cheap enough to take early. It is not if there are many groups, or on a
     * witness, which can help its peers only with its log.
     */
    private boolean isCheap(Due due) {
        return due.progress.size + due.bytes < CHEAP_STATE_BYTES
                && groups.size() <= CHEAP_GROUPS_MAX
                && !due.state.isWitness();
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Deletes the snapshots that the snapshot thread has not accepted. The one at the stop may need their names. */
    void close() {
        for (SnapshotTask task : unsent) {
            SnapshotWorker.drop(task);
        }
    }

    /** Suspends a group's automatic snapshots if {@code reserved} is true, and resumes them otherwise. */
    void reserve(int group, GroupStateMachine state, boolean reserved, long now) {
        of(group, state, now).reserved = reserved;
    }

    /** Returns the progress of a group's latest snapshot. {@link #reserve} must have been called for the group. */
    SnapshotProgress progress(int group) {
        return reserved(group).progress;
    }

    /**
     * Starts a snapshot that a caller has requested, regardless of the limit on concurrent snapshots. Returns false if
     * it is not {@code urgent} and waits for its turn.
     */
    boolean capture(int group, long now, boolean urgent) {
        Due due = reserved(group);
        due.progress.failure = null;
        return takeTimed(group, due, now, urgent);
    }

    private Due reserved(int group) {
        return Objects.requireNonNull(groups.get(group));
    }

    /**
     * Submits a task to the snapshot thread, and returns false if the task was dropped. If the thread's queue is full,
     * the task of an automatic snapshot is dropped, while the task of an explicitly requested snapshot is kept and
     * submitted later.
     */
    private boolean send(SnapshotTask task, Due due) {
        return snapshotWorker.offer(task) || (due.reserved && unsent.add(task));
    }

    /**
     * Starts a snapshot of a group, and records in the metrics how long this delayed the applying of entries. Returns
     * false if the snapshot is large and waits for its turn.
     *
     * @param urgent whether even a large snapshot must start now
     */
    private boolean takeTimed(int group, Due due, long now, boolean urgent) {
        SnapshotTurn turn = due.state.turn();
        if (due.forced) {
            turn.demand();
        }
        // Skips the wait for a turn once the log has grown too much, and on a standby, which takes no snapshot anyway.
        boolean atOnce = urgent || due.bytes >= OTHERS * config.bytes() || !due.state.isComparable();
        if (!atOnce && turn.mustWait()) {
            return false;
        }
        long began = applyProgress.recordProgress();
        DivergenceDetector detector = due.state.detector();

        boolean counted = !due.forced && large(due);
        long size = due.progress.size;
        if (detector != null) {

            due.progress.listener = detector.snapshots()::onSnapshot;
        }
        try (StateFindings findings = StateFindings.ofSnapshot()) {
            boolean brief = !atOnce && !turn.mayPause();
            if (brief) {
                findings.giveUpIfLarge();
            }
            LongSupplier held = due.state.notices().environment().stopwatch();
            take(group, due, now, () -> brief && findings.largeField() != null);
            metrics.paused(applyProgress.recordProgress() - began);
            String field = findings.largeField();
            turn.onCapture(field != null);
            if (field != null && brief) {
                // Requests the turn.
                turn.mustWait();
                return false;
            }
            if (field != null) {
                turn.onPaused(due.state.group(), field, held.getAsLong());
            }
            // Replicas that may take turns stay together, so that leadership moves once in a round.
            due.phase.begin(counted, size, field == null ? SnapshotPhase.position(self, due.state.members()) : 0);
            if (detector != null) {
                detector.snapshots().onCapture(findings);
            }
        }
        turn.finish();
        return true;
    }

    /** Captures the state and starts to write it, unless {@code givenUp} is true after the capture. */
    private void take(int group, Due due, long now, BooleanSupplier givenUp) {
        boolean skipped = due.state.unsavable() != null
                || due.state.isKeptFor(previousBuild)
                || (due.state instanceof ReleasedState released && released.defersSnapshot());
        long written = logged.getAsLong();
        StateWriter frozen = null;
        RuntimeException failure = null;
        try {
            frozen = skipped ? null : due.progress.copy.capture(due.state::freeze);
        } catch (RuntimeException e) {
            failure = e;
        }
        if (givenUp.getAsBoolean()) {
            due.progress.copy.release();
            return;
        }
        long retain = group == GroupIds.CATALOG && isCheap(due) ? 0 : config.retain();
        due.progress.retain = due.state.isWitness() ? due.entries : Math.min(due.entries, retain);
        savedUpTo.accumulateAndGet(written, Math::max);
        due.begin(now, written);
        if (skipped) {
            return;
        }
        SnapshotMark mark = due.state.mark();
        // The log must not be compacted unless this snapshot succeeds.
        due.progress.tail = null;
        due.progress.underway = true;
        if (failure != null) {
            SnapshotWorker.notTaken(group, mark, due.progress, failure);
            return;
        }
        if (frozen != null) {
            // If the snapshot thread's queue is full, this snapshot is skipped.
            if (!send(new SnapshotTask.Save(group, mark, due.progress, frozen), due)) {
                due.progress.end();
            }
            return;
        }
        SnapshotWriter writer = written(group, mark, due);
        if (writer != null && !send(new SnapshotTask.Finish(group, mark, due.progress, writer), due)) {
            due.progress.end();
            SnapshotWorker.discard(writer);
        }
    }

    /**
     * Writes a snapshot on the calling thread, for a state machine that cannot be saved in the background. Returns the
     * snapshot's writer, which must still be committed, or null on failure.
     */
    private @Nullable SnapshotWriter written(int group, SnapshotMark mark, Due due) {
        SnapshotWriter writer;
        try {
            writer = store.write(group, mark);
        } catch (NoSpaceException e) {
            SnapshotWorker.rethrowUnlessDiskFull(e);
            SnapshotWorker.notTaken(group, mark, due.progress, e);
            return null;
        }
        try {
            due.state.save(applyProgress.with(writer));
            return writer;
        } catch (IOException | RuntimeException e) {
            SnapshotWorker.discard(writer);
            SnapshotWorker.notTaken(group, mark, due.progress, e);
            return null;
        }
    }

    /**
     * Returns how many more automatic snapshots may start now without exceeding {@code UNDERWAY_MAX}, the limit on
     * concurrent snapshots.
     */
    private int freeSlots() {
        int freeSlots = UNDERWAY_MAX;
        for (Due due : groups.values()) {
            freeSlots -= due.progress.underway ? 1 : 0;
        }
        return freeSlots;
    }
}
