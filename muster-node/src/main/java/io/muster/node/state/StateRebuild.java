package io.muster.node.state;

import io.muster.apply.ReplicatedState;
import io.muster.apply.VoidDecision;
import io.muster.duty.Mailbox;
import io.muster.node.call.LockedSection;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.raft.Entry;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a dirty state, which a failed write has partly changed, up to its applied index from a stored snapshot and
 * the log. Each step runs on the applier, and does nothing if a restored snapshot has replaced the state meanwhile. A
 * step that fails completes its future exceptionally and leaves the state dirty.
 */
public final class StateRebuild {

    private final int group;
    private final GroupStateMachine state;
    private final Mailbox<ApplyTask> applier;
    private final ApplyGate gate;
    private final @Nullable CompletableFuture<Boolean> cleaned;
    // The state as far as it has been rebuilt, or null before the first step. Confined to the applier.
    private @Nullable ReplicatedState rebuilt;

    private interface Step {
        ReplicatedState run(ApplyProgress progress) throws IOException;
    }

    public StateRebuild(int group, GroupStateMachine state, ApplyGate gate, Mailbox<ApplyTask> applier) {
        this.group = group;
        this.state = state;
        this.gate = gate;
        this.applier = applier;
        this.cleaned = gate.cleaned();
    }

    /**
     * Loads a snapshot, or the initial state if {@code mark} is null. The future tells whether the rebuild is complete.
     */
    public CompletableFuture<Boolean> load(SnapshotStore store, @Nullable SnapshotMark mark) {
        return submit(progress -> {
            if (mark == null) {
                return state.loader().loadInitial();
            }
            try (SnapshotReader reader = store.read(group, mark.last())
                    .orElseThrow(() -> new IllegalStateException("the snapshot at " + mark.last() + " is gone"))) {
                return state.loader().load(mark, progress.with(reader));
            }
        });
    }

    /** Deletes a delta that may include a voided write, because the next start would prefer it to the snapshot. */
    public CompletableFuture<?> discardDelta(Mailbox<SnapshotTask> snapshotWorker) {
        SnapshotTask.DiscardDelta task = new SnapshotTask.DiscardDelta(group);
        return snapshotWorker.offer(task)
                ? task.done()
                : CompletableFuture.failedFuture(new IllegalStateException("the snapshot thread takes no task"));
    }

    /** Applies the next entries. The future tells whether the rebuild is complete. */
    public CompletableFuture<Boolean> replay(List<Entry> entries) {
        return submit(progress -> {
            ReplicatedState target = Objects.requireNonNull(rebuilt);
            progress.recordProgress();
            StateReplay.apply(target, state.handler(), entries);
            return target;
        });
    }

    private CompletableFuture<Boolean> submit(Step step) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        boolean queued = applier.offer(new ApplyTask.Run(group, state, progress -> {
            try {
                result.complete(cleaned == null || cleaned.isDone() || run(step, progress));
            } catch (IOException | RuntimeException | LinkageError | AssertionError | VirtualMachineError e) {
                result.completeExceptionally(e);
            }
        }));
        return queued ? result : CompletableFuture.failedFuture(new IllegalStateException("the node is stopping"));
    }

    private boolean run(Step step, ApplyProgress progress) throws IOException {
        LockedSection section = LockedSection.enter();
        state.lock().lockWrite();
        try {
            ReplicatedState reached = step.run(progress);
            rebuilt = reached;
            if (reached.applied() == state.applied()) {
                ApplyGate.Stop stop = gate.stop();
                state.replace(reached);
                if (stop != null && VoidDecision.of(stop.entry()) != null) {
                    // Resets the subscribers, because they have seen the voided write.
                    state.notices().reset(state.applied());
                }
            }
            return !gate.isDirty();
        } finally {
            Thread.interrupted();
            state.lock().unlockWrite();
            section.leave();
        }
    }
}
