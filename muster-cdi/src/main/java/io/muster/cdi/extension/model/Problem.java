package io.muster.cdi.extension.model;

import java.util.Comparator;

/**
 * An error or warning found at deployment.
 *
 * @param number the problem code without its prefix
 * @param warning whether the deployment continues
 * @param where the class, method, field or property
 * @param what the fault and its remedy
 */
record Problem(int number, boolean warning, String where, String what) implements Comparable<Problem> {
    private static final Comparator<Problem> ORDER = Comparator.comparingInt(Problem::number)
            .thenComparing(Problem::where)
            .thenComparing(Problem::what)
            .thenComparing(Problem::warning);

    @Override
    public int compareTo(Problem other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return "MUSTER-%04d %s: %s".formatted(number, where, what);
    }
}
