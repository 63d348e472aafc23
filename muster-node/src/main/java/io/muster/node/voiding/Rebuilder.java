package io.muster.node.voiding;

import io.muster.apply.WriteFailedException;
import io.muster.duty.ExponentialBackoff;
import io.muster.node.state.StateRebuild;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.Entry;
import io.muster.raft.SnapshotMark;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Drives the rebuild of a dirty state, which a failed write has partly changed, and retries a rebuild that has failed.
 * Confined to its {@link StopRecovery}.
 */
final class Rebuilder {

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final ExponentialBackoff RETRY =
            ExponentialBackoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(32));

    /** A rebuild of at least this many entries is followed by a snapshot, because failed writes tend to recur. */
    private static final long SAVES_FROM = 1000;

    private final GuardedGroup group;
    private @Nullable StateRebuild rebuild;
    private @Nullable CompletableFuture<Boolean> running;
    private long from;
    private volatile long next;
    private int failures;
    private @Nullable String problem;
    private long retryAt;

    Rebuilder(GuardedGroup group) {
        this.group = group;
        this.retryAt = group.now();
    }

    /**
     * Starts, continues or retries the rebuild, and resumes the group when it is complete.
     *
     * @param usableBelow the lowest index at which a stored snapshot may include a voided write
     */
    void step(long usableBelow, Runnable wake) {
        StateRebuild current = rebuild;
        if (current == null || running == null) {
            begin(usableBelow, wake);
        } else if (running.isCompletedExceptionally()) {
            LOG.log(
                    failures == 0 ? Level.WARNING : Level.DEBUG,
                    StopRecovery.CODE + " cannot rebuild the state of group " + group.name(),
                    running.exceptionNow());
            problem = running.exceptionNow() instanceof WriteFailedException failure
                    ? failure.detail() + " at index " + failure.index()
                    : running.exceptionNow().getClass().getName();
            retryAt = group.now() + RETRY.after(++failures).toNanos();
            rebuild = null;
        } else if (running.isDone() && running.resultNow()) {
            rebuild = null;
            group.resume(null, next - from >= SAVES_FROM);
        } else if (running.isDone()) {
            track(group.read(next, group.state().applied()).thenCompose(page -> replay(current, page)), wake);
        }
    }

    private void begin(long usableBelow, Runnable wake) {
        SnapshotMark mark = group.newestSnapshot();
        long index = mark == null ? 0 : mark.last().index();
        if (group.gate().isDirty()
                && group.now() - retryAt >= 0
                && index < usableBelow
                && index <= group.state().applied()) {
            StateRebuild begun = new StateRebuild(
                    group.id(),
                    group.state(),
                    group.gate(),
                    group.access().loop().applier(group.id()));
            rebuild = begun;
            from = index + 1;
            next = from;
            CompletableFuture<?> cleared = usableBelow == Long.MAX_VALUE
                    ? CompletableFuture.completedFuture(true)
                    : begun.discardDelta(group.access().loop().snapshotWorker());
            track(cleared.thenCompose(_ -> begun.load(group.access().snapshots(), mark)), wake);
        }
    }

    private CompletableFuture<Boolean> replay(StateRebuild current, List<Entry> page) {
        if (page.isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException("the log has no entry " + next));
        }
        next = page.getLast().index() + 1;
        return current.replay(page);
    }

    private void track(CompletableFuture<Boolean> step, Runnable wake) {
        running = step;
        var _ = step.whenComplete((_, _) -> wake.run());
    }

    /** Returns why the last rebuild has failed, without any data of the state, or null if none has. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Returns whether the state is still dirty, and either a rebuild has failed or none is running. */
    boolean hasFailed() {
        return group.gate().isDirty() && (failures > 0 || rebuild == null);
    }
}
