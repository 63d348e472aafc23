package io.muster.service.workflow;

/**
 * Thrown in workflow code when the last attempt at an activity has failed. It is the same in every replay. Its causes
 * represent the activity's exception and that exception's causes, with their messages and stack traces.
 *
 * <p>The code gets a copy of the activity's own exception instead, if the nearest {@code catch} clause that matches
 * either of the two would not catch this one.
 */
public final class ActivityFailedException extends WorkflowFailure {
    private static final long serialVersionUID = 1L;

    /** The name of the activity. */
    private final String activity;

    /** The class name of the last exception. */
    private final String failureType;

    /** The number of attempts. */
    private final int attempts;

    /**
     * Creates the exception.
     *
     * @param activity the name of the activity
     * @param failureType the class name of the last exception
     * @param reason its message
     * @param attempts the number of attempts
     */
    public ActivityFailedException(String activity, String failureType, String reason, int attempts) {
        super("activity '" + activity + "' failed in attempt " + attempts + ": " + failureType + ": " + reason);
        this.activity = activity;
        this.failureType = failureType;
        this.attempts = attempts;
    }

    /** {@return the name of the activity} */
    public String activity() {
        return activity;
    }

    /** {@return the class name of the last exception; {@code java.util.concurrent.TimeoutException} for a timeout} */
    public String failureType() {
        return failureType;
    }

    /** {@return the number of attempts} */
    public int attempts() {
        return attempts;
    }
}
