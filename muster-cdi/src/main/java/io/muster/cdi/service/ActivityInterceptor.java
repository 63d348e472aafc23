package io.muster.cdi.service;

import io.muster.cdi.Activity;
import io.muster.service.flow.ActivityType;
import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import org.jspecify.annotations.Nullable;

/** Turns the call of an activity on a workflow's thread into a step. The other interceptors run with each attempt. */
@Activity
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE - 100)
public class ActivityInterceptor {
    private final ActivityMethods methods;

    @Inject
    ActivityInterceptor(ActivityMethods methods) {
        this.methods = methods;
    }

    @AroundInvoke
    @Nullable
    Object journal(InvocationContext call) throws Exception {
        return ActivityType.journaled()
                ? methods.find(call.getTarget().getClass(), call.getMethod()).call(call.getParameters())
                : call.proceed();
    }
}
