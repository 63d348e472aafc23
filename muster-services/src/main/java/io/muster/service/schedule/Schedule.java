package io.muster.service.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * When a scheduled task runs, and what happens to missed occurrences. Instances are immutable.
 *
 * <pre>{@code
 * Schedule.cron("0 30 2 * * *", ZoneId.of("Europe/Oslo")).withMisfire(Misfire.ALL)
 * }</pre>
 */
public final class Schedule {
    private static final Duration RATE_MAX = Duration.ofDays(3660);

    private final Function<Instant, Optional<Instant>> times;
    private final String description;
    private final Misfire misfire;
    private final Duration skipIfOlderThan;
    private final NextRun nextRun;
    private final boolean rerun;
    private final boolean runAtOnce;

    private Schedule(
            Function<Instant, Optional<Instant>> times,
            String description,
            Misfire misfire,
            Duration skipIfOlderThan,
            NextRun nextRun,
            boolean rerun,
            boolean runAtOnce) {
        this.times = times;
        this.description = description;
        this.misfire = Objects.requireNonNull(misfire, "misfire");
        this.skipIfOlderThan = skipIfOlderThan;
        this.nextRun = Objects.requireNonNull(nextRun, "nextRun");
        this.rerun = rerun;
        this.runAtOnce = runAtOnce;
    }

    private static Schedule of(Function<Instant, Optional<Instant>> times, String description) {
        return new Schedule(times, description, Misfire.LATEST, Duration.ofDays(1), NextRun.FROM_SCHEDULE, true, false);
    }

    /**
     * {@return a schedule for a cron expression in UTC}
     *
     * @param expression see {@link #cron(String, ZoneId)}
     */
    public static Schedule cron(String expression) {
        return cron(expression, ZoneId.of("UTC"));
    }

    /**
     * {@return a schedule for a cron expression}
     *
     * @param expression {@code [second] minute hour day-of-month month day-of-week [year]}; the year needs the second
     * @param zone the zone of the times
     * @throws IllegalArgumentException if the expression is not valid; the message names the field
     */
    public static Schedule cron(String expression, ZoneId zone) {
        Cron cron = Cron.parse(expression);
        return of(after -> cron.next(after, zone), "cron " + cron + " " + zone.getId());
    }

    /**
     * {@return a schedule with a fixed rate, whose first run is one period after the cluster first sees it}
     *
     * @param period 1 millisecond to 10 years
     */
    public static Schedule every(Duration period) {
        if (period.compareTo(Duration.ofMillis(1)) < 0 || period.compareTo(RATE_MAX) > 0) {
            throw new IllegalArgumentException("a period of " + period + ": use 1ms to 3660d");
        }
        Duration whole = period.truncatedTo(ChronoUnit.MILLIS);
        return of(
                after -> Optional.of(after.plus(whole)),
                "every " + whole.toString().substring(2).toLowerCase(Locale.ROOT));
    }

    /**
     * {@return a copy with another misfire policy}
     *
     * @param policy {@link Misfire#LATEST} by default
     */
    public Schedule withMisfire(Misfire policy) {
        return new Schedule(times, description, policy, skipIfOlderThan, nextRun, rerun, runAtOnce);
    }

    /**
     * {@return a copy that skips occurrences that are later than a limit, under every misfire policy}
     *
     * @param limit positive; one day by default
     */
    public Schedule withSkipIfOlderThan(Duration limit) {
        if (!limit.isPositive()) {
            throw new IllegalArgumentException("skipIfOlderThan of " + limit + " skips every run: use a positive time");
        }
        return new Schedule(times, description, misfire, limit, nextRun, rerun, runAtOnce);
    }

    /**
     * {@return a copy that computes its next occurrence from another time}
     *
     * @param from {@link NextRun#FROM_SCHEDULE} by default
     */
    public Schedule withNextRun(NextRun from) {
        return new Schedule(times, description, misfire, skipIfOlderThan, from, rerun, runAtOnce);
    }

    /**
     * {@return a copy that does or does not repeat a run whose node failed}
     *
     * @param repeat true, the default, for at most three attempts; false to record such a run as lost
     */
    public Schedule withRerun(boolean repeat) {
        return new Schedule(times, description, misfire, skipIfOlderThan, nextRun, repeat, runAtOnce);
    }

    /**
     * {@return a copy of a fixed rate whose first run does or does not wait for a period} The first run is that of the
     * cluster: a restart or a deployment adds none.
     *
     * @param atOnce true to run as soon as the cluster first sees the schedule; false by default
     * @throws IllegalArgumentException if it is true for a cron expression
     */
    public Schedule withRunAtOnce(boolean atOnce) {
        if (atOnce && description.startsWith("cron ")) {
            throw new IllegalArgumentException(
                    "runAtOnce needs a period. Use every in place of cron, or remove runAtOnce");
        }
        return new Schedule(times, description, misfire, skipIfOlderThan, nextRun, rerun, atOnce);
    }

    /**
     * {@return the first occurrence after a time; empty if there is none}
     *
     * @param after the exclusive lower bound; for a fixed rate, the previous occurrence
     */
    public Optional<Instant> next(Instant after) {
        return times.apply(after);
    }

    /** {@return the misfire policy} */
    public Misfire misfire() {
        return misfire;
    }

    /** {@return the lateness beyond which an occurrence is skipped} */
    public Duration skipIfOlderThan() {
        return skipIfOlderThan;
    }

    /** {@return the time from which the next occurrence is computed} */
    public NextRun nextRun() {
        return nextRun;
    }

    /** {@return whether a run whose node failed is repeated} */
    public boolean rerun() {
        return rerun;
    }

    /** {@return whether the first run is due as soon as the cluster first sees the schedule} */
    public boolean runAtOnce() {
        return runAtOnce;
    }

    /** {@return the times, such as {@code every 5m} or {@code cron 0 30 2 * * * Europe/Oslo}} */
    @Override
    public String toString() {
        return description;
    }
}
