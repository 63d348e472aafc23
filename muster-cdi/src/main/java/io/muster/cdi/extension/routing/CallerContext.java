package io.muster.cdi.extension.routing;

import io.muster.cdi.Bulk;
import io.muster.cdi.CallOptions;
import io.muster.read.ClientSession;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/**
 * The options and session captured on the calling thread. They are stored in the interceptor context data because an
 * interceptor, such as asynchronous fault tolerance, may continue on another thread.
 *
 * @param block the enclosing options block, or null
 * @param session the caller's session
 * @param bulk the enclosing block of {@link Bulk#add}, or null
 * @param intercepted whether the application has interceptors, which may repeat the call
 */
public record CallerContext(
        CallOptions.@Nullable Block block, ClientSession session, Bulk.@Nullable Recording bulk, boolean intercepted) {
    private static final String NAME = "io.muster.cdi.caller";

    /** Captures the calling thread's context, and stores it in the call. */
    public static void note(InvocationContext call, ClientSession session) {
        call.getContextData().put(NAME, capture(session, true));
    }

    /** Captures the context of a call that reaches the router once, on the calling thread. */
    public static CallerContext direct(ClientSession session) {
        return capture(session, false);
    }

    private static CallerContext capture(ClientSession session, boolean intercepted) {
        return new CallerContext(
                CallOptions.current().orElse(null), session, Bulk.recording().orElse(null), intercepted);
    }

    /** Returns the context that {@link #note} has stored. */
    public static CallerContext of(InvocationContext call) {
        if (call.getContextData().get(NAME) instanceof CallerContext known) {
            return known;
        }
        throw new IllegalStateException("the interceptor that captures the caller did not run");
    }
}
