package io.muster.node.state;

import io.muster.apply.handler.HandlerTraits;
import io.muster.spi.CommandHandler;

/** Estimates how much the applier must encode for a snapshot of a state that it cannot copy. */
final class MutableBytes {
    private MutableBytes() {}

    /** Returns the bytes of the mutable values that Muster can see. */
    static long of(CommandHandler handler) {
        try {
            return HandlerTraits.of(handler).state().stateObjects().stream()
                    .mapToLong(each -> each.state().bytesHashedAtOnce(each.instance()))
                    .sum();
        } catch (RuntimeException | Error e) {
            // An accessor of the application has failed. The snapshot calls it too, and reports the failure.
            return 0;
        }
    }
}
