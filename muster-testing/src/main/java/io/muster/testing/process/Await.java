package io.muster.testing.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls a condition with a deadline, for events in other processes. */
public final class Await {
    private static final long LOOK_NANOS = Duration.ofMillis(20).toNanos();

    private Await() {}

    /**
     * Waits until a condition holds.
     *
     * @param what describes the condition, completing the sentence "timed out waiting until ..."
     * @param timeout the longest time to wait
     * @param condition evaluated every 20 ms and at least once
     * @throws AssertionError if it did not hold in time
     */
    public static void until(String what, Duration timeout, BooleanSupplier condition) {
        until(() -> what, timeout, condition);
    }

    /**
     * Polls a condition until it holds, and throws {@code AssertionError} if it does not hold within {@code timeout}.
     * {@code what} describes the condition and is evaluated only for the error message.
     */
    static void until(Supplier<String> what, Duration timeout, BooleanSupplier condition) {
        long end = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("timed out after " + timeout.toMillis() + " ms waiting until " + what.get());
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }
}
