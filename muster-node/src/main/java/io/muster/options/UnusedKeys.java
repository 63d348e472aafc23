package io.muster.options;

import io.muster.codes.NodeCodes;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Warns of a block that may have waited for a write in another thread, which its key did not reach. That write may also
 * belong to another request, so the block does not fail. Thread-safe.
 */
public final class UnusedKeys {
    private static final String WARNING = NodeCodes.WRITE_WITHOUT_KEY + " a block has not used its key or command id,"
            + " while another thread has written without one. If the block has handed its write to that thread, a"
            + " repeated request applies it again: put the block around the write itself. This is logged once for the"
            + " block";

    private static final LongAdder KEYLESS_WRITES = new LongAdder();
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    private UnusedKeys() {}

    /** Counts a write in a scope, if that neither has a key nor is exempt from one. */
    static void countWrite(@Nullable OptionScope scope) {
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
        long keylessBefore = claim == null ? 0 : KEYLESS_WRITES.sum();
        return () -> {
            if (claim != null
                    && !claim.isUsed()
                    && KEYLESS_WRITES.sum() != keylessBefore
                    && REPORTED.add(code.getName())) {
                var place = new IllegalStateException(
                        "the block in " + code.getNestHost().getName() + " has ended here");
                System.getLogger("io.muster.cdi").log(System.Logger.Level.WARNING, WARNING, place);
            }
        };
    }
}
