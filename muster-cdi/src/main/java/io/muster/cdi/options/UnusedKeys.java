package io.muster.cdi.options;

import io.muster.codes.NodeCodes;
import io.muster.platform.DeferredTypes;
import java.util.concurrent.CompletionStage;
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

    /** Counts a write outside any block with a key or a command id. */
    public static void countKeylessWrite() {
        KEYLESS_WRITES.increment();
    }

    /** Returns the number of such writes so far. */
    public static long keylessWrites() {
        return KEYLESS_WRITES.sum();
    }

    /**
     * Checks a block at the end of the work that it has returned, and warns once for each place in the code.
     *
     * @param code the class of the block's lambda
     * @param keylessBefore the result of {@link #keylessWrites} at the start of the block
     * @return the result of the block, or a {@code Uni} that stands for it
     */
    public static @Nullable Object checked(
            OptionScope scope, Class<?> code, long keylessBefore, @Nullable Object result) {
        KeyClaim claim = scope.claim();
        if (claim == null || scope.place() != OptionScope.Place.OWN || claim.isWritten()) {
            return result;
        }
        Runnable check = () -> check(claim, code, keylessBefore);
        Class<?> uni = result == null ? null : DeferredTypes.asUni(result.getClass());
        if (result != null && uni != null) {
            // The key follows every other Uni, or that fails.
            return claim.isReached() ? DeferredWork.eventually(uni, result, check) : result;
        }
        if (result instanceof CompletionStage<?> stage) {
            stage.whenComplete((value, failure) -> check.run());
        } else if (claim.isLost()) {
            check.run();
        }
        return result;
    }

    private static void check(KeyClaim claim, Class<?> code, long keylessBefore) {
        if (!claim.isWritten()
                && keylessWrites() != keylessBefore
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
