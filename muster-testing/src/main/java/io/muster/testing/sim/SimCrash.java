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
     * Checks whether a future failed because it caught a simulated crash, and if so schedules that crash of the node.
     * Returns true in that case, and the caller must then ignore the future's result.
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
