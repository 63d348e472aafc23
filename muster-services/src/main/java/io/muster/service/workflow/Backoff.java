package io.muster.service.workflow;

/** How the delay between the attempts at an activity grows. */
public enum Backoff {
    /** It doubles after each attempt, up to the largest delay or the first one, whichever is longer. */
    EXPONENTIAL,
    /** It stays the same. */
    CONSTANT
}
