package io.muster.temporal;

import io.temporal.api.failure.v1.Failure;

/**
 * Fails the current workflow task, so that nothing of it is recorded and Temporal repeats it. The message is all that
 * Temporal keeps, so its prefix tells a parked run from a stalled one. Nodes of other versions read the
 * prefixes, so they are a stored format and must not change.
 */
final class Halt extends Error {
    static final String PARKED = "the workflow is parked: ";
    static final String STALLED = "the workflow waits for ";

    private static final long serialVersionUID = 1L;

    Halt(String prefix, String text) {
        super(prefix + text, null, false, false);
    }

    /** Returns the innermost message of a failed workflow task. */
    static String message(Failure failure) {
        return failure.hasCause() ? message(failure.getCause()) : failure.getMessage();
    }
}
