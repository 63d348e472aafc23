package io.muster.service.workflow.internal;

/** Ends an attempt of a job that Muster repeats after a pause, without counting it. */
public final class StalledAttempt extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the signal for a temporary failure. */
    public StalledAttempt(RuntimeException cause) {
        super(cause.getMessage(), cause, false, false);
    }
}
