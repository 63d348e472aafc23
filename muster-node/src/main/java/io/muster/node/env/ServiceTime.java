package io.muster.node.env;

import io.muster.apply.NodeClock;
import io.muster.codes.NodeCodes;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * Keeps the log time of the services running while it is ahead of this node's clock, as it is after a wrong clock was
 * corrected. Log time cannot go back, so it follows the monotonic clock and keeps its lead.
 *
 * <p>All groups of the services share this time, because they pass deadlines to each other. Thread-safe.
 */
public final class ServiceTime {

    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final GroupTimes groups = new GroupTimes();
    private volatile Reading latest;

    /**
     * A log time, and the monotonic time at which this node saw it.
     *
     * @param runs whether log time advances by itself, because it has been far enough ahead of the clock
     */
    private record Reading(long millis, long seenAt, boolean runs) {}

    /** Creates a time that follows the clock. */
    public ServiceTime(InstantSource clock, LongSupplier nanoTime) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.latest = new Reading(0, nanoTime.getAsLong(), false);
    }

    /** Records the log time that a group of the services has reached. Only the event loop calls this method. */
    public void follow(long logMillis) {
        Reading known = latest;
        long reached = runningTime(known);
        long wall = clock.millis();
        long lead = Math.max(reached, logMillis) - wall;
        boolean runs = lead > (known.runs ? NodeClock.CAUGHT_UP_MILLIS : NodeClock.WRONG_MILLIS);
        if (logMillis > reached || runs != known.runs) {
            latest = new Reading(Math.max(reached, logMillis), nanoTime.getAsLong(), runs);
        }
        if (runs && !known.runs) {
            System.getLogger(NodeLogger.NAME)
                    .log(
                            Level.WARNING,
                            NodeCodes.CLOCK_DIFFERS + " the log time of the services is " + lead / 1000
                                    + " s ahead of this node's clock, so a clock is or was wrong. Their timers go on,"
                                    + " and times of day follow the present clock");
        }
    }

    /** Records the log time that a group of the application has reached. */
    public void followApplication(String group, long logMillis) {
        groups.follow(group, logMillis, clock.millis());
    }

    /** Returns the times of the application's groups, which do not run on. */
    public GroupTimes groups() {
        return groups;
    }

    /** Returns the time of day, or the running log time if that is later. */
    public long atLeast(long wallMillis) {
        Reading known = latest;
        return known.runs ? Math.max(wallMillis, runningTime(known)) : wallMillis;
    }

    private long runningTime(Reading reading) {
        return reading.millis + (reading.runs ? (nanoTime.getAsLong() - reading.seenAt) / 1_000_000 : 0);
    }
}
