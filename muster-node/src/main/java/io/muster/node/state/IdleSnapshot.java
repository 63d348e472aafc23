package io.muster.node.state;

import io.muster.codec.StateFindings;
import io.muster.codec.msgpack.NotEncodableException;
import io.muster.duty.ConfinedTo;
import io.muster.node.divergence.DivergenceDetector;
import io.muster.node.snapshots.SnapshotProgress;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.StateWriter;
import org.jspecify.annotations.Nullable;

/**
 * Takes a snapshot of a group with releases as soon as the group is idle, if its state is small. After a crash, changed
 * code can take over only the writes that a snapshot covers.
 *
 * <p>Such a snapshot does not compact the log, so a member that is away can still get every entry. The snapshot thread
 * may therefore store it as a {@linkplain io.muster.snapshot.SnapshotDeltas delta}.
 */
@ConfinedTo("apply")
final class IdleSnapshot {
    private static final long IDLE_NANOS = 1_000_000_000L;
    private static final long STATE_BYTES_MAX = 4L << 20;

    /** The assumed ratio of log bytes to state growth. An entry's envelope and names add nothing to the state. */
    private static final int LOG_BYTES_PER_STATE_BYTE = 4;

    private boolean unsaved;
    private long appliedAt;

    void onApplied(long now) {
        unsaved = true;
        appliedAt = now;
    }

    void onSaved() {
        unsaved = false;
    }

    /** Returns whether a snapshot is wanted, given the size of the last one and of the entries since. */
    boolean isWanted(GroupStateMachine state, long snapshotBytes, long logBytes) {
        return unsaved
                && snapshotBytes + logBytes / LOG_BYTES_PER_STATE_BYTE < STATE_BYTES_MAX
                && state.hasActiveRelease()
                && state.isComparable()
                && state.unsavable() == null;
    }

    /** Captures the state if the group is idle, and returns the task that stores it. Otherwise returns null. */
    @Nullable
    SnapshotTask begin(int group, GroupStateMachine state, SnapshotProgress progress, SnapshotStore store, long now) {
        if (now - appliedAt < IDLE_NANOS) {
            return null;
        }
        unsaved = false;
        long lastCommand = state.state().releases().lastCommand();
        boolean saved = store.marks(group).stream().anyMatch(mark -> mark.last().index() >= lastCommand);
        StateWriter frozen = saved ? null : freeze(state, progress);
        if (frozen == null) {
            progress.copy.release();
            return null;
        }
        progress.retain = state.applied();
        progress.underway = true;
        return SnapshotTask.Save.ofIdle(group, state.mark(), progress, frozen);
    }

    private static @Nullable StateWriter freeze(GroupStateMachine state, SnapshotProgress progress) {
        DivergenceDetector detector = state.detector();
        if (detector != null) {
            progress.listener = detector.snapshots()::onSnapshot;
        }
        try (StateFindings findings = StateFindings.ofSnapshot()) {
            findings.giveUpIfLarge();
            try {
                return progress.copy.capture(state::freeze);
            } catch (RuntimeException e) {
                // Other failures are left to the next regular snapshot.
                if (e instanceof NotEncodableException && findings.largeField() == null) {
                    progress.onFailure(e);
                }
                return null;
            }
        }
    }
}
