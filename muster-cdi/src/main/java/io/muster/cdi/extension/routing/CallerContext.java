package io.muster.cdi.extension.routing;

import io.muster.cdi.CallOptions;
import io.muster.read.ClientSession;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/**
 * What a call brings along from the thread of its caller. It rests in the context data of the interceptors, since one
 * of them may go on on another thread, as asynchronous fault tolerance does, where there is neither the block nor the
 * request.
 *
 * @param block the block around the call; null if there is none
 * @param session what the caller has seen
 */
public record CallerContext(CallOptions.@Nullable Block block, ClientSession session) {
    private static final String NAME = "io.muster.cdi.caller";

    /** Notes who calls, on his own thread. */
    public static void note(InvocationContext call, ClientSession session) {
        call.getContextData().put(NAME, new CallerContext(CallOptions.current().orElse(null), session));
    }

    /** Who has made a call. */
    static CallerContext of(InvocationContext call) {
        if (call.getContextData().get(NAME) instanceof CallerContext known) {
            return known;
        }
        throw new IllegalStateException("the interceptor that captures the caller did not run");
    }
}
