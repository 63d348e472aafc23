package io.muster.service.internal;

import io.muster.ApplyContext;

/**
 * Records the latest recovery of a service group, that is, a restore or a forced new cluster. Requires command level 2.
 */
public final class Recoveries {
    /** The lowest recovery number that is a timestamp. Muster's first release counted recoveries from 1 instead. */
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

    /** Records a new recovery if the entry's term shows one, and returns whether it did. */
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
     * Returns a number above any that a counter can have reached before the recovery, or 0 if there was no recovery.
     * This assumes fewer than a million increments a second on average. The result fits a JSON number.
     */
    public long floor() {
        return Math.max(number.value() * 1000, millis.value()) * PER_MILLISECOND;
    }
}
