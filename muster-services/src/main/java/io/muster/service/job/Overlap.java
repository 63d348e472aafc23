package io.muster.service.job;

/** What a stored schedule does with an occurrence whose predecessor has not ended. */
public enum Overlap {
    /** Skips it. Of the occurrences that fall into an outage, only the latest starts. */
    SKIP,
    /** Starts it when the predecessor has ended. */
    QUEUE,
    /** Starts it at its time. */
    ALLOW
}
