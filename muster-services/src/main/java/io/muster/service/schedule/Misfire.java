package io.muster.service.schedule;

/** What a schedule does with occurrences that fell due during a long run, a fail-over or an outage. */
public enum Misfire {
    /** Runs the latest one and skips the others. */
    LATEST,
    /** Runs each one, in order. */
    ALL,
    /** Skips every one that is more than 5 seconds late. */
    SKIP
}
