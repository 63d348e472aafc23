package io.muster.cdi;

import jakarta.annotation.Priority;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Runs a method in the block of the key that is its first argument. */
@KeyedInterceptor.Keyed
@Interceptor
@Priority(Interceptor.Priority.APPLICATION)
public class KeyedInterceptor {
    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Keyed {}

    @AroundInvoke
    Object around(InvocationContext call) throws Exception {
        return CallOptions.optionalKey((String) call.getParameters()[0]).call(call::proceed);
    }
}
