package io.muster.cdi.extension;

import io.muster.NotReadyException;
import io.muster.cdi.extension.routing.CallRouter;
import io.muster.cdi.extension.routing.CallerContext;
import io.muster.cdi.extension.routing.WriteInvocation;
import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/**
 * The last interceptor of a facade, which passes the call to the router. Security, validation and retry interceptors
 * have already run on the calling node.
 */
@Routed
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_AFTER + 900)
class RouterInterceptor {
    private final MusterLifecycle lifecycle;

    @Inject
    RouterInterceptor(MusterLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    @AroundInvoke
    @Nullable
    Object route(InvocationContext call) throws Exception {
        return route(lifecycle, call, CallerContext.of(call));
    }

    static @Nullable Object route(MusterLifecycle lifecycle, InvocationContext call, CallerContext caller)
            throws Exception {
        lifecycle.services().checkCaller();
        CallRouter router;
        try {
            router = lifecycle.running().router();
        } catch (NotReadyException e) {
            throw WriteInvocation.notReached(call, caller, e);
        }
        return router.route(call, caller);
    }
}
