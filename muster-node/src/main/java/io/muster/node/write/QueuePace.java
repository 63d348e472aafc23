package io.muster.node.write;

import io.muster.duty.ConfinedTo;

/**
 * Measures how long a group takes for each entry while writes wait.
 *
 * <p>Refusals depend on this figure, so a burst or one pause must not produce it. It is the median of three
 * intervals, and an interval ends only with progress.
 */
@ConfinedTo("loop")
final class QueuePace {
    private static final long INTERVAL_NANOS = 330_000_000;

    // The figures of the last three intervals, the newest first; 0 for none.
    private long first;
    private long second;
    private long third;

    private boolean running;
    private boolean pressed;
    private long began;
    private long progressBefore;
    private long progressSeen;

    /** Records that a write waits. */
    void onPressure(long progress, long now) {
        pressed = true;
        if (!running) {
            running = true;
            began = now;
            progressBefore = progress;
            progressSeen = progress;
        }
    }

    void update(long progress, long now) {
        boolean moved = progress > progressSeen;
        progressSeen = Math.max(progressSeen, progress);
        if (!running || !moved || now - began < INTERVAL_NANOS) {
            return;
        }
        if (!pressed) {
            reset();
            return;
        }
        third = second;
        second = first;
        first = Math.max(1, (now - began) / (progress - progressBefore));
        began = now;
        progressBefore = progress;
        pressed = false;
    }

    void reset() {
        running = false;
        first = 0;
        second = 0;
        third = 0;
    }

    boolean isRunning() {
        return running;
    }

    /** Returns the time for one entry, or 0 unless the queue has stood for three intervals. */
    long nanos() {
        return third == 0 ? 0 : Math.clamp(first, Math.min(second, third), Math.max(second, third));
    }
}
