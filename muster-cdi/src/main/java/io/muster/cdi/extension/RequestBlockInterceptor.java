package io.muster.cdi.extension;

import io.muster.Outcome;
import io.muster.cdi.IdempotentWrite;
import io.muster.cdi.extension.model.ResourceMethods;
import io.muster.cdi.extension.replica.ReplicaScope;
import io.muster.codes.DeploymentErrors;
import io.muster.options.DeferredWork;
import io.muster.options.KeyClaim;
import io.muster.options.OptionScope;
import io.muster.options.RequestWrites;
import io.muster.options.UnusedKeys;
import jakarta.annotation.Priority;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs a resource method in the block of its request's key. It precedes {@link CallerInterceptor}. */
@IdempotentWrite
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE - 1)
class RequestBlockInterceptor {
    private static final String SCOPE = "io.muster.cdi.block";
    private static final String ATTEMPTED = "io.muster.cdi.attempted";

    @AroundInvoke
    @Nullable
    Object cover(InvocationContext call) throws Exception {
        Method method = call.getMethod();
        boolean annotated = method.isAnnotationPresent(IdempotentWrite.class);
        RequestWrites request = RequestWrites.current();
        if (ReplicaScope.current() != null
                || (request != null && request.hasBlock())
                || !(annotated || ResourceMethods.contains(call.getTarget().getClass(), method))) {
            return call.proceed();
        }
        KeyClaim claim = claim(request, method, annotated);
        OptionScope scope = OptionScope.ofRequest(claim);
        Runnable warn =
                annotated && claim.key() != null ? UnusedKeys.watch(scope, method.getDeclaringClass()) : () -> {};
        Runnable uncover = request == null ? () -> {} : request::uncover;
        call.getContextData().put(SCOPE, scope);
        if (request != null) {
            request.cover(scope);
        }
        OptionScope outer = OptionScope.swap(scope);
        try {
            Object result = call.proceed();
            return ResourceMethods.answersLater(method)
                    ? result
                    : DeferredWork.covered(scope, outer, result, () -> {
                        uncover.run();
                        warn.run();
                    });
        } catch (Exception | Error e) {
            uncover.run();
            throw e;
        } finally {
            OptionScope.swap(outer);
        }
    }

    private static KeyClaim claim(@Nullable RequestWrites request, Method method, boolean annotated) {
        try {
            if (request == null || !request.hasKeySource()) {
                throw new IllegalStateException(DeploymentErrors.REQUEST_UNSEEN + " "
                        + method.getDeclaringClass().getSimpleName() + "." + method.getName()
                        + " has @IdempotentWrite, but was not called in a REST request that Muster's filter has seen."
                        + " Add io.muster.cdi.rest.SessionFilter to Application.getClasses(). Outside a request,"
                        + " call the write itself");
            }
            return request.claim();
        } catch (RuntimeException refusal) {
            if (annotated) {
                throw refusal;
            }
            // A method that is annotated only through its class may never write.
            return KeyClaim.refusing(refusal);
        }
    }

    /**
     * Enters the block again, because an interceptor such as {@code @Asynchronous} may have changed the thread. Each
     * attempt of {@code @Retry} may repeat a write that has a key.
     */
    @IdempotentWrite
    @Interceptor
    @Priority(Interceptor.Priority.PLATFORM_AFTER + 800)
    static class Resuming {
        @AroundInvoke
        @Nullable
        Object resume(InvocationContext call) throws Exception {
            if (!(call.getContextData().get(SCOPE) instanceof OptionScope scope)) {
                return call.proceed();
            }
            KeyClaim claim = Objects.requireNonNull(scope.claim());
            if (call.getContextData().put(ATTEMPTED, true) != null) {
                claim.giveBack(Outcome.UNKNOWN);
            }
            return OptionScope.current() == null ? OptionScope.call(scope, call::proceed) : call.proceed();
        }
    }
}
