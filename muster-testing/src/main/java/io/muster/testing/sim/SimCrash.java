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
     * Lets a machine stop although a future has caught it: futures catch everything that their continuations throw.
     *
     * @param failure what a call of the node ended with, null if it did not fail
     * @param node whom was called
     * @return true if that was the end of the machine: then nobody hears of the call
     */
    public static boolean caught(@Nullable Throwable failure, SimNode node) {
        SimRun life = node.run();
        if (life == null || failure == null || !(failure.getCause() instanceof SimCrash crash)) {
            return false;
        }
        node.scheduler()
                .after(
                        0,
                        () -> node.enter(life, () -> {
                            throw crash;
                        }));
        return true;
    }
}
