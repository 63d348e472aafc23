package io.muster.node.state;

import io.muster.codes.NodeCodes;
import io.muster.node.divergence.PauseEstimate;
import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One replica's permission to stop applying entries while it writes a large snapshot. The applier requests and finishes
 * a turn. A coordinator grants the turn once other replicas serve this node's callers. Thread-safe.
 */
public final class SnapshotTurn {
    /** The longest wait for the turns of other replicas, and for catching up afterwards. */
    public static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private enum Step {
        IDLE,
        REQUESTED,
        GRANTED,
        FINISHED
    }

    private final AtomicReference<Step> step = new AtomicReference<>(Step.IDLE);
    private final PauseEstimate pause;
    private @Nullable Runnable coordinator;
    private volatile boolean away;
    private volatile boolean hashing;
    private volatile boolean demanded;
    // Whether the last capture found the state too large to copy. Only the applier uses this field and the next.
    private boolean large;
    private boolean warned;

    /** Creates the turn of a state. {@code size} estimates the bytes of its mutable values. */
    SnapshotTurn(LongSupplier size) {
        pause = PauseEstimate.ofLargeSnapshots(size);
    }

    /**
     * Makes large snapshots wait for a turn. Must be called before the first entry is applied.
     *
     * @param onRequest called by the applier for each turn; it must lead to {@link #grant} and then {@link #reset}
     */
    public void coordinateWith(Runnable onRequest) {
        coordinator = onRequest;
    }

    /** Returns whether the applier may now stop for a snapshot, even if the state is too large to copy. */
    boolean mayPause() {
        return coordinator == null || isGranted() || !isLong();
    }

    private boolean isLong() {
        pause.resize();
        return pause.isLong();
    }

    /** Returns whether a snapshot must wait, because its pause would be long. If so, requests a turn. */
    boolean mustWait() {
        if (coordinator == null || !large || isGranted() || (step.get() == Step.IDLE && !isLong())) {
            return false;
        }
        if (step.compareAndSet(Step.IDLE, Step.REQUESTED)) {
            coordinator.run();
        }
        return true;
    }

    /** Records whether the last capture has found the state too large to be copied in memory. */
    void onCapture(boolean tooLarge) {
        large = tooLarge;
    }

    /** Records that a caller waits for the next snapshot, as for a backup or an erasure. */
    void demand() {
        demanded = true;
    }

    /** Returns whether a caller waits for the snapshot, so that it must not be postponed. */
    public boolean isDemanded() {
        return demanded;
    }

    /** Records the pause for a state that was too large to copy. Warns once if callers have waited long. */
    void onPaused(String group, String field, long nanos) {
        pause.resize();
        // Work takes no time in a simulation, so the estimate stays in force there.
        if (nanos > 0) {
            pause.record(nanos);
        }
        if (pause.isLong() && !away && !warned && !group.startsWith("muster-")) {
            warned = true;
            System.getLogger(NodeLogger.NAME)
                    .log(
                            Level.WARNING,
                            NodeCodes.SNAPSHOT_STOPS_CALLS + " calls of group " + group
                                    + " wait while this node writes a snapshot, because "
                                    + (field.isEmpty() ? "its state" : field)
                                    + " holds many mutable values and no other replica took the calls over. Store"
                                    + " immutable values, such as records, or run more replicas");
        }
    }

    /** Ends the turn or withdraws the request, because the applier needs it no longer. */
    void finish() {
        demanded = false;
        step.updateAndGet(now -> now == Step.IDLE ? now : Step.FINISHED);
    }

    /** Returns whether the applier is waiting for its turn. */
    public boolean isRequested() {
        return step.get() == Step.REQUESTED;
    }

    /** Returns whether the applier has its turn and has not finished it. */
    public boolean isGranted() {
        return step.get() == Step.GRANTED;
    }

    /** Lets the applier write its snapshot, unless it has withdrawn the request. */
    public void grant() {
        step.compareAndSet(Step.REQUESTED, Step.GRANTED);
    }

    /** Marks this replica as one whose reads other replicas serve, until {@link #reset}. */
    public void leave() {
        away = true;
    }

    /** Returns whether other replicas serve the reads, because this one is saving, hashing or catching up. */
    public boolean isAway() {
        return away || hashing;
    }

    /** Lets this replica serve reads again, and the applier request its next turn. */
    public void reset() {
        away = false;
        step.set(Step.IDLE);
    }

    void hashing(boolean now) {
        hashing = now;
    }

    /** Returns whether this replica is taking its turn to hash a large state. */
    public boolean isHashing() {
        return hashing;
    }
}
