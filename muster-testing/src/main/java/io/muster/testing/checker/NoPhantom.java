package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.testing.checker.WriteHistory.Effect;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks O1: every observed value comes from a write that was attempted. */
final class NoPhantom implements CallChecker {
    private final WriteHistory history;

    NoPhantom(WriteHistory history) {
        this.history = history;
    }

    @Override
    public String id() {
        return "O1";
    }

    /**
     * Throws {@link InvariantViolation} unless a client has issued the write with this serial number. The check runs
     * for every log entry, so {@code what} builds the failure message only when it is needed.
     */
    private void demand(long serial, Supplier<String> what) {
        if (history.attempt(serial) == null) {
            throw new InvariantViolation(id(), what.get() + ", but no client issued write " + serial);
        }
    }

    @Override
    public void executed(NodeView node, Effect effect, @Nullable Effect known) {
        demand(effect.serial(), () -> node.name() + " applies " + effect);
    }

    @Override
    public void acknowledged(long serial, long index, long before) {
        demand(serial, () -> "an acknowledgement names " + index);
        if (before != 0) {
            demand(before, () -> "write " + serial + " is told that it replaced " + before);
        }
    }

    @Override
    public void failed(long serial) {
        demand(serial, () -> "a DEFINITE failure is returned");
    }

    @Override
    public void unknown(long serial) {
        demand(serial, () -> "an UNKNOWN failure is returned");
    }

    @Override
    public void read(Observation seen) {
        if (seen.value() != 0) {
            demand(seen.value(), seen::toString);
        }
    }
}
