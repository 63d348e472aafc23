package io.muster.cdi.extension.model;

/** The effect of a deployment problem, the mildest first. */
public enum Severity {
    /** The problem can neither fork nor lose data. It is always only logged. */
    ADVICE,
    /** A warning of the second set, which stops the deployment only under {@code strict-2}. */
    WARNING_2,
    /** A warning of the first set, which stops the deployment under {@code strict} too. That set never grows. */
    WARNING,
    /** The code loses or forks data. That stops the deployment, except under {@code warn} or after a review. */
    HAZARD,
    /** The problem stops the deployment. */
    ERROR
}
