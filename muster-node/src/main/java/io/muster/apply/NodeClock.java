package io.muster.apply;

import java.util.Map;

/** What the services know of their node's time. Thread-safe. */
public interface NodeClock {
    /** How far a time must be ahead of the clock to count as wrong. Ordinary skew causes less. */
    long WRONG_MILLIS = 60_000;

    /** The lead at which the clock counts as having caught up with log time. */
    long CAUGHT_UP_MILLIS = 5_000;

    /** Returns the time of day without a recent forward step, or that of the voters if this node disagrees. */
    long timeOfDay();

    /** Returns the milliseconds by which the log time of the services is ahead of the time of day. */
    long lead();

    /** Returns the size of a forward step of the clock that this node does not follow yet, or 0. */
    long ignoredStep();

    /** Returns the log time of each group of the application in which it is far ahead, and so stands still. */
    Map<String, Long> groupsAhead();

    /** Records that an operator has declared the present clock to be right. */
    void accept();

    /** Returns the number of calls of {@link #accept}. */
    int acceptances();
}
