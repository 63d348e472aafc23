package io.muster.testing.checker;

/**
 * A documented invariant that a class checks. A test keeps the classes, the ids and the table of invariants consistent.
 */
public interface Invariant {
    /** Returns the id under which the manual lists this invariant, such as {@code S7}. */
    String id();
}
