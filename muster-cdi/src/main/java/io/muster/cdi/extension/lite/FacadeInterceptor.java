package io.muster.cdi.extension.lite;

import io.muster.cdi.extension.Routed;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;

/** Keeps the life cycle callbacks of a replicated class off its facade, since they run on the replica instance. */
@Routed
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE)
public class FacadeInterceptor {
    /** Called by the container. */
    public FacadeInterceptor() {}

    @PostConstruct
    void skipPostConstruct(InvocationContext callback) {}

    @PreDestroy
    void skipPreDestroy(InvocationContext callback) {}
}
