package io.muster.node.release;

import io.muster.duty.ExponentialBackoff;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.node.state.ReleaseView;
import io.muster.raft.SnapshotMark;
import io.muster.release.Trial;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's snapshot recent between switches. A replica takes one after each switch, which frees the log of the
 * base. A standby fetches its snapshots from replicas, compacts behind them, and runs its trial on them. Confined to
 * the agent, except for {@link #want}.
 */
final class SnapshotKeeper {

    /** Lets the callers that waited for a switch finish before a snapshot holds up the applier. */
    private static final long AFTER_SWITCH_NANOS = Duration.ofSeconds(1).toNanos();

    private static final ExponentialBackoff RETRY =
            ExponentialBackoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final long TRIAL_RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    private final ReleasedGroup group;
    private final AtomicLong wanted = new AtomicLong();

    private @Nullable CompletableFuture<?> running;
    private @Nullable CompletableFuture<byte[]> asked;
    private long askedPeer;
    private long resolved;
    private long nextAt;
    private int attempts;
    private long compacted;
    private long triedAt;

    SnapshotKeeper(ReleasedGroup group) {
        this.group = group;
        this.nextAt = group.now();
        this.triedAt = group.now();
    }

    /** Asks for a snapshot that covers an index. Thread-safe. */
    void want(long index) {
        wanted.accumulateAndGet(index, Math::max);
    }

    /**
     * Does what is due while no switch is pending, and returns whether work remains.
     *
     * @param needsTrial whether this standby's readiness or a switch depends on its trial
     */
    boolean step(ReleaseView view, boolean needsTrial) {
        if (view.ledger().resolved() != resolved) {
            resolved = view.ledger().resolved();
            want(resolved);
            attempts = 0;
            // A standby that is in no hurry lets the replicas finish their snapshots, which replace the older ones.
            nextAt = group.now() + (view.replica() || needsTrial ? 1 : 5) * AFTER_SWITCH_NANOS;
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
            runTrial(view);
        }
        if (group.snapshotIndex() >= wanted.get()) {
            attempts = 0;
            asked = null;
            return running != null;
        }
        if (asked != null) {
            fetch(asked);
        } else if (running == null && group.now() - nextAt >= 0) {
            request(view);
        }
        return true;
    }

    /** Compacts a standby's log behind each snapshot, and a replica's behind the first one after a switch. */
    private void compact(ReleaseView view) {
        SnapshotMark mark = group.newestSnapshot();
        long index = mark == null ? 0 : mark.last().index();
        boolean due = view.replica() ? compacted < resolved && index >= resolved : compacted < index;
        if (mark != null
                && due
                && group.local().status().snapshot() == index
                && group.local().status().applied() >= index) {
            compacted = index;
            group.onLoop(() -> group.local().driver().log().compact(mark));
        }
    }

    private void runTrial(ReleaseView view) {
        Trial trial = view.trial();
        SnapshotMark mark = group.newestSnapshot();
        long pause = trial == null ? 0 : Math.max(TRIAL_RETRY_NANOS, 20 * trial.nanos());
        boolean failed = trial != null && trial.problem(view.ledger().acceptsLossBy(group.own())) != null;
        // The active release may since have removed the data that failed a trial.
        boolean repeats = trial != null && failed && group.state().lastCommand() > trial.index();
        if (trial != null && (!repeats || group.now() - triedAt < pause)) {
            return;
        }
        long least = trial == null
                ? view.ledger().opened()
                : Math.max(trial.index() + 1, view.ledger().opened());
        if (mark != null && mark.last().index() >= least) {
            triedAt = group.now();
            running = group.tasks().tryOut(mark);
        } else {
            want(least);
        }
    }

    private void request(ReleaseView view) {
        List<Long> replicas = group.replicas(view);
        if (view.replica()) {
            running = group.takeSnapshot();
        } else if (!replicas.isEmpty()) {
            // The leader is first in the list, and is spared if a follower can serve.
            askedPeer = replicas.get(replicas.size() - 1 - attempts % replicas.size());
            asked = ReleaseRequests.askSnapshot(group, ReleasedGroup.nameOf(view, askedPeer), wanted.get());
        } else {
            return;
        }
        nextAt = group.now() + RETRY.after(++attempts).toNanos();
    }

    private void fetch(CompletableFuture<byte[]> answer) {
        if (!answer.isDone()) {
            return;
        }
        SnapshotMark mark = answer.isCompletedExceptionally() ? null : ReleaseRequests.mark(answer.resultNow());
        // The Raft replica keeps a snapshot without restoring it only if the log has committed its entries.
        if (mark != null && group.state().applied() < mark.last().index()) {
            return;
        }
        asked = null;
        if (mark != null) {
            group.loop().snapshotWorker().offer(SnapshotTask.Offered.from(askedPeer, group.id(), mark));
        }
    }
}
