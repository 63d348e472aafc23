package io.muster;

import io.muster.codes.NodeCodes;
import java.util.List;

/**
 * Thrown when the application or its configuration is invalid; lists all problems. The outcome is definite: nothing was
 * started. A retry fails in the same way until the problems are fixed.
 */
public class DeploymentRejectedException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.DEPLOYMENT_REJECTED;

    private final String[] problems;

    /**
     * Creates an exception that lists the given problems.
     *
     * @param problems one message per problem, each starting with its code
     */
    public DeploymentRejectedException(List<String> problems) {
        super(CODE, Outcome.DEFINITE, false, text(problems), null);
        this.problems = problems.toArray(String[]::new);
    }

    private static String text(List<String> problems) {
        return problems.size() + (problems.size() == 1 ? " problem" : " problems")
                + " to fix before this can start:\n  " + String.join("\n  ", problems);
    }

    /** Omits the stack trace, which does not help the user and which containers would print before the problems. */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // changes nothing
    public Throwable fillInStackTrace() {
        return this;
    }

    /** {@return one message per problem, each starting with its code} */
    public List<String> problems() {
        return List.of(problems);
    }
}
