package io.muster.service.workflow;

/** What {@link Workflows#startAll} has done with one key. */
public enum StartOutcome {
    /** The execution is new. */
    CREATED,
    /** An execution with this key and an equal input exists. */
    EXISTS,
    /** Nothing was started: the key has another input, or a closed execution that the options refuse. */
    CONFLICT
}
