package io.muster.service.workflow.internal;

import java.time.Duration;

/**
 * Decides how many attempts of one activity may run on a node, from samples of their threads. The limit grows while
 * the attempts wait for anything but the database, and falls when they exhaust a connection pool. Not thread-safe.
 */
final class ConcurrencyLimit {
    /** Well below the 30 s for which common pools let a request wait, so one attempt too many fails no request. */
    private static final Duration SHORT_ATTEMPT = Duration.ofSeconds(5);

    private static final Duration CAUTION = Duration.ofMinutes(1);
    private static final Duration CAUTIOUS_STEP = Duration.ofSeconds(1);

    private final int initial;
    private final int processors;
    private int value;
    private boolean hasFinished;
    private boolean turnsOver;
    private boolean cautious;
    private long exhaustedAt;
    private long changedAt;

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
        if (poolExhausted && sample.awaitingPool + sample.inCall > 0) {
            // The rest of the pool is for the application's requests.
            value = Math.clamp((sample.running - sample.awaitingPool) * 3L / 4, 1, value);
            cautious = true;
            exhaustedAt = now;
            changedAt = now;
        } else if (!queued) {
            // The next burst starts slowly again, because the database may be slower by then.
            int enough = Math.max(initial, 2 * sample.running);
            value = cautious ? Math.min(value, enough) : Math.clamp(value, initial, enough);
        } else if (!cautious || now - changedAt >= CAUTIOUS_STEP.toNanos()) {
            int least = cautious ? value + (turnsOver ? 1 : 0) : Math.max(value, initial);
            value = Math.max(least, grown(sample, inCallOnNode));
            turnsOver = false;
            changedAt = now;
        }
    }

    private int grown(Sample sample, int inCallOnNode) {
        int settled = sample.settled;
        if (sample.inCall == 0) {
            return cautious ? settled + Math.max(1, settled / 2) : Math.max(2 * settled, hasFinished ? processors : 0);
        }
        int wanted = cautious ? sample.running + 1 : 2 * settled;
        // Long calls must not probe for the pool's size: they would hold all its connections for long.
        return turnsOver ? wanted : Math.min(wanted, (int) ((long) sample.running * initial / inCallOnNode));
    }
}
