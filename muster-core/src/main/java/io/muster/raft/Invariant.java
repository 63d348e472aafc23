package io.muster.raft;

import java.util.function.Supplier;

/** Invariant checks that are always enabled, also in production. A replica that violates an invariant halts. */
public final class Invariant {
    private Invariant() {}

    /**
     * Checks an invariant.
     *
     * @param holds the condition
     * @param name id of the invariant, such as {@code S8}
     * @param facts describes the observed values; evaluated only on failure
     * @throws InvariantViolation if it does not hold
     */
    public static void check(boolean holds, String name, Supplier<String> facts) {
        if (!holds) {
            throw new InvariantViolation(name, facts.get());
        }
    }
}
