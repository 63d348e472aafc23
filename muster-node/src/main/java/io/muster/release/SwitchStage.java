package io.muster.release;

/**
 * How far the log of a group has come in a switch. {@link ReleaseLedger#stage} derives it, and it is never stored. The
 * {@linkplain io.muster.release package comment} has the transitions.
 */
public enum SwitchStage {
    /** No switch has ever begun. */
    NONE,
    /** Every switch so far was aborted, so no release is active. */
    UNOPENED,
    /** A release is active, and no switch is under way. */
    ACTIVE,
    /** A replica copies the precopy into the log, while writes continue. */
    PREPARING,
    /** The log holds the whole precopy. Writes continue. */
    PREPARED,
    /** Writes pause. The log holds neither the whole base nor the whole first state. */
    SEALED,
    /** Writes pause. The log holds the first state, but not the whole base. */
    HAS_FIRST,
    /** Writes pause. The log holds the base, which suffices for a target that needs no first state. */
    HAS_BASE,
    /** Writes pause. The log holds the base and the first state. */
    HAS_BOTH;

    /** Returns whether the log holds the whole base, so that the target may open. */
    public boolean hasBase() {
        return this == HAS_BASE || this == HAS_BOTH;
    }
}
