package io.muster;

/**
 * Whether the command of a failed call has been applied. Every {@link MusterException} has an outcome; that of a read
 * is definite.
 */
public enum Outcome {
    /**
     * The call has changed nothing, and never will. This describes the current call only: an earlier call with the same
     * id or key that ended as {@link #UNKNOWN} may still have been applied.
     */
    DEFINITE,
    /** The command may have been applied, or may be applied later. A retry with the same command id or key is safe. */
    UNKNOWN,
    /**
     * The command was applied, but the caller cannot get its result or its exception. Do not repeat the call: a retry
     * with the same command id or key fails in the same way, and any other is applied again.
     */
    APPLIED
}
