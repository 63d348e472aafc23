package io.muster.node.state;

import io.muster.codec.StateFindings;
import io.muster.duty.ConfinedTo;
import io.muster.node.snapshots.SnapshotProgress;
import io.muster.node.snapshots.SnapshotTask;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.StateWriter;
import org.jspecify.annotations.Nullable;

/**
 * Takes a snapshot of a group with releases as soon as the group is idle, if its state is small. After a crash, changed
 * code can take over only the writes that a snapshot covers.
 *
 * <p>A snapshot that is much larger than the entries since the previous one waits for a longer pause in the writes.
 * Writes without such a pause thus cause snapshot bytes in proportion to their own.
 *
 * <p>Such a snapshot does not compact the log, so a member that is away can still get every entry.
 */
@ConfinedTo("apply")
final class IdleSnapshot {
    private static final long IDLE_NANOS = 1_000_000_000L;
    private static final long STATE_BYTES_MAX = 4L << 20;

    /** The assumed ratio of log bytes to state growth. An entry's envelope and names add nothing to the state. */
    private static final int LOG_BYTES_PER_STATE_BYTE = 4;

    /** The longer pause. It leaves time to write the snapshot within the three seconds that the manual promises. */
    private static final long LONG_IDLE_NANOS = 2_750_000_000L;

    /** The size up to which a snapshot never waits for the longer pause. */
    private static final long CHEAP_BYTES = 64 << 10;

    private static final int SNAPSHOT_BYTES_PER_LOG_BYTE = 16;

    private boolean unsaved;
    private long unsavedBytes;
    private long appliedAt;
    private long seenCommand = -1;
    private long commandAt;

    /** Records that entries of the given size were applied. {@code command} is the index of the group's last write. */
    void onApplied(long bytes, long command, long now) {
        unsaved = true;
        unsavedBytes += bytes;
        appliedAt = now;
        commandAt = command == seenCommand ? commandAt : now;
        seenCommand = command;
    }

    /** Returns the time until the longer pause is reached, or 0 if a snapshot of this size need not wait for it. */
    long deferredNanos(long snapshotBytes, long now) {
        return isCheap(snapshotBytes) ? 0 : Math.max(0, LONG_IDLE_NANOS - (now - commandAt));
    }

    private boolean isCheap(long snapshotBytes) {
        return snapshotBytes <= CHEAP_BYTES + SNAPSHOT_BYTES_PER_LOG_BYTE * unsavedBytes;
    }

    void onSaved() {
        unsaved = false;
        unsavedBytes = 0;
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
        if (isCheap(progress.size) ? now - appliedAt < IDLE_NANOS : deferredNanos(progress.size, now) > 0) {
            return null;
        }
        onSaved();
        long lastCommand = state.state().releases().lastCommand();
        StateWriter frozen =
                store.marks(group).stream().anyMatch(mark -> mark.last().index() >= lastCommand) ? null : freeze(state);
        if (frozen == null) {
            return null;
        }
        progress.retain = state.applied();
        progress.underway = true;
        return new SnapshotTask.Save(group, state.mark(), progress, frozen);
    }

    private static @Nullable StateWriter freeze(GroupStateMachine state) {
        try (StateFindings findings = StateFindings.ofSnapshot(null)) {
            findings.giveUpIfLarge();
            return state.freeze();
        } catch (RuntimeException e) {
            // Skips this snapshot silently. The next regular snapshot reports the same failure.
            return null;
        }
    }
}
