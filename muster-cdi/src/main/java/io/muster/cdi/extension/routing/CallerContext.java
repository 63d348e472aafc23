package io.muster.cdi.extension.routing;

import io.muster.cdi.Bulk;
import io.muster.options.OptionScope;
import io.muster.options.ScopedStage;
import io.muster.read.ClientSession;
import jakarta.interceptor.InvocationContext;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The options and session captured on the calling thread. They are stored in the interceptor context data because an
 * interceptor, such as asynchronous fault tolerance, may continue on another thread.
 *
 * @param scope the enclosing options block, or null
 * @param session the caller's session
 * @param bulk the enclosing block of {@link Bulk#add}, or null
 * @param intercepted whether the application has interceptors, which may repeat the call
 */
public record CallerContext(
        @Nullable OptionScope scope, ClientSession session, Bulk.@Nullable Recording bulk, boolean intercepted) {
    private static final String NAME = "io.muster.cdi.caller";

    /** Captures the calling thread's context, and stores it in the call. */
    public static CallerContext note(InvocationContext call, ClientSession session) {
        CallerContext caller = capture(session, true);
        call.getContextData().put(NAME, caller);
        if (caller.scope != null && caller.scope.options().coverage() == OptionScope.Coverage.FIRST_CALL) {
            OptionScope.swap(null);
        }
        return caller;
    }

    /** Returns the result of a call, whose stage carries the caller's key even if an interceptor has replaced it. */
    @SuppressWarnings("FutureReturnValueIgnored") // it is the result of the call
    public @Nullable Object carrying(InvocationContext call, @Nullable Object result) {
        return result instanceof CompletableFuture<?> stage
                        && !(stage instanceof ScopedStage)
                        && call.getMethod().getReturnType().isAssignableFrom(CompletableFuture.class)
                ? ScopedStage.of(scope, stage)
                : result;
    }

    /** Captures the context of the calling thread. */
    public static CallerContext capture(ClientSession session, boolean intercepted) {
        return new CallerContext(
                OptionScope.current(), session, Bulk.recording().orElse(null), intercepted);
    }

    /** Returns the context that {@link #note} has stored. */
    public static CallerContext of(InvocationContext call) {
        if (call.getContextData().get(NAME) instanceof CallerContext known) {
            return known;
        }
        throw new IllegalStateException("the interceptor that captures the caller did not run");
    }
}
