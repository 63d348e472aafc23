package io.muster.service.internal;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Marks the threads outside entities that may call their internal methods: those that run an activity. */
public final class InternalCallers {
    private static final ThreadLocal<Boolean> MARKED = ThreadLocal.withInitial(() -> false);

    private InternalCallers() {}

    /** Runs code that may call internal methods. */
    public static <T extends @Nullable Object> T run(Callable<T> code) throws Exception {
        boolean before = MARKED.get();
        MARKED.set(true);
        try {
            return code.call();
        } finally {
            MARKED.set(before);
        }
    }

    /** Returns whether the current thread is inside {@link #run}. */
    public static boolean includeThisThread() {
        return MARKED.get();
    }
}
