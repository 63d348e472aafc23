package io.muster.testing.scale;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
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

    /** Runs the test in another thread, so that it also ends a test that ignores interrupts. */
    final class Interceptor implements InvocationInterceptor {
        @Override
        public void interceptTestMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
            ScaledTimeout limit = call.getTargetClass().getNestHost().getAnnotation(ScaledTimeout.class);
            assertTimeoutPreemptively(Timeouts.seconds(limit.seconds()), test::proceed);
        }

        @Override
        public void interceptTestTemplateMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
            interceptTestMethod(test, call, context);
        }
    }
}
