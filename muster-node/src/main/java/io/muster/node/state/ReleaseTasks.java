package io.muster.node.state;

import io.muster.apply.ReplicatedState;
import io.muster.codec.state.Precopy;
import io.muster.duty.Mailbox;
import io.muster.node.call.LockedSection;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.release.ChunkBuffer;
import io.muster.release.Switch;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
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
        return submit(_ -> Optional.ofNullable(
                state.isComparable() ? state.release().code().precopy() : null));
    }

    /** Ends the recording of changes to a precopy. */
    public void close(Precopy precopy) {
        applier.offer(new ApplyTask.Run(group, state, _ -> precopy.close()));
    }

    /**
     * Encodes the state of this replica as the base of the switch that began at {@code seal}.
     *
     * @param precopy the precopy that the log holds, or null
     * @param cut the index up to which the base omits idempotency keys
     */
    public CompletableFuture<List<Payload>> baseOfState(long seal, @Nullable Precopy precopy, long cut) {
        return submit(progress -> {
            requirePending(seal);
            ChunkBuffer out = new ChunkBuffer(chunkBytes);
            if (precopy == null) {
                state.saveBase(progress.with(out), cut);
            } else {
                precopy.saveChanges(() -> state.saveBase(progress.with(out), cut));
            }
            return out.finish();
        });
    }

    /** Reads a stored snapshot as a base that omits the idempotency keys up to the index {@code cut}. */
    public CompletableFuture<List<Payload>> baseOfSnapshot(SnapshotMark mark, long cut) {
        return submit(progress -> {
            try (SnapshotReader reader = open(mark)) {
                ChunkBuffer out = new ChunkBuffer(chunkBytes);
                state.state().copyAsBase(progress.with(reader), out, cut);
                return out.finish();
            }
        });
    }

    /**
     * Completes the loaded base with the idempotency keys of a stored snapshot; see {@code ReleaseTracker.loadKeys}.
     */
    public CompletableFuture<Boolean> loadKeys(long seal, @Nullable SnapshotMark mark, boolean acceptsLoss) {
        return submit(exclusively(progress -> {
            requirePending(seal);
            try (SnapshotReader reader = mark == null ? null : open(mark)) {
                state.tracker().loadKeys(reader == null ? null : progress.with(reader), acceptsLoss);
                return true;
            }
        }));
    }

    /** What a replay has found, and its base if that was wanted. */
    public record Replayed(
            ReplayFindings findings, @Nullable List<Payload> base) {}

    /**
     * Applies the entries of another release with this standby's code.
     *
     * @param cut the index up to which the base omits idempotency keys
     * @param forced whether the code of the writes may have changed. If so, that code expects the migrated state. If
     *     not, the replay must give the results that a replica would have given
     * @param wanted decides whether the state becomes a base; otherwise the replay has no effect
     * @param running receives the index of each entry before it runs, and 0 after the last
     */
    public CompletableFuture<Replayed> replay(
            ReplayInput input, long cut, boolean forced, Predicate<ReplayFindings> wanted, LongConsumer running) {
        return submit(exclusively(progress -> {
            requirePending(input.seal());
            if (!state.tracker().takeHandler()) {
                throw new IllegalStateException("the switch has got its base meanwhile");
            }
            state.state().dropKeys();
            CheckedReplay replay = new CheckedReplay(state, input, forced, running);
            List<Payload> base = null;
            try {
                ReplicatedState copy = replay.run(empty -> load(empty, input.from(), progress), progress);
                List<Payload> saved = save(
                        copy,
                        Math.min(
                                cut,
                                input.from() == null ? 0 : input.from().last().index()),
                        progress);
                ReplicatedState merged =
                        forced ? replay.merge(ChunkBuffer.read(saved, progress::recordProgress)) : null;
                if (wanted.test(replay.findings())) {
                    if (!forced) {
                        replay.claim();
                    }
                    base = merged == null ? saved : save(merged, 0, progress);
                }
                return new Replayed(replay.findings(), base);
            } finally {
                if (base == null) {
                    state.release().code().discardReplay();
                }
            }
        }));
    }

    private List<Payload> save(ReplicatedState copy, long cut, ApplyProgress progress) throws IOException {
        ChunkBuffer out = new ChunkBuffer(chunkBytes);
        copy.saveBase(progress.with(out), cut);
        return out.finish();
    }

    private void load(ReplicatedState empty, @Nullable SnapshotMark mark, ApplyProgress progress) throws IOException {
        if (mark != null) {
            try (SnapshotReader reader = open(mark)) {
                empty.load(progress.with(reader));
            }
        }
    }

    private void requirePending(long seal) {
        Switch pending = state.tracker().ledger().pending();
        if (pending == null || pending.seal() != seal) {
            throw new IllegalStateException("the switch has ended");
        }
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
