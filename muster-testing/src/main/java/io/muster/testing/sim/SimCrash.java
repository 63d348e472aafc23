package io.muster.testing.sim;

import org.jspecify.annotations.Nullable;

/**
 * Thrown to crash a simulated node in the middle of an operation. It is an {@code Error} so that production code does
 * not catch it.
 */
public final class SimCrash extends Error {
    private static final long serialVersionUID = 1L;

    SimCrash(String where) {
        super("simulated crash at: " + where, null, false, false);
    }

    /**
     * Returns whether a future's {@code failure} was caused by a {@link SimCrash}. A future catches that error before
     * the simulator can act on it, so this method schedules the crash of the node. If the result is true, the outcome
     * of the future must be ignored.
     */
    public static boolean caught(@Nullable Throwable failure, SimNode node) {
        SimRun incarnation = node.run();
        if (incarnation == null || failure == null || !(failure.getCause() instanceof SimCrash crash)) {
            return false;
        }
        node.scheduler()
                .after(
                        0,
                        () -> node.enter(incarnation, () -> {
                            throw crash;
                        }));
        return true;
    }
}
