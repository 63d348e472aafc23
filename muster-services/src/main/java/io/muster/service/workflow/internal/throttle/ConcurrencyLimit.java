package io.muster.service.workflow.internal.throttle;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides how many attempts of one activity may run on a node, from samples of their threads. The limit grows while
 * the attempts wait for anything but the database, and falls when they exhaust a connection pool. Not thread-safe.
 */
final class ConcurrencyLimit {
    /**
     * An attempt below this duration counts as short. Common pools let a request wait 30 s, so one short attempt too
     * many fails no request.
     */
    private static final Duration SHORT_ATTEMPT = Duration.ofSeconds(5);

    private static final Duration CAUTION = Duration.ofMinutes(1);
    private static final Duration CAUTIOUS_STEP = Duration.ofSeconds(1);

    /** How long the pool must stay exhausted, with no call in progress, to show that attempts hold connections. */
    private static final Duration HOLDING_EVIDENCE = Duration.ofSeconds(1);

    private static final Duration HOLDING_MEMORY = Duration.ofMinutes(10);
    /**
     * The fewest blocked attempts that count as holding the pool. Fewer hardly fill a pool, and a lasting limit derived
     * from them could stop the activity.
     */
    private static final int HOLDERS_MIN = 4;

    private final int initial;
    private final int processors;
    private int value;
    private boolean hasFinished;
    private boolean turnsOver;
    private boolean cautious;
    private long exhaustedAt;
    private long changedAt;
    /** Since when the pool has been exhausted although no attempt is in a call, or null. */
    private @Nullable Long unexplainedSince;
    /** The most attempts seen blocked since {@code unexplainedSince}. The count falls if other code holds the pool. */
    private int mostBlocked;
    /** When the attempts were last found to hold connections between JDBC calls, or null. */
    private @Nullable Long holdingAt;
    /** The limit that leaves a part of the pool free while the attempts hold connections between JDBC calls. */
    private int holdingLimit;

    /**
     * The running attempts of an activity.
     *
     * @param running their number
     * @param awaitingPool those that wait for a connection
     * @param inCall those that are in a call of the driver
     * @param settled those that are blocked or have run for long, including the two former kinds
     *
     */
    record Sample(int running, int awaitingPool, int inCall, int settled) {}

    ConcurrencyLimit(int initial, int processors) {
        this.initial = initial;
        this.processors = processors;
        this.value = initial;
    }

    int value() {
        return value;
    }

    /** Reports the end of an attempt. */
    void finished(Duration took) {
        hasFinished = true;
        turnsOver = took.compareTo(SHORT_ATTEMPT) < 0;
    }

    /**
     * Adapts the limit to a sample.
     *
     * @param queued whether the limit holds further attempts back
     * @param poolExhausted whether an attempt of any activity waits for a connection
     * @param inCallOnNode the attempts of all activities that are in a call of the driver
     */
    void adapt(Sample sample, boolean queued, boolean poolExhausted, int inCallOnNode, long now) {
        cautious &= now - exhaustedAt < CAUTION.toNanos();
        detectHolding(sample, inCallOnNode, now);
        if (poolExhausted && sample.awaitingPool + sample.inCall > 0) {
            // Lowers the limit to three quarters of the attempts that are not waiting, to leave connections for the
            // application's requests.
            value = Math.clamp((sample.running - sample.awaitingPool) * 3L / 4, 1, value);
            cautious = true;
            exhaustedAt = now;
            changedAt = now;
        } else if (!queued) {
            // Shrinks an unused limit, so that the next burst starts slowly. The database may be slower by then.
            int enough = Math.max(initial, 2 * sample.running);
            value = cautious ? Math.min(value, enough) : Math.clamp(value, initial, enough);
        } else if (!cautious || now - changedAt >= CAUTIOUS_STEP.toNanos()) {
            int least = cautious ? value + (turnsOver ? 1 : 0) : Math.max(value, initial);
            value = Math.max(least, grown(sample, inCallOnNode));
            turnsOver = false;
            changedAt = now;
        }
        if (holdingAt != null) {
            value = Math.min(value, holdingLimit);
        }
    }

    /**
     * Concludes that the blocked attempts hold the connections if others wait for the pool and no attempt is in a
     * database call.
     */
    private void detectHolding(Sample sample, int inCallOnNode, long now) {
        int blocked = sample.settled - sample.awaitingPool;
        boolean unexplained = sample.awaitingPool > 0 && inCallOnNode == 0;
        mostBlocked = unexplained ? Math.max(mostBlocked, blocked) : 0;
        if (!unexplained) {
            unexplainedSince = null;
        } else if (unexplainedSince == null) {
            unexplainedSince = now;
        } else if (now - unexplainedSince >= HOLDING_EVIDENCE.toNanos()) {
            // If all attempts wait for the pool, none holds it: the database is down or other code has the connections.
            holdingAt = blocked > 0 && mostBlocked >= HOLDERS_MIN ? Long.valueOf(now) : null;
            holdingLimit = mostBlocked * 3 / 4;
        }
        if (holdingAt != null && now - holdingAt >= HOLDING_MEMORY.toNanos()) {
            holdingAt = null;
        }
    }

    private int grown(Sample sample, int inCallOnNode) {
        int settled = sample.settled;
        if (sample.inCall == 0) {
            return cautious ? settled + Math.max(1, settled / 2) : Math.max(2 * settled, hasFinished ? processors : 0);
        }
        int wanted = cautious ? sample.running + 1 : 2 * settled;
        // Only short attempts may raise the limit until the pool runs out. Long ones would tie up all connections.
        return turnsOver ? wanted : Math.min(wanted, (int) ((long) sample.running * initial / inCallOnNode));
    }
}
