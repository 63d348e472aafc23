package io.muster.cdi.service;

import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.AroundTimeout;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/** Lets another scheduler's call proceed only on the node that holds the method's lock. */
@Adopted
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE + 100) // inside @Asynchronous, outside @Transactional
public class AdoptionInterceptor {
    @Inject
    @SuppressWarnings("NullAway.Init") // set by the container
    AdoptedLocks locks;

    /** Called by the container. Payara requires this constructor of an interceptor on an enterprise bean. */
    public AdoptionInterceptor() {}

    @AroundInvoke
    @AroundTimeout
    @Nullable
    Object onHolderOnly(InvocationContext call) throws Exception {
        return locks.mayRun(call.getMethod()) ? call.proceed() : null;
    }
}
