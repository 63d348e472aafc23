package io.muster.node.clock;

import io.muster.apply.NodeClock;
import io.muster.codes.NodeCodes;
import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Tracks the log times that are far ahead of this node's clock, as they are after a wrong clock was corrected.
 *
 * <p>The log time of the services cannot go back, so it follows the monotonic clock and keeps its lead. All their
 * groups share that time, because they pass deadlines to each other.
 *
 * <p>The log time of an application's group stands still. Its code relies on a time that does not decrease, so only an
 * operator may set it back. Thread-safe.
 */
public final class GroupTimes {
    /** The most groups that are tracked. Deleted groups are never reported again, so the table starts over then. */
    private static final int GROUPS_MAX = 100_000;

    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final Map<String, Ahead> groups = new ConcurrentHashMap<>();
    private volatile Reading latest;

    /**
     * A log time, and the monotonic time at which this node saw it.
     *
     * @param runs whether log time advances by itself, because it has been far enough ahead of the clock
     */
    private record Reading(long millis, long seenAt, boolean runs) {}

    private record Ahead(long logMillis, boolean accepted) {}

    /** Creates times that follow the clock. */
    public GroupTimes(InstantSource clock, LongSupplier nanoTime) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.latest = new Reading(0, nanoTime.getAsLong(), false);
    }

    /** Records the log time that a group of the services has reached. Only the event loop calls this method. */
    public void followService(long logMillis) {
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
        if (groups.size() > GROUPS_MAX) {
            groups.clear();
        }
        if (logMillis - clock.millis() > NodeClock.WRONG_MILLIS) {
            groups.merge(group, new Ahead(logMillis, false), (old, next) -> old.logMillis == logMillis ? old : next);
        } else {
            groups.remove(group);
        }
    }

    /** Returns whether an operator has allowed the next write of a group to set back this log time. */
    public boolean maySetBack(String group, long logMillis) {
        Ahead known = groups.get(group);
        return known != null && known.accepted && known.logMillis == logMillis;
    }

    public void accept() {
        groups.replaceAll((_, known) -> new Ahead(known.logMillis, true));
    }

    public Map<String, Long> unaccepted() {
        Map<String, Long> found = new TreeMap<>();
        groups.forEach((group, known) -> {
            if (!known.accepted) {
                found.put(group, known.logMillis);
            }
        });
        return found;
    }

    /** Returns the time of day, or the running log time of the services if that is later. */
    public long ofServices(long wallMillis) {
        Reading known = latest;
        return known.runs ? Math.max(wallMillis, runningTime(known)) : wallMillis;
    }

    private long runningTime(Reading reading) {
        return reading.millis + (reading.runs ? (nanoTime.getAsLong() - reading.seenAt) / 1_000_000 : 0);
    }
}
