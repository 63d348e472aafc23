package io.muster.cdi.extension.model;

/** The effect of a deployment problem, the mildest first. */
public enum Severity {
    /** The problem can neither fork nor lose data. It is always only logged. */
    ADVICE,
    /** The code may lose or fork data. In a class of the application, that has the effect of a hazard. */
    WARNING,
    /** The code loses or forks data. That stops the deployment, except under {@code warn} or after a review. */
    HAZARD,
    /** The problem stops the deployment. */
    ERROR
}
