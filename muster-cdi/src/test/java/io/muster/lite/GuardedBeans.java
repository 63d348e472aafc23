package io.muster.lite;

import io.muster.cdi.CallOptions;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import jakarta.annotation.Priority;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.Interceptors;
import jakarta.interceptor.InvocationContext;
import jakarta.validation.Valid;
import jakarta.validation.Validator;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Positive;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Beans for {@link BoundaryChecksTest} with interceptors and roles. The names say what the deployment must report. */
@SuppressWarnings("UnusedVariable") // The mistakes are planted.
final class GuardedBeans {
    private GuardedBeans() {}

    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    @interface Locked {}

    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    @interface Wrapped {}

    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    @interface Limited {}

    @Locked
    @Interceptor
    @Priority(2000)
    public static class Denial {
        static final ThreadLocal<String> USER = new ThreadLocal<>();

        @AroundInvoke
        Object deny(InvocationContext call) throws Exception {
            if (USER.get() == null) {
                throw new IllegalStateException("denied");
            }
            return call.proceed();
        }
    }

    @Wrapped
    @Interceptor
    @Priority(2000)
    public static class Wrapping {
        @AroundInvoke
        Object wrap(InvocationContext call) {
            Exception last = null;
            for (int i = 0; i < 3; i++) {
                try {
                    return call.proceed();
                } catch (Exception e) {
                    last = e;
                }
            }
            throw new IllegalStateException(last);
        }
    }

    @Limited
    @Interceptor
    @Priority(2000)
    public static class Limit {
        private int calls;

        @AroundInvoke
        Object limit(InvocationContext call) throws Exception {
            return ++calls > 3 ? null : call.proceed();
        }
    }

    @ApplicationScoped
    public static class Safe {
        private int cash = 100;

        @Locked
        @Replicated
        public void empty() {
            cash = 0;
        }

        @Wrapped
        @Replicated
        public void add() {
            cash++;
        }

        @Replicated
        public void label(@NotBlank String text) {
            cash += text.length();
        }

        @Replicated
        public void deposit(@Positive int amount) {
            cash += amount;
        }

        @RolesAllowed("manager")
        @Replicated
        @DeterminismReviewed("MUSTER-1021: shows that an ignored role is no guard")
        public void ignoredRole() {
            cash /= 2;
        }

        @Locked
        public int cash() {
            return cash;
        }
    }

    @ApplicationScoped
    public static class Fees {
        @Produces
        Validator validator;

        @Interceptors(RequestLog.class)
        int logged() {
            return 1;
        }

        @Locked
        int secret() {
            return 1;
        }

        @Wrapped
        int flat() {
            return 1;
        }

        @Limited
        Integer rare() {
            return 1;
        }
    }

    @ApplicationScoped
    public static class Teller {
        @Inject
        Safe safe;

        @Inject
        Fees fees;

        @Replicated
        public void errorSkipsGuard() {
            safe.empty();
        }

        public int errorReadsPastGuard() {
            return safe.cash();
        }

        @Replicated
        public void errorSkipsConstraint(int amount) {
            safe.deposit(amount);
        }

        @Replicated
        public void warningOtherConstraint(@Positive(message = "too low") int amount) {
            safe.deposit(amount);
        }

        @Replicated
        public void warningValidatedWhole(@Valid Slip slip) {
            safe.label(slip.text());
            safe.deposit(slip.amount());
        }

        @Replicated
        public void errorUnvalidatedPart(Slip slip) {
            safe.label(slip.text());
        }

        @Replicated
        public void warningConstant() {
            safe.deposit(5);
        }

        @Replicated
        public int warningInterceptorLogsRequest() {
            return fees.logged();
        }

        @Replicated
        public void quietHasConstraint(@Positive int amount) {
            safe.deposit(amount);
        }

        @Replicated
        public int errorGuardNeedsRequest() {
            return fees.secret();
        }

        @Replicated
        public void warningSkipsInterceptor() {
            safe.add();
        }

        @Replicated
        public Integer warningInterceptorWithState() {
            return fees.rare();
        }

        @Replicated
        public int quietPureInterceptor() {
            return fees.flat();
        }

        @Locked
        @Replicated
        public void quietHasGuard() {
            safe.empty();
        }

        @Locked
        @Replicated
        public void guarded() {}

        @Replicated
        public void quietAsInThisContainer() {
            guarded();
            safe.ignoredRole();
        }
    }

    /** Follows the remedy for a skipped guard. */
    @ApplicationScoped
    public static class Manager {
        @Inject
        Safe safe;

        @Locked
        @Replicated
        public void close() {
            safe.empty();
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface CacheResult {}

    public static class Basket {
        int items;

        @POST
        public void add() {
            items++;
        }
    }

    @ApplicationScoped
    public static class Baskets {
        private final Map<String, Basket> baskets = new TreeMap<>();

        @Replicated
        public void open(String id) {
            baskets.put(id, new Basket());
        }

        public Basket find(String id) {
            return baskets.get(id);
        }

        @Path("a")
        public Basket errorLocator() {
            return baskets.get("a");
        }

        @Path("new")
        public Basket quietLocator() {
            return new Basket();
        }

        @CacheResult
        public int warningCached() {
            return baskets.size();
        }
    }

    @Liveness
    @ApplicationScoped
    public static class Checkout {
        @Inject
        Baskets baskets;

        @Path("a")
        public Basket errorLocatorOfCaller() {
            return baskets.find("a");
        }

        @Retry
        public void warningRetries() {
            baskets.open("a");
        }

        @Retry
        public void quietRetriesWithKey(String key) {
            CallOptions.key(key).run(() -> baskets.open("a"));
        }

        @Retry
        public void warningFreshKey() {
            CallOptions.key(UUID.randomUUID().toString()).run(() -> baskets.open("a"));
        }

        public void warningWritesSomethingElse() {
            Basket basket = baskets.find("a");
            basket.add();
            if (basket.items > 9) {
                baskets.open("b");
            }
        }

        @Retry
        public Basket quietRetriesRead() {
            return baskets.find("a");
        }

        @CacheResult
        public Basket warningCaches() {
            return baskets.find("a");
        }

        public HealthCheckResponse warningProbe() {
            return HealthCheckResponse.up("items " + baskets.find("a").items);
        }
    }

    public record Slip(@NotBlank String text, @Positive int amount) {}

    public static class RequestLog {
        @AroundInvoke
        Object log(InvocationContext call) throws Exception {
            LoggerFactory.getLogger("fees").debug("request {}", MDC.get("request"));
            return call.proceed();
        }
    }
}
