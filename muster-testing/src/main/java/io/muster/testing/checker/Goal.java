package io.muster.testing.checker;

/** A liveness invariant: a condition that must become true after the faults have ended. */
public interface Goal extends Invariant {
    /** Describes the goal for a timeout message. */
    String what();

    /** Returns whether the goal is reached. It then stays reached until the next fault. */
    boolean reached();
}
