package io.muster.testing.scale;

import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Limits each test of a class like JUnit's {@code @Timeout}, whose constant {@link Timeouts} cannot scale. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ScaledTimeout.Interceptor.class)
public @interface ScaledTimeout {
    int seconds();

    /** Whether the test runs in another thread, because it ignores interrupts. */
    boolean separateThread() default false;

    /** Interrupts a test at its limit, and fails it. */
    final class Interceptor implements InvocationInterceptor {
        @Override
        public void interceptTestMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
            ScaledTimeout limit = call.getTargetClass().getNestHost().getAnnotation(ScaledTimeout.class);
            Duration time = Timeouts.seconds(limit.seconds());
            if (limit.separateThread()) {
                assertTimeoutPreemptively(time, test::proceed);
                return;
            }
            try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
                Future<?> interrupt =
                        timer.schedule(Thread.currentThread()::interrupt, time.toNanos(), TimeUnit.NANOSECONDS);
                try {
                    assertTimeout(time, test::proceed);
                } finally {
                    interrupt.cancel(false);
                }
            } finally {
                Thread.interrupted();
            }
        }

        @Override
        public void interceptTestTemplateMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
            interceptTestMethod(test, call, context);
        }
    }
}
