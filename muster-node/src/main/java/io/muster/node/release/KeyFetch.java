package io.muster.node.release;

import io.muster.codes.NodeCodes;
import io.muster.node.resync.Resync;
import io.muster.node.standing.ReplicaStanding;
import io.muster.node.state.ReleaseView;
import io.muster.node.telemetry.NodeLogger;
import io.muster.raft.SnapshotMark;
import io.muster.release.Switch;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Gets the idempotency keys that a base omits, if this node does not hold them already. It reads them from the stored
 * snapshot, and fetches another snapshot if that one lacks them. Meanwhile the applier waits before the entry that
 * opens the release. Confined to the {@code ReleaseAgent}.
 */
final class KeyFetch {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final long RETRY_NANOS = Duration.ofSeconds(3).toNanos();

    private final ReleasedGroup group;
    private Resync resync;
    private CompletableFuture<?> loading = CompletableFuture.completedFuture(true);
    private long seal;
    // The index of the last snapshot that was read for this switch, or 0.
    private long tried;
    private boolean acceptedLoss;
    private long retryAt;

    KeyFetch(ReleasedGroup group) {
        this.group = group;
        this.resync = new Resync(group);
    }

    /** Returns whether a snapshot that should have had the keys has other ones. */
    boolean hasFailed() {
        return tried != 0
                && loading.state() == Future.State.SUCCESS
                && group.view().missingKeys() != 0;
    }

    void step(ReleaseView view, Runnable wake) {
        Switch pending = view.ledger().pending();
        // The view may be older than the end of a load.
        if (pending == null
                || view.missingKeys() == 0
                || !loading.isDone()
                || group.view().missingKeys() == 0) {
            return;
        }
        if (seal != pending.seal()) {
            seal = pending.seal();
            tried = 0;
            acceptedLoss = false;
            resync = new Resync(group);
        }
        if (loading.isCompletedExceptionally()) {
            // A failed read says nothing about the keys. The store no longer lists a snapshot that it has found
            // damaged.
            if (group.now() - retryAt < 0) {
                return;
            }
            loading = CompletableFuture.completedFuture(true);
            tried = 0;
            acceptedLoss = false;
        }
        SnapshotMark mark = group.newestSnapshot();
        long least = Math.max(view.missingKeys(), tried + 1);
        boolean opened = group.state().hasOpenedElsewhere(pending);
        if (mark != null && mark.last().index() >= least) {
            tried = mark.last().index();
            if (tried > seal) {
                group.resume(mark, false);
            } else {
                load(mark, false, wake);
            }
        } else if (opened && isAlone() && !acceptedLoss) {
            acceptedLoss = true;
            LOG.log(
                    Level.WARNING,
                    NodeCodes.SWITCH_WAITS + " group " + group.name() + " has lost idempotency keys up to index "
                            + view.missingKeys()
                            + " with its other members. A repeated request with such a key runs again");
            load(mark, true, wake);
        } else if (tried == 0 || (opened && tried <= seal)) {
            resync.step(group.peers(ReplicaStanding::givesSnapshot), least, wake);
        }
    }

    /** Returns whether no other member is left to ask, as after a forced recovery. */
    private boolean isAlone() {
        return group.holders(group.local().status().membership()).stream()
                .allMatch(each -> NodeKey.of(each.id()) == group.node().self());
    }

    private void load(@Nullable SnapshotMark mark, boolean acceptsLoss, Runnable wake) {
        retryAt = group.now() + RETRY_NANOS;
        loading = group.tasks().loadKeys(seal, mark, acceptsLoss);
        group.resume(null, false);
        var _ = loading.whenComplete((_, failure) -> {
            if (failure != null && group.view().missingKeys() != 0) {
                LOG.log(
                        Level.WARNING,
                        NodeCodes.SWITCH_WAITS + " cannot read the idempotency keys of group " + group.name()
                                + " from its snapshot",
                        failure);
            }
            wake.run();
        });
    }
}
