package io.muster.cdi.service;

import io.muster.platform.DeferredTypes;
import java.lang.reflect.Method;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * Handles the result of a scheduled method or a consumer, which no caller receives. Such a method counts as done only
 * when its work is: Muster waits for a {@code Uni}, and refuses any other result that stands for further work.
 */
final class DiscardedResults {
    private DiscardedResults() {}

    /** Returns whether a result type represents unfinished work that Muster does not wait for. */
    static boolean isRefused(Class<?> type) {
        return BaseStream.class.isAssignableFrom(type)
                || (DeferredTypes.isDeferred(type) && DeferredTypes.asUni(type) == null);
    }

    /** Returns when the work behind a result is done, and throws its failure. An interrupt cancels the work. */
    static void complete(Method method, @Nullable Object result) throws Exception {
        if (result == null) {
            return;
        }
        if (isRefused(result.getClass())) {
            throw new IllegalStateException(method.getDeclaringClass().getSimpleName() + "." + method.getName()
                    + " has returned a " + result.getClass().getName()
                    + ", for which Muster does not wait. Return when the work is done, or return a Uni");
        }
        Class<?> uni = DeferredTypes.asUni(result.getClass());
        if (uni != null) {
            await((Future<?>) uni.getMethod("subscribeAsCompletionStage").invoke(result));
        }
    }

    private static void await(Future<?> work) throws Exception {
        try {
            // The service interrupts this wait when it would interrupt a blocking method.
            work.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            work.cancel(false);
        }
    }
}
