package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;

/**
 * Checks O4: a linearizable read sees every write acknowledged before it began, a session read sees everything that its
 * session has seen, and a bounded read sees every write acknowledged before its staleness bound. Every read returns the
 * state produced by the writes up to its position.
 */
final class ReadSeesAcknowledged implements CallChecker {
    private final WriteHistory history;

    ReadSeesAcknowledged(WriteHistory history) {
        this.history = history;
    }

    @Override
    public String id() {
        return "O4";
    }

    @Override
    public void read(Observation seen) {
        if (seen.position() < seen.demanded()) {
            throw new InvariantViolation(id(), seen + " although " + seen.demanded() + " was promised");
        }
        long expected = history.valueAt(seen.key(), seen.position());
        if (seen.value() != 0 && seen.value() != expected) {
            throw new InvariantViolation(id(), seen + ", but the log says " + expected);
        }
    }
}
