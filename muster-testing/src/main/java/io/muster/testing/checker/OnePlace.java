package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.testing.checker.WriteHistory.Effect;
import org.jspecify.annotations.Nullable;

/**
 * Checks O2: request serials and log positions correspond one to one. No position is skipped either: a write that is
 * applied for the first time comes after all writes applied so far.
 */
final class OnePlace implements CallChecker {
    private final WriteHistory history;

    OnePlace(WriteHistory history) {
        this.history = history;
    }

    @Override
    public String id() {
        return "O2";
    }

    @Override
    public void executed(NodeView node, Effect effect, @Nullable Effect known) {
        Effect there = history.at(effect.index());
        if (there != null && there.serial() != effect.serial()) {
            throw new InvariantViolation(id(), node.name() + " applies " + effect + " at the position of " + there);
        }
        if (known != null && known.index() != effect.index()) {
            throw new InvariantViolation(id(), node.name() + " applies " + effect + ", which took effect as " + known);
        }
        if (known == null && effect.index() <= history.newest()) {
            throw new InvariantViolation(
                    id(), node.name() + " applies " + effect + " for the first time after " + history.newest());
        }
    }

    @Override
    public void acknowledged(long serial, long index, long before) {
        Effect effect = history.of(serial);
        if (effect != null && effect.index() != index) {
            throw new InvariantViolation(id(), "write " + serial + " is acknowledged at " + index + ", but " + effect);
        }
    }
}
