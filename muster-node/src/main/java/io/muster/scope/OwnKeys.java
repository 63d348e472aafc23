package io.muster.scope;

import java.util.function.Supplier;

/**
 * Marks the threads that write under Muster's own idempotency keys. Such keys keep their results for their whole
 * window, like those of {@link AcceptedWork}, but their writes may exceed no limit.
 */
public final class OwnKeys {
    private static final ThreadScope<Boolean> MARKED = new ThreadScope<>();

    private OwnKeys() {}

    /** Runs an action with this thread marked, and returns its result. */
    public static <T> T use(Supplier<T> action) {
        return MARKED.where(true).call(action::get);
    }

    /** Returns whether this thread is marked. */
    public static boolean areUsed() {
        return MARKED.current() != null;
    }
}
