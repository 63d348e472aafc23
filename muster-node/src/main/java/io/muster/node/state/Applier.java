package io.muster.node.state;

import io.muster.apply.WriteFailedException;
import io.muster.apply.entry.Applied;
import io.muster.codec.type.Losses;
import io.muster.duty.ConfinedTo;
import io.muster.duty.Duty;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.node.call.AppliedCall;
import io.muster.node.call.LoopEvent;
import io.muster.node.call.Waiter;
import io.muster.node.call.WriteCall;
import io.muster.node.divergence.DiscardedValues;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.AnswerRunner;
import io.muster.node.threads.ContainerContext;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An applier thread: runs user code on committed entries, one at a time, and completes the waiting calls.
 *
 * <p>Slow user code blocks only this thread, never a heartbeat. {@link ApplierPool} assigns groups to appliers.
 *
 * <p>An {@code Error} in a write stops its group if that has an {@link ApplyGate}, and otherwise halts the node. An
 * applier never skips an entry on its own.
 */
@ConfinedTo("apply")
public final class Applier implements Duty {
    public static final String NAME = "muster-apply";

    private static final int TASKS = 1 << 20;
    /**
     * The longest time that this thread sleeps, while it has no entries to apply, before it checks whether a snapshot
     * is due. All groups share one log, and an idle group needs a snapshot when other groups have made that log grow.
     * Nothing signals that growth, so the thread must wake periodically.
     */
    private static final long WAIT_NANOS = 5_000_000_000L;
    /**
     * The interval between checks of whether a postponed snapshot can start. Polling is needed because the snapshot
     * thread gives no signal when it finishes the previous snapshot.
     */
    private static final long SNAPSHOT_POLL_NANOS = 1_000_000_000L;

    /**
     * The longest time that this thread sleeps while a caller's snapshot request is pending. It then checks whether the
     * snapshot can start or has finished.
     */
    private static final long REQUEST_NANOS = 2_000_000L;

    private final Mailbox<LoopEvent> loop;
    private final NodeMetrics metrics;
    private final @Nullable ClassLoader classLoader;
    private final ContainerContext context;
    private final WakeSignal wakeSignal = new WakeSignal();
    private final Mailbox<ApplyTask> tasks = new Mailbox<>(ApplyTask.class, TASKS, wakeSignal);
    private final SnapshotStore store;
    private final SnapshotScheduler snapshots;
    private final DivergenceChecks checks;
    private final Captures captures;
    private final StoppedTasks stopped = new StoppedTasks();
    private final ApplyProgress applyProgress;
    private final Consumer<ApplyTask> onTask = this::execute;
    private final Runnable drain = this::drainTasks;
    private boolean begun;
    private boolean snapshotWaits;
    private long now;

    /**
     * Creates a worker that applies committed entries. It runs the application's code with the given class loader and
     * application server context.
     */
    public Applier(
            Mailbox<LoopEvent> loop,
            NodeMetrics metrics,
            @Nullable ClassLoader classLoader,
            ContainerContext context,
            SnapshotStore store,
            SnapshotScheduler snapshots,
            ApplyProgress applyProgress) {
        this.store = store;
        this.snapshots = snapshots;
        this.captures = new Captures(snapshots, store);
        this.checks = new DivergenceChecks();
        this.applyProgress = applyProgress;
        this.loop = loop;
        this.metrics = metrics;
        this.classLoader = classLoader;
        this.context = context;
    }

    public WakeSignal wakeSignal() {
        return wakeSignal;
    }

