package io.muster.testing.sim;

import java.time.Instant;
import java.time.InstantSource;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The event scheduler, with virtual time in microseconds. Events of the same microsecond run in an order chosen by the
 * seed, so that no code depends on the order in which they were scheduled.
 */
public final class SimScheduler implements InstantSource {
    private static final long EPOCH_MILLIS = 1_700_000_000_000L;

    private final EventQueue events = new EventQueue();
    private final SplittableRandom random;
    private long now;
    private long end = Long.MAX_VALUE;
    private long ran;
    private @Nullable RuntimeException broken;
    private boolean inEvent;

    /**
     * Creates a scheduler at time 0.
     *
     * @param random source of the order of simultaneous events
     */
    public SimScheduler(SplittableRandom random) {
        this.random = random;
    }

    /** Returns the virtual time, in microseconds since the start. */
    public long now() {
        return now;
    }

    /** Returns how many events have run. */
    public long ran() {
        return ran;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(EPOCH_MILLIS + now / 1_000);
    }

    /** Schedules an action at a virtual time. */
    public void at(long time, Runnable action) {
        events.add(Math.max(time, now), random.nextInt(), action);
    }

    /** Schedules an action after a delay. */
    public void after(long micros, Runnable action) {
        at(now + micros, action);
    }

    /**
     * Sets a limit on simulated time. Once the limit has passed, any attempt to run the scheduler throws {@link
     * AssertionError}. Setting a limit does not change the order or timing of events.
     *
     * @param time the limit, in microseconds since the start
     */
    public void endAt(long time) {
        end = time;
    }

    /**
     * Throws {@code AssertionError} if the simulation has passed its limit on simulated time or the calling thread was
     * interrupted. Does nothing if no limit is set.
     */
    public void demandTimeLeft() {
        if (end != Long.MAX_VALUE && (now > end || Thread.currentThread().isInterrupted())) {
            throw new AssertionError("this simulation has exceeded its time limit");
        }
    }

    /** Runs a check. If it throws, the simulation fails after the current event. */
    void guarded(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    /**
     * Fails the simulation after the current event. Use this where a thrown exception would be swallowed.
     *
     * @param failure the exception that {@link #runNext} will throw
     */
    public void fail(RuntimeException failure) {
        if (broken == null) {
            broken = failure;
        }
    }

    /**
     * Runs the next event and returns true if one is due by {@code until}. Otherwise advances the clock to that time
     * and returns false.
     */
    public boolean runNext(long until) {
        if (inEvent) {
            throw new IllegalStateException("an event must not block: time advances only between events");
        }
        demandTimeLeft();
        if (events.isEmpty() || events.firstTime() > until) {
            now = Math.max(now, until);
            return false;
        }
        now = events.firstTime();
        Runnable next = events.removeFirst();
        ran++;
        inEvent = true;
        try {
            next.run();
        } finally {
            inEvent = false;
        }
        RuntimeException failure = broken;
        if (failure != null) {
            throw failure;
        }
        return true;
    }

    /** Runs all events up to the given time. */
    public void runUntil(long time) {
        while (runNext(time)) {
            // Each event runs its own invariant checks.
        }
    }
}
