package io.muster.testing.checker;

/**
 * A documented invariant that a class checks. A test keeps the classes, the ids and the table of invariants consistent.
 */
public interface Invariant {
    /**
     * Which invariant this is.
     *
     * @return an id of the reliability page
     */
    String id();
}
