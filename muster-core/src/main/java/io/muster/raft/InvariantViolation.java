package io.muster.raft;

/** Thrown when an invariant does not hold. The replica halts; callers must not catch this exception to continue. */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The id of the violated invariant, such as {@code S8}. */
    private final String name;

    /**
     * Creates an exception for a violated invariant.
     *
     * @param name id of the invariant
     * @param facts the observed values
     */
    public InvariantViolation(String name, String facts) {
        super(name + " violated: " + facts);
        this.name = name;
    }

    /**
     * Returns the id of the invariant.
     *
     * @return an id such as {@code S8}
     */
    public String name() {
        return name;
    }
}
