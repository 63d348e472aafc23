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

    /** Slows each fsync by a random delay that averages {@code mean} microseconds, even after the node restarts. */
    public void disk(long mean) {
        disk = mean;
    }

    /**
     * Slows the node's state machine until the node restarts. Applying each batch of entries takes a random extra time
     * of at most {@code most} microseconds.
     */
    public void apply(long most) {
        apply = most;
    }

    /** Pauses all threads of the node until at least the given simulated time, in microseconds. */
    void pause(long until) {
        pausedUntil = Math.max(pausedUntil, until);
    }

    void resume() {
        pausedUntil = 0;
    }

    long pausedUntil() {
        return pausedUntil;
    }

    /** Blocks the node's disk operations until the given simulated time, in microseconds. */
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
