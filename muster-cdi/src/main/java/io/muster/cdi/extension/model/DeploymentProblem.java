package io.muster.cdi.extension.model;

import java.util.Comparator;

/**
 * An error or warning found at deployment.
 *
 * @param code the error code
 * @param warning whether the deployment continues
 * @param where the class, method, field or property
 * @param what the fault and its remedy
 */
record DeploymentProblem(String code, boolean warning, String where, String what)
        implements Comparable<DeploymentProblem> {
    private static final Comparator<DeploymentProblem> ORDER = Comparator.comparing(DeploymentProblem::code)
            .thenComparing(DeploymentProblem::where)
            .thenComparing(DeploymentProblem::what)
            .thenComparing(DeploymentProblem::warning);

    @Override
    public int compareTo(DeploymentProblem other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return code + " " + where + ": " + what;
    }
}
