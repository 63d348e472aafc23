package io.muster.testing;

import io.muster.raft.InvariantViolation;

/**
 * A failure found by a simulation. The message names the violated invariant, the command that reproduces it and the
 * last events.
 */
public final class SimFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    /** The id of the violated invariant, or the class of the exception. */
    private final String id;

    SimFailure(String report, Throwable cause) {
        super(report, cause);
        id = idOf(cause);
    }

    /**
     * Returns a short identifier by which two failures can be compared.
     *
     * @return id of the violated invariant, such as {@code S7}, or the class of the exception
     */
    public String id() {
        return id;
    }

    static String idOf(Throwable broken) {
        return broken instanceof InvariantViolation violation
                ? violation.name()
                : broken.getClass().getSimpleName();
    }
}
