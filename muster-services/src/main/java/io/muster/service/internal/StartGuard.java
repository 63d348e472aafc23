package io.muster.service.internal;

/** Decides whether the calling thread may start work. */
public interface StartGuard {
    /**
     * Throws if it may not.
     *
     * @param call the name of the method that would start the work
     * @param shown the name of the call in the message
     */
    void check(String call, String shown);

    /** Checks a call that the message shows by the name of its method. */
    default void check(String call) {
        check(call, call);
    }
}
