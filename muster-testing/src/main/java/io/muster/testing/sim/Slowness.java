package io.muster.testing.sim;

import java.util.SplittableRandom;

/**
 * The current extra latency of a node's disk and state machine beyond its {@link SimOptions.Pace}, up to a complete
 * stall.
 */
public final class Slowness {
    private final SplittableRandom random;
    private final Counts counts;
    private long pausedUntil;
    private long stalledUntil;
    private long disk;
    private long apply;

    Slowness(SplittableRandom random, Counts counts) {
        this.random = random;
        this.counts = counts;
    }

    /** Adds a mean delay, in microseconds, to each fsync. It persists across restarts. */
    public void disk(long mean) {
        disk = mean;
    }

    /** Adds a random delay of at most {@code most} microseconds to each applied batch, until the next restart. */
    public void apply(long most) {
        apply = most;
    }

    /** Pauses all threads until at least the given time. */
    void pause(long until) {
        pausedUntil = Math.max(pausedUntil, until);
    }

    void resume() {
        pausedUntil = 0;
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /** Stalls the disk until the given time. */
    void stall(long until) {
        stalledUntil = until;
    }

    long stalledUntil() {
        return stalledUntil;
    }

    /** Removes the artificial delay with which the state machine applies commands. Called when the node restarts. */
    void restarted() {
        apply = 0;
    }

    /** Removes the artificial latency from the node's disk and state machine. */
    void end() {
        disk = 0;
        apply = 0;
    }

    long drawDisk() {
        if (disk == 0) {
            return 0;
        }
        counts.add("turns of a slow disk");
        return random.nextLong(2 * disk + 1);
    }

    long drawApply() {
        if (apply == 0) {
            return 0;
        }
        counts.add("turns of a slow state machine");
        return random.nextLong(apply + 1);
    }
}
