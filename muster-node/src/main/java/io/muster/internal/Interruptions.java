package io.muster.internal;

import io.muster.CallInterruptedException;

/** Ends the waits of API calls that do not declare {@link InterruptedException}. */
public final class Interruptions {
    private Interruptions() {}

    /**
     * Sets this thread's interrupt flag again, and returns the exception for a call that has no command id.
     *
     * @param awaited what the thread was waiting for
     */
    public static CallInterruptedException whileAwaiting(String awaited) {
        Thread.currentThread().interrupt();
        return new CallInterruptedException(awaited, null);
    }
}
