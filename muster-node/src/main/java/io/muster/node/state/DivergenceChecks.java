package io.muster.node.state;

import io.muster.duty.ConfinedTo;
import io.muster.node.divergence.DivergenceDetector;
import java.util.Map;
import java.util.TreeMap;

/** Runs the divergence detectors of the groups of one applier. */
@ConfinedTo("apply")
final class DivergenceChecks {
    static final long TICK_NANOS = 1_000_000_000L;

    private final Map<Integer, DivergenceDetector> detectors = new TreeMap<>();
    private boolean ticking;
    private long tickedAt;

    /**
     * Passes a task to its group's divergence detector, which compares the states of the replicas. A peer's message is
     * delivered to the detector. A task that discards the group's state ends the detector's periodic checks, and any
     * other task enables them.
     */
    void accept(ApplyTask task) {
        DivergenceDetector detector = task.state().detector();
        if (detector == null) {
            return;
        }
        if (task instanceof ApplyTask.Forget) {
            detectors.remove(task.group());
            detector.onReplaced(Long.MAX_VALUE);
        } else if (task instanceof ApplyTask.FromPeer message) {
            if (message.payload() == null) {
                detector.onConnected(message.peer());
            } else {
                detector.onMessage(message.peer(), message.payload());
            }
        } else {
            detectors.putIfAbsent(task.group(), detector);
        }
    }

    /** Lets a group hash its state for a round. Called without its lock, once the callers of a batch are answered. */
    void onApplied(GroupStateMachine state) {
        DivergenceDetector detector = state.detector();
        if (detector != null) {
            detector.joinRound();
        }
    }

    boolean isEmpty() {
        return detectors.isEmpty();
    }

    void maybeTick(long now) {
        if (!ticking || now - tickedAt >= TICK_NANOS) {
            ticking = true;
            tickedAt = now;
            detectors.values().forEach(detector -> detector.tick(detectors.size()));
        }
    }
}