    Mailbox<ApplyTask> tasks() {
        return tasks;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int doWork(long nowNanos) {
        if (!begun) {
            begun = true;
            Thread.currentThread().setContextClassLoader(classLoader);
        }
        now = nowNanos;
        context.run(drain);
        checks.maybeTick(nowNanos);
        captures.advanceAll(nowNanos);
        snapshotWaits = snapshots.takeDueSnapshots(nowNanos);
        return 0;
    }

    private void drainTasks() {
        tasks.drain(onTask);
    }

    private void execute(ApplyTask task) {
        checks.accept(task);
        switch (task) {
            case ApplyTask.Entries entries -> applyAndCapture(entries);
            case ApplyTask.FromPeer _ -> {
                // checks.accept() has already delivered the message.
            }
            case ApplyTask.Snapshot request -> captures.add(request, now);
            case ApplyTask.Restore restore -> restore(restore);
            case ApplyTask.Resume resume -> resume(resume);
            case ApplyTask.Run run -> run.step().accept(applyProgress);
            case ApplyTask.Forget gone -> {
                stopped.take(gone.group());
                gone.state().guard().onDeleted();
                if (gone.emptied() != null) {
                    gone.state().empty();
                }
                captures.forget(gone.group());
                snapshots.forget(gone.group(), gone.emptied() == null ? () -> {} : gone.emptied());
            }
        }
    }

    /**
     * Applies a task's committed entries to the state machine. If a caller has requested a snapshot at an index among
     * them, starts that snapshot before applying the entries after the index.
     */
    private void applyAndCapture(ApplyTask.Entries task) {
        int size = task.entries().size();
        for (int from = 0, to; from < size; from = to) {
            long first = task.entries().get(from).index();
            int admitted = stopped.holds(task.group())
                    ? 0
                    : admitted(task.state(), task.entries().subList(from, size));
            if (admitted == 0) {
                stopped.add(task.slice(from, size));
                return;
            }
            to = from + 1 + (int) Math.min(admitted - 1L, captures.advance(task.group(), first, now) - first);
            ApplyTask.Entries part = to - from == size ? task : task.slice(from, to);
            try {
                to = from + apply(part);
                checks.onApplied(task.state());
            } catch (WriteFailedException e) {
                if (!task.state().isDirty()) {
                    throw e;
                }
                stopped.add(task.slice(from, size));
                return;
            }
        }
    }

    /**
     * Returns how many entries to apply at once. This is at most one batch. With an {@code ApplyGate}, it takes
     * effect completely or not at all.
     */
    private static int admitted(GroupStateMachine state, List<Entry> entries) {
        int covered = state.restored().covered(entries);
        if (covered > 0 || awaitsRepair(state)) {
            return covered;
        }
        int count = state.comparison().untilRound(entries);
        int allowed = state.admitted(entries.subList(0, StateReplay.endOfBatch(entries, 0)));
        count = Math.min(Math.min(count, allowed), state.cost().batchLimit());
        if (allowed == 0) {
            return count;
        }
        int admitted = state.guard().admitted(entries.subList(0, count));
        if (admitted == 0) {
            state.guard().onHeld(entries.getFirst(), state.members());
        }
        return admitted;
    }

    private static boolean awaitsRepair(GroupStateMachine state) {
        return state.comparison().verdict() == ReplicaStanding.Verdict.REJECTED
                && !state.standing().isStandby();
    }

    private void resume(ApplyTask.Resume task) {
        if (task.mark() != null && task.mark().last().index() > task.state().applied()) {
            load(task.group(), task.state(), task.mark());
        }
        task.state().guard().resume();
        stopped.take(task.group()).forEach(this::applyAndCapture);
        if (task.saves()) {
            snapshots.force(task.group());
        }
    }

    private void load(int group, GroupStateMachine state, SnapshotMark mark) {
        restore(group, state, mark);
        snapshots.restored(group, state, mark, now);
        captures.installed(group);
    }

    private void restore(ApplyTask.Restore task) {
        long wanted = task.mark().last().index();
        if (!task.state().restored().covers(wanted)) {
            load(task.group(), task.state(), task.mark());
        }
        // The snapshot covers the entries that were held back, but their callers must still be answered.
        stopped.take(task.group()).forEach(this::applyAndCapture);
        task.skipped().forEach(this::applyAndCapture);
        loop.offer(new LoopEvent.Applied(task.group(), wanted, List.of()));
    }

    /**
     * Loads the snapshot {@code wanted} into the group's state machine. If that snapshot has been deleted since the
     * restore was requested, loads a newer one instead.
     */
    private void restore(int group, GroupStateMachine state, SnapshotMark wanted) {
        SnapshotMark mark = wanted;
        Optional<SnapshotReader> found = store.read(group, mark.last());
        while (found.isEmpty()) {
            SnapshotMark gone = mark;
            mark = store.marks(group).stream()
                    .filter(each -> each.last().index() > gone.last().index())
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException(
                            "the snapshot of group " + group + " at " + gone.last() + " is gone"));
            found = store.read(group, mark.last());
        }
        DiscardedValues discarded = state.comparison().discarded();
        try (SnapshotReader reader = found.get();
                Losses losses = discarded == null ? null : Losses.observe()) {
            state.restore(mark, applyProgress.with(reader));
            if (discarded != null && losses != null && !losses.names().isEmpty()) {
                // The snapshot is gone if a newer one from a peer has replaced it. That one is then loaded and kept
                // next.
                try (SnapshotReader again = store.read(group, mark.last()).orElse(null)) {
                    if (again != null) {
                        discarded.onSnapshot(again, losses.names());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        state.restored().endAt(mark.last().index());
    }

    /**
     * Applies the task's committed log entries to the state machine, and completes the writes that wait for them.
     * Returns the number of entries that are done, which is lower if the group has stopped before one.
     */
    private int apply(ApplyTask.Entries task) {
        int covered = task.state().restored().covered(task.entries());
        List<Entry> fresh = covered == 0
                ? task.entries()
                : task.entries().subList(covered, task.entries().size());
        long began = applyProgress.now();
        Applied[] results = applyAndObserve(task.state(), fresh);
        long nanos = applyProgress.now() - began;
        metrics.telemetry().apply().record(nanos);
        metrics.applied(results.length);
        // A witness passes all entries, and has no results.
        int done = task.state().isWitness() ? task.entries().size() : covered + results.length;
        if (done == 0) {
            return 0;
        }
        List<AppliedCall> rest = covered == 0 ? null : passed(task, covered);
        boolean batch = AnswerRunner.PROCESS.beginBatch();
        try {
            rest = answer(task, covered, results, rest);
        } finally {
            AnswerRunner.PROCESS.endBatch(batch);
        }
        long last = task.entries().get(done - 1).index();
        if (rest != null) {
            loop.offer(new LoopEvent.Applied(task.group(), last, rest));
        } else if (loop.offerWithoutWaking(new LoopEvent.Applied(task.group(), last, List.of()))
                && task.state().awaited()) {
            loop.wakeIfWaiting();
        }
        if (task.state().notices().takeAnnouncement()) {
            loop.offer(new LoopEvent.CommitAwaited(task.group()));
        }
        if (done > covered) {
            snapshots.spent(task, nanos, now);
            snapshots.applied(done == task.entries().size() ? task : task.slice(0, done), now);
        }
        return done;
    }

    /**
     * Completes the writes of local callers whose commands have produced a result. Returns the remaining calls, such as
     * writes forwarded by peers, for the event loop to answer, or null if there are none. The result includes the calls
     * in {@code passed}.
     */
    private @Nullable List<AppliedCall> answer(
            ApplyTask.Entries task, int covered, Applied[] results, @Nullable List<AppliedCall> passed) {
        List<AppliedCall> rest = passed;
        for (int i = 0; i < results.length; i++) {
            Waiter waiter = task.waiters()[covered + i];
            if (waiter == null) {
                continue;
            }
            if (waiter instanceof WriteCall call && call.kind == EntryKind.COMMAND && isResult(results[i])) {
                metrics.written();
                call.succeed(results[i].firstIndex(), results[i].result());
            } else {
                rest = rest == null ? new ArrayList<>() : rest;
                rest.add(new AppliedCall(waiter, results[i].index(), results[i]));
            }
        }
        return rest;
    }

    /**
     * Returns the calls that wait for the first {@code covered} entries of a task. A restored snapshot already includes
     * these entries, so this node skips them and does not learn their results. Each call is retried with the same
     * command id to obtain its result.
     */
    private static List<AppliedCall> passed(ApplyTask.Entries task, int covered) {
        List<AppliedCall> all = new ArrayList<>();
        for (int i = 0; i < covered; i++) {
            Waiter waiter = task.waiters()[i];
            if (waiter != null) {
                Entry entry = task.entries().get(i);
                all.add(new AppliedCall(waiter, entry.index(), Applied.unseen(entry)));
            }
        }
        return all;
    }

    private static boolean isResult(Applied result) {
        return result.kind() == Applied.Kind.RESULT || result.kind() == Applied.Kind.DUPLICATE;
    }

    @Override
    public long stalledNanos(long nowNanos) {
        return applyProgress.stalledNanos(nowNanos);
    }

    @Override
    public void close() {
        snapshots.close();
    }

    @Override
    public void idle(long nowNanos) {
        long longest = checks.isEmpty() ? WAIT_NANOS : DivergenceChecks.TICK_NANOS;
        long usual = snapshotWaits ? SNAPSHOT_POLL_NANOS : Math.min(longest, snapshots.intervalNanos());
        wakeSignal.park(tasks, captures.isEmpty() && !snapshots.hasUnsent() ? usual : REQUEST_NANOS);
    }

    /**
     * Applies entries, and reports any values in their commands that are dropped because this build has no field for
     * them.
     */
    private Applied[] applyAndObserve(GroupStateMachine state, List<Entry> entries) {
        DiscardedValues discarded = state.comparison().discarded();
        if (discarded == null) {
            return state.apply(entries, applyProgress::recordProgress);
        }
        try (Losses losses = Losses.observe()) {
            Applied[] results = state.apply(entries, applyProgress::recordProgress);
            discarded.onWrites(losses.names());
            return results;
        }
    }
}
