package io.muster.options;

import io.muster.codes.NodeCodes;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Warns of a block that may have waited for a write in another thread, which its key did not reach. That write may also
 * belong to another request, so the block does not fail. Thread-safe.
 */
public final class UnusedKeys {
    private static final LongAdder KEYLESS_WRITES = new LongAdder();

    private static final ClassValue<AtomicBoolean> REPORTED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> code) {
            return new AtomicBoolean();
        }
    };

    private UnusedKeys() {}

    /** Counts a write in a scope, if that neither has a key nor is exempt from one. */
    public static void countWrite(@Nullable OptionScope scope) {
        if (scope == null || !scope.decidesKey()) {
            KEYLESS_WRITES.increment();
        }
    }

    /**
     * Returns the check for the end of a block that begins now. It warns once for each place in the code.
     *
     * @param code the class of the block's lambda
     */
    public static Runnable watch(OptionScope scope, Class<?> code) {
        KeyClaim claim = scope.claim();
        if (claim == null) {
            return () -> {};
        }
        long keylessBefore = KEYLESS_WRITES.sum();
        return () -> check(claim, code, keylessBefore);
    }

    private static void check(KeyClaim claim, Class<?> code, long keylessBefore) {
        if (!claim.isUsed()
                && KEYLESS_WRITES.sum() != keylessBefore
                && !REPORTED.get(code).getAndSet(true)) {
            System.getLogger("io.muster.cdi")
                    .log(
                            System.Logger.Level.WARNING,
                            NodeCodes.WRITE_WITHOUT_KEY + " a block has not used its key or command id, while another"
                                    + " thread has written without one. If the block has handed its write to that"
                                    + " thread, a repeated request applies it again: put the block around the write"
                                    + " itself. This is logged once for the block",
                            new IllegalStateException(
                                    "the block in " + code.getNestHost().getName() + " has ended here"));
        }
    }
}
