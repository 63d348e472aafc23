package io.muster.cdi.extension;

import io.muster.cdi.extension.routing.CallerContext;
import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/** The first interceptor of a facade. It captures the caller's options and session on the calling thread. */
@Routed
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE)
class CallerInterceptor {
    private final MusterLifecycle lifecycle;

    @Inject
    CallerInterceptor(MusterLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    @AroundInvoke
    @Nullable
    Object note(InvocationContext call) throws Exception {
        CallerContext caller = CallerContext.note(call, lifecycle.sessions().current());
        return caller.carrying(call, lifecycle.meters().measure(call));
    }
}
