package io.muster.cdi.extension.model;

import java.util.Comparator;

/**
 * A problem found at deployment.
 *
 * @param code the error code
 * @param where the class, method, field or property
 * @param what the fault and its remedy
 * @param place the file and line, or empty if there is no source
 * @param cause a text that is equal for the problems that one change fixes
 */
record DeploymentProblem(String code, Severity severity, String where, String what, String place, String cause)
        implements Comparable<DeploymentProblem> {
    private static final Comparator<DeploymentProblem> ORDER = Comparator.comparing(DeploymentProblem::code)
            .thenComparing(DeploymentProblem::where)
            .thenComparing(DeploymentProblem::what)
            .thenComparing(DeploymentProblem::place)
            .thenComparing(DeploymentProblem::severity);

    @Override
    public int compareTo(DeploymentProblem other) {
        return ORDER.compare(this, other);
    }

    boolean is(String otherCode, String member) {
        return code.equals(otherCode) && where.equals(member);
    }

    DeploymentProblem with(Severity other, String text) {
        return new DeploymentProblem(code, other, where, text, place, cause);
    }

    @Override
    public String toString() {
        return code + " " + where + ": " + what + (place.isEmpty() ? "" : " (" + place + ")");
    }
}
