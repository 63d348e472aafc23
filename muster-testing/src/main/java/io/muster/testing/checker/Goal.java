package io.muster.testing.checker;

/** A liveness invariant: a condition that must become true after the faults have ended. */
public interface Goal extends Invariant {
    /** Returns a description of the awaited condition, for the error message if it does not hold in time. */
    String what();

    /** Returns whether the goal is reached. It then stays reached until the next fault. */
    boolean reached();
}
