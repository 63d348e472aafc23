package io.muster.service.workflow;

import java.time.Instant;

/**
 * One recorded step of an execution. An activity appears when its first attempt has ended.
 *
 * @param slot its position in the journal, from 0
 * @param kind what the code asked for
 * @param name the name of the activity, signal or child workflow; the slots for {@link Kind#ANY}; otherwise empty
 * @param outcome how it ended
 * @param attempts the recorded attempts at an activity, otherwise 0
 * @param failure the latest failure, or empty
 * @param time the log time of its latest change
 */
public record HistoryEntry(
        int slot, Kind kind, String name, Outcome outcome, int attempts, String failure, Instant time) {
    /** The kinds of steps. */
    public enum Kind {
        /** An activity call. */
        ACTIVITY,
        /** A sleep or a timer. */
        TIMER,
        /** A wait for a signal. */
        SIGNAL,
        /** A child workflow. */
        CHILD,
        /** A wait for the first of some tasks. */
        ANY,
        /** A call that received the cancellation instead of running. */
        CANCEL
    }

    /** The outcomes of steps. */
    public enum Outcome {
        /** It has not ended. */
        PENDING,
        /** An attempt failed, and another follows. */
        RETRYING,
        /** It succeeded. */
        OK,
        /** It failed, or a wait has set aside a signal of another type. */
        FAILED,
        /** No signal came in time. */
        TIMED_OUT,
        /** A cancellation or the end of the execution ended it. */
        CANCELLED
    }
}
