package io.muster.service.internal;

/** Handles what the application's code throws, which may be any {@link Throwable} and may itself be faulty. */
public final class UserFailures {
    private UserFailures() {}

    /** Returns a failure, unless it is the error with which the simulator ends the threads of a crashed node. */
    public static <T extends Throwable> T unlessCrash(T thrown) {
        if (thrown instanceof Error error && error.getClass().getName().startsWith("io.muster.testing.")) {
            throw error;
        }
        return thrown;
    }

    /** Returns the text of a failure, or its class name if its {@code toString} fails too. */
    public static String describe(Throwable thrown) {
        try {
            return String.valueOf(thrown.toString());
        } catch (Throwable faulty) {
            return thrown.getClass().getName();
        }
    }
}
