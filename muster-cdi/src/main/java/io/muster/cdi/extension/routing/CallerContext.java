package io.muster.cdi.extension.routing;

import io.muster.cdi.Bulk;
import io.muster.cdi.extension.model.WriteAnnotations;
import io.muster.cdi.options.OptionScope;
import io.muster.platform.DeferredTypes;
import io.muster.read.ClientSession;
import jakarta.interceptor.InvocationContext;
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
    public static void note(InvocationContext call, ClientSession session) {
        boolean deferred = DeferredTypes.isDeferred(call.getMethod().getReturnType());
        CallerContext caller = capture(session, true);
        call.getContextData().put(NAME, caller);
        if (deferred && caller.scope != null && WriteAnnotations.isWrite(call.getMethod())) {
            caller.onWrite();
        }
    }

    /** Records that a write has the block's key, so that the block may return before the write takes that key. */
    void onWrite() {
        if (scope != null && scope.claim() != null && bulk == null) {
            scope.claim().reach();
        }
    }

    /** Captures the context of a call that reaches the router once, on the calling thread. */
    public static CallerContext direct(ClientSession session) {
        return capture(session, false);
    }

    private static CallerContext capture(ClientSession session, boolean intercepted) {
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
