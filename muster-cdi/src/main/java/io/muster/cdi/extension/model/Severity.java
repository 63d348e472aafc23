package io.muster.cdi.extension.model;

/** The effect of a deployment problem, the mildest first. */
public enum Severity {
    /** The problem is only logged. */
    WARNING,
    /**
     * The code loses or forks data, but an earlier version of Muster deployed it. It must not create a cluster. An
     * existing cluster keeps starting, and lists the problem.
     */
    HAZARD,
    /** The problem stops the deployment. */
    ERROR
}
