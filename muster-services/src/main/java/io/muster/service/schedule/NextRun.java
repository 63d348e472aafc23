package io.muster.service.schedule;

/** The time from which a schedule computes its next occurrence. */
public enum NextRun {
    /** The previous occurrence, however long its run took. */
    FROM_SCHEDULE,
    /** The end of the previous run, so a long run causes no misfire. */
    FROM_END
}
