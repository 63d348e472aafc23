package io.muster.testing.checker;

/** A liveness invariant: a condition that must become true after the faults have ended. */
public interface Goal extends Invariant {
    /** Returns a description of the awaited condition, for the error message if it does not hold in time. */
    String what();

    /**
     * Returns whether this liveness condition holds. Once it holds, it keeps holding until the simulation injects
     * another fault.
     */
    boolean reached();
}
