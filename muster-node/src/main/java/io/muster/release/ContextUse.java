package io.muster.release;

/** Whether a query uses the request or the thread of its caller. */
public enum ContextUse {
    NONE,
    /** The query runs on a copy of the state if there can be one, and otherwise on another node. */
    POSSIBLE,
    /** The query runs on a copy of the state, or fails. */
    CERTAIN
}
