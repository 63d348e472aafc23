package io.muster.service.internal;

import io.muster.ApplyContext;

/** The latest restore or forced new cluster of a service group. It is recorded from command level 2. */
public final class Recoveries {
    /**
     * The lowest recovery number that is a time. Lower numbers come from Muster's first release, which counted from 1.
     */
    private static final long FIRST_NUMBER = 1_000_000;

    private static final long PER_MILLISECOND = 1024;

    private final Tables tables;
    private final Counter number;
    private final Counter millis;

    /** Declares the counters. */
    public Recoveries(Tables tables) {
        this.tables = tables;
        this.number = tables.counter("recovery");
        this.millis = tables.counter("recovered-at");
    }

    /**
     * Returns the number of the recovery before a term, or 0 if there was none or Muster's first release performed it.
     */
    public static long numberOf(long term) {
        long recovery = ApplyContext.recoveryOf(term);
        return recovery < FIRST_NUMBER ? 0 : recovery;
    }

    /** Records a recovery, and returns whether this entry is the first after it. */
    public boolean record(ApplyContext context) {
        long recovery = numberOf(context.term());
        if (recovery <= number.value() || tables.level() < Levels.RECOVERIES) {
            return false;
        }
        number.set(recovery);
        millis.set(context.time().toEpochMilli());
        return true;
    }

    /** Returns the log time of the first entry after the recovery, or 0 if there was no recovery. */
    public long millis() {
        return millis.value();
    }

    /**
     * Returns a number above those that a counter can have reached before the recovery, or 0 if there was none. It
     * assumes fewer than a million increments a second on average, and fits a JSON number.
     */
    public long floor() {
        return Math.max(number.value() * 1000, millis.value()) * PER_MILLISECOND;
    }
}
