package io.muster.node.release;

import io.muster.duty.ExponentialBackoff;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.resync.Resync;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ReleaseView;
import io.muster.raft.SnapshotMark;
import io.muster.release.Trial;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's snapshot recent between switches. A replica takes a snapshot after each switch, so that the copy of
 * the base can be deleted from the log. A standby fetches its snapshots from replicas, compacts its log up to them, and
 * runs its trial on them. Confined to the {@code ReleaseAgent}, except for {@link #want}.
 */
final class SnapshotKeeper {

    /** The delay of the snapshot after a switch, so that waiting callers finish before it holds up the applier. */
    private static final long AFTER_SWITCH_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * The extra delay of that snapshot per copied byte. After a large state is loaded, the garbage collector and the
     * JIT compiler need the processors for a while.
     */
    private static final long NANOS_PER_COPIED_BYTE = 75;

    private static final long SETTLING_NANOS_MAX = Duration.ofSeconds(30).toNanos();

    private static final ExponentialBackoff RETRY =
            ExponentialBackoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final long TRIAL_RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    private final ReleasedGroup group;
    private final AtomicLong wanted = new AtomicLong();

    private @Nullable CompletableFuture<?> running;
    private Resync resync;
    private long resolved;
    private long nextAt;
    private int attempts;
    private long compacted;
    private long triedAt;
    private long settlingNanos;

    SnapshotKeeper(ReleasedGroup group) {
        this.group = group;
        this.resync = new Resync(group);
        this.nextAt = group.now();
        this.triedAt = group.now();
    }

    /** Sets the extra delay of the next snapshot from the number of bytes that were copied ahead of a switch. */
    void onCopied(long bytes) {
        settlingNanos = Math.min(SETTLING_NANOS_MAX, bytes * NANOS_PER_COPIED_BYTE);
    }

    boolean isWanted() {
        return wanted.get() > group.snapshotIndex();
    }

    /** Asks for a snapshot that covers an index. Thread-safe. */
    void want(long index) {
        wanted.accumulateAndGet(index, Math::max);
    }

    /**
     * Takes or fetches snapshots, compacts the log and runs the trial as needed, while no switch is pending. Returns
     * whether work remains.
     *
     * @param needsTrial whether this standby's readiness or a switch depends on its trial
     * @param trialIndex the least index of the state that the trial must use
     */
    boolean step(ReleaseView view, boolean needsTrial, long trialIndex, Runnable wake) {
        if (view.ledger().resolved() != resolved) {
            resolved = view.ledger().resolved();
            want(resolved);
            attempts = 0;
            // A standby that needs no trial waits longer, so that the replicas first finish their new snapshots.
            nextAt =
                    group.now() + (view.runsActiveRelease() || needsTrial ? 1 : 5) * AFTER_SWITCH_NANOS + settlingNanos;
            settlingNanos = 0;
        }
        if (group.state().takeDeferredSnapshot()) {
            want(group.snapshotIndex() + 1);
        }
        if (running != null && !running.isDone()) {
            return true;
        }
        running = null;
        compact(view);
        if (needsTrial) {
            runTrial(view, trialIndex);
        }
        if (!view.runsActiveRelease() && !group.state().standing().givesSnapshot()) {
            return resolveDispute();
        }
        if (group.snapshotIndex() >= wanted.get()) {
            attempts = 0;
            resync = new Resync(group);
            return running != null;
        }
        if (running == null && group.now() - nextAt >= 0) {
            request(view, wake);
        }
        return true;
    }

    /**
     * Replaces this standby's disputed snapshot, but only if several sound replicas check each other. Otherwise the
     * snapshot may be the only copy of the right state.
     */
    private boolean resolveDispute() {
        List<Long> donors = group.peers(ReplicaStanding::givesState);
        DivergenceDetector detector = group.state().detector();
        if (donors.size() > 1 && detector != null && detector.verdict() == ReplicaStanding.Verdict.DISPUTED) {
            group.onApplier(() -> {
                if (detector.verdict() == ReplicaStanding.Verdict.DISPUTED) {
                    detector.repairFrom(donors, false);
                }
            });
        }
        return true;
    }

    /**
     * Compacts a standby's log up to each new snapshot, and a replica's log up to the first snapshot after a switch.
     */
    private void compact(ReleaseView view) {
        SnapshotMark mark = group.newestSnapshot();
        long index = mark == null ? 0 : mark.last().index();
        boolean due = view.runsActiveRelease() ? compacted < resolved && index >= resolved : compacted < index;
        if (mark != null
                && due
                && group.local().status().snapshot() == index
                && group.local().status().applied() >= index) {
            compacted = index;
            group.onLoop(() -> group.local().driver().log().compact(mark));
        }
    }

    private void runTrial(ReleaseView view, long trialIndex) {
        Trial trial = view.trial();
        SnapshotMark mark = group.newestSnapshot();
        long pause = trial == null ? 0 : Math.max(TRIAL_RETRY_NANOS, 20 * trial.nanos());
        boolean failed = trial != null && group.problemOf(trial, view) != null;
        // Repeats a failed trial after new commands, which may have removed the data that made it fail.
        boolean repeats = trial != null && failed && group.state().lastCommand() > trial.index();
        boolean outdated = trial != null && !failed && trial.index() < trialIndex;
        if (trial != null && !outdated && (!repeats || group.now() - triedAt < pause)) {
            return;
        }
        long least = Math.max(view.ledger().opened(), trial == null ? 0 : Math.max(trial.index() + 1, trialIndex));
        if (mark != null && mark.last().index() >= least) {
            triedAt = group.now();
            running = group.tasks().tryOut(mark);
        } else {
            want(least);
        }
    }

    private void request(ReleaseView view, Runnable wake) {
        if (view.runsActiveRelease()) {
            running = group.takeSnapshot();
            nextAt = group.now() + RETRY.after(++attempts).toNanos();
        } else {
            // Reverses the list, which starts with the leader, so that followers are asked first.
            resync.step(group.activePeers().reversed(), wanted.get(), wake);
        }
    }
}
