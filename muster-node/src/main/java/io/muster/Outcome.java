package io.muster;

/**
 * Whether the command of a failed call may have been applied. Every {@link MusterException} has an outcome; that of a
 * read is always definite.
 */
public enum Outcome {
    /**
     * The command was not applied and never will be. The only exception is {@link ApplicationFailedException}, which is
     * the known result of an applied command. This describes the current call only: an earlier call with the same id or
     * key that ended as {@link #UNKNOWN} may still have been applied.
     */
    DEFINITE,
    /** The command may have been applied, or may be applied later. A retry with the same command id or key is safe. */
    UNKNOWN
}
