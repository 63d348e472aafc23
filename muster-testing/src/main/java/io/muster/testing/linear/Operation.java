package io.muster.testing.linear;

/**
 * One call in a history. Times may come from any clock that all callers share. If one operation returns at the same
 * time as another is called, the two are concurrent.
 *
 * @param process number of the caller; informational only
 * @param action the request
 * @param called time of the call, taken before the request was sent
 * @param returned time of the return, taken after the response arrived; {@link #NEVER} if none did
 * @param outcome how it ended
 */
public record Operation(int process, Action action, long called, long returned, Outcome outcome) {
    /** The return time of a call that was still in flight when the history ended. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * Checks that the call did not return before it began, and that a call that never returned has an unknown outcome.
     */
    public Operation {
        if (returned < called) {
            throw new IllegalArgumentException("'" + action + "' called at " + called + " returned earlier, at "
                    + returned + ": take both times from the same clock");
        }
        if (returned == NEVER && !(outcome instanceof Outcome.Unknown)) {
            throw new IllegalArgumentException(
                    "'" + action + "' never returned, so its outcome is unknown, not " + outcome);
        }
    }

    /** Returns the operation in the text format of a history. */
    @Override
    public String toString() {
        return HistoryText.of(this);
    }
}
