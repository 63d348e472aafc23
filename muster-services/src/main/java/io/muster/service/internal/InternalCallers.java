package io.muster.service.internal;

import io.muster.scope.ThreadScope;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Marks the threads outside entities that may call their internal methods: those that run an activity. */
public final class InternalCallers {
    private static final ThreadScope<Boolean> MARKED = new ThreadScope<>();

    private InternalCallers() {}

    /** Runs code that may call internal methods. */
    public static <T extends @Nullable Object> T run(Callable<T> code) throws Exception {
        return MARKED.where(true).call(code::call);
    }

    /** Returns whether the current thread is inside {@link #run}. */
    public static boolean includeThisThread() {
        return MARKED.current() != null;
    }
}
