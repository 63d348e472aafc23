package io.muster.cdi.extension.model;

/** The effect of a deployment problem, the mildest first. */
public enum Severity {
    /** The problem is only logged. */
    WARNING,
    /**
     * The code loses or forks data. That stops the deployment, unless the cluster runs that mistake already. It is
     * then listed as a problem.
     */
    HAZARD,
    /** The problem stops the deployment. */
    ERROR
}
