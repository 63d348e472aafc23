package io.muster.service.internal.coordination;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;

/** The commands of rate limiters. */
public sealed interface RateCommand extends CoordinationCommand {
    /** Reserves permits at the earliest time that the rate allows, unless that is more than {@code waitMillis} away. */
    @Added(level = Levels.RATES_AND_TASKS)
    record Reserve(String name, int limit, long periodMillis, int permits, long waitMillis) implements RateCommand {}

    /** Like {@link Reserve}, but also accepted while the limiter is in use with other periods. */
    @Added(level = Levels.RATE_PERIODS)
    record AddPeriod(Reserve reserve) implements RateCommand {}

    /**
     * Like {@link AddPeriod}, for a table of {@code tableSize} limiters. A limiter that it has no room for may use the
     * reserve of its rate.
     */
    @Added(level = Levels.NO_LOCK_OUTS)
    record BeyondTable(Reserve reserve, int tableSize) implements RateCommand {}
}
