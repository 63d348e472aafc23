package io.muster.node.state;

import io.muster.apply.ReleaseTracker;
import io.muster.apply.ReplicatedState;
import io.muster.apply.VoidDecision;
import io.muster.codec.state.Precopy;
import io.muster.duty.Mailbox;
import io.muster.node.call.LockedSection;
import io.muster.raft.Entry;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.release.ChunkBuffer;
import io.muster.release.ReleaseLedger;
import io.muster.release.Switch;
import io.muster.release.Trial;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a release that use a group's handler or read its snapshots. They run on the applier, except for {@link
 * #readCopy}. A step that fails completes its future exceptionally and leaves the node running.
 *
 * @param chunkBytes the size of the chunks of a base
 */
public record ReleaseTasks(
        int group, ReleasedState state, Mailbox<ApplyTask> applier, SnapshotStore store, int chunkBytes) {

    private interface Step<T> {
        T run(ApplyProgress progress) throws IOException;
    }

    private <T> CompletableFuture<T> submit(Step<T> step) {
        CompletableFuture<T> result = new CompletableFuture<>();
        boolean queued = applier.offer(new ApplyTask.Run(group, state, progress -> {
            try {
                result.complete(step.run(progress));
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                result.completeExceptionally(e);
            }
        }));
        return queued ? result : CompletableFuture.failedFuture(new IllegalStateException("the node is stopping"));
    }

    private SnapshotReader open(SnapshotMark mark) {
        return store.read(group, mark.last())
                .orElseThrow(() -> new IllegalStateException("the snapshot at " + mark.last() + " is gone"));
    }

    private <T> Step<T> exclusively(Step<T> step) {
        return progress -> {
            LockedSection section = LockedSection.enter();
            state.lock().lockWrite();
            try {
                return step.run(progress);
            } finally {
                Thread.interrupted();
                state.publish();
                state.lock().unlockWrite();
                section.leave();
            }
        };
    }

    /**
     * Runs a standby's trial: loads a stored snapshot of the active release, and publishes the outcome in the {@code
     * ReleaseView}.
     */
    public CompletableFuture<Boolean> tryOut(SnapshotMark mark) {
        return submit(exclusively(progress -> {
            try (SnapshotReader reader = open(mark)) {
                if (mark.last().index() >= state.tracker().ledger().opened()) {
                    state.tracker().tryOut(progress.with(reader));
                }
                return true;
            }
        }));
    }

    /**
     * Freezes this replica's large maps as a precopy, to be copied while writes continue. The caller must {@link
     * #close} the precopy.
     */
    public CompletableFuture<Optional<Precopy>> precopy() {
        return submit(progress -> Optional.ofNullable(
                state.isComparable() ? state.release().code().precopy() : null));
    }

    /** Ends the recording of changes to a precopy. */
    public void close(Precopy precopy) {
        applier.offer(new ApplyTask.Run(group, state, progress -> precopy.close()));
    }

    /**
     * Encodes the state of this replica as the base of the switch that began at {@code seal}.
     *
     * @param precopy the precopy that the log holds, or null
     */
    public CompletableFuture<List<Payload>> baseOfState(long seal, @Nullable Precopy precopy) {
        return submit(progress -> {
            requirePending(seal);
            ChunkBuffer out = new ChunkBuffer(chunkBytes);
            if (precopy == null) {
                state.save(progress.with(out));
            } else {
                precopy.saveChanges(() -> state.save(progress.with(out)));
            }
            return out.finish();
        });
    }

    /** Reads a stored snapshot as a base. */
    public CompletableFuture<List<Payload>> baseOfSnapshot(SnapshotMark mark) {
        return submit(progress -> {
            try (SnapshotReader reader = open(mark)) {
                ChunkBuffer out = new ChunkBuffer(chunkBytes);
                reader.transferTo(progress.with(out));
                return out.finish();
            }
        });
    }

    /**
     * Builds a base by applying the entries of another release with this standby's code.
     *
     * @param from the snapshot to begin with, or null if the entries begin at index 1
     * @param entries the entries to apply; those after the seal only tell which writes are voided
     * @param changed whether the code of the writes may have changed. If so, that code expects the migrated state. If
     *     not, the replay must give the results that a replica would have given
     * @param running receives the index of each entry before it runs, and 0 after the last
     */
    public CompletableFuture<List<Payload>> baseOfReplay(
            long seal, @Nullable SnapshotMark from, List<Entry> entries, boolean changed, LongConsumer running) {
        return submit(exclusively(progress -> {
            ReleaseLedger ledger = requirePending(seal);
            if (!state.tracker().takeHandler()) {
                throw new IllegalStateException("the switch has got its base meanwhile");
            }
            boolean crossesSwitch = from == null || from.last().index() < ledger.opened();
            if (!changed && crossesSwitch && state.release().code().migration() != null) {
                // The log holds the state from before the active release's migrations, and this build may have further
                // ones.
                throw new IllegalStateException("no snapshot holds the outcome of the last migration");
            }
            Map<Long, VoidDecision> decisions = new TreeMap<>();
            entries.stream()
                    .map(VoidDecision::of)
                    .filter(Objects::nonNull)
                    .forEach(each -> decisions.put(each.content().first(), each));
            ReplicatedState replay = state.state().sibling().decidedBy(decisions::get);
            replay.releases().standIn(new ReleaseTracker.StandIn(ledger.active(), ledger.opened(), changed));
            if (from != null) {
                try (SnapshotReader reader = open(from)) {
                    replay.load(progress.with(reader));
                }
            }
            for (Entry entry : entries) {
                progress.recordProgress();
                if (entry.index() < seal) {
                    running.accept(entry.index());
                    replay.apply(entry);
                }
            }
            running.accept(0);
            Trial loaded = replay.releases().trial();
            String problem = loaded == null
                    ? null
                    : loaded.problem(ledger.acceptsLossBy(state.release().id()));
            if (problem != null) {
                throw new IllegalStateException(problem);
            }
            ChunkBuffer out = new ChunkBuffer(chunkBytes);
            replay.save(progress.with(out));
            long covered =
                    Math.max(ledger.opened(), from == null ? 0 : from.last().index());
            ApplyGate gate = state.gate();
            if (!changed
                    && gate != null
                    && !gate.claim(seal, index -> index <= covered || decisions.containsKey(index))) {
                throw new IllegalStateException("a replica may have given up one of the writes");
            }
            return out.finish();
        }));
    }

    private ReleaseLedger requirePending(long seal) {
        ReleaseLedger ledger = state.tracker().ledger();
        Switch pending = ledger.pending();
        if (pending == null || pending.seal() != seal) {
            throw new IllegalStateException("the switch has ended");
        }
        return ledger;
    }

    /**
     * Runs a query of a standby on the caller's thread, on a copy of the application's state from a replica.
     *
     * @param index the index of the copy
     * @param millis the log time of the copy
     * @param nanos how long to wait for the handler
     * @throws NoLocalStateException if the handler is in use
     * @throws UncheckedIOException if this release cannot load the copy
     */
    public <T extends @Nullable Object> T readCopy(
            byte[] copy, long index, long millis, long nanos, Supplier<T> query) {
        return new StateCopies(state, () -> state.tracker().takeHandler()).read(copy, index, millis, nanos, query);
    }
}
