package io.muster.service.internal;

import org.jspecify.annotations.Nullable;

/**
 * Tells the owner of a thread when that thread waits for a service. An activity gives up its permit meanwhile, because
 * the work that it waits for may need that permit.
 */
public final class Blocking {
    private static final ThreadLocal<@Nullable Listener> LISTENER = new ThreadLocal<>();

    private Blocking() {}

    /** Is told when a thread begins and ends a wait, on that thread. Waits inside the listener are not reported. */
    public interface Listener {
        /** Reports that a wait begins. */
        void blocked();

        /**
         * Reports that the wait has ended. This method may block. If it is interrupted, it leaves the interrupt flag
         * set.
         */
        void resumed();
    }

    /**
     * Code that waits.
     *
     * @param <T> its result
     */
    public interface Wait<T> {
        /** Waits. */
        T run() throws InterruptedException;
    }

    /** Sets or removes the listener of this thread. */
    public static void listen(@Nullable Listener listener) {
        LISTENER.set(listener);
    }

    /** Runs {@code wait} and reports it to this thread's listener. Waits nested inside it are not reported again. */
    public static <T> T during(Wait<T> wait) throws InterruptedException {
        Listener listener = LISTENER.get();
        if (listener == null) {
            return wait.run();
        }
        LISTENER.set(null);
        listener.blocked();
        try {
            return wait.run();
        } finally {
            listener.resumed();
            LISTENER.set(listener);
        }
    }
}
