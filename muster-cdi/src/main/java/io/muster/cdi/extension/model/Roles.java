package io.muster.cdi.extension.model;

import io.muster.cdi.ClusterScheduled;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Destroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Optional;
import java.util.stream.Stream;

/** Recognizes the members of a replicated bean that a framework calls or sets. Optional APIs are matched by name. */
public final class Roles {
    private static final String REST = "jakarta.ws.rs.";
    private static final String GAUGE = "org.eclipse.microprofile.metrics.annotation.Gauge";
    private static final String LIVENESS = "org.eclipse.microprofile.health.Liveness";

    private Roles() {}

    /** Returns whether a method is an observer, a gauge, a schedule, a health check or a resource method. */
    public static boolean isCalledByFramework(Method method) {
        return event(method).isPresent()
                || isHealthCheck(method)
                || method.isAnnotationPresent(ClusterScheduled.class)
                || names(method).anyMatch(name -> name.startsWith(REST) || name.equals(GAUGE));
    }

    /** Returns whether the container calls a method when it creates or destroys an instance. */
    public static boolean isCallback(Method method) {
        return Stream.of(Inject.class, PostConstruct.class, PreDestroy.class).anyMatch(method::isAnnotationPresent);
    }

    /** Returns the parameter that receives the event, if the method is an observer. */
    public static Optional<Parameter> event(Method method) {
        return Stream.of(method.getParameters())
                .filter(each ->
                        each.isAnnotationPresent(Observes.class) || each.isAnnotationPresent(ObservesAsync.class))
                .findFirst();
    }

    /** Returns whether a method observes the start of the application. */
    public static boolean observesStart(Method method) {
        return event(method)
                .filter(event -> Startup.class.isAssignableFrom(event.getType())
                        || Initialized.Literal.APPLICATION.equals(event.getAnnotation(Initialized.class))
                        || names(event).anyMatch(name -> name.endsWith(".RuntimeStart")))
                .isPresent();
    }

    /** Returns whether a method observes the end of the application. */
    public static boolean observesStop(Method method) {
        return event(method)
                .filter(event -> Shutdown.class.isAssignableFrom(event.getType())
                        || BeforeDestroyed.Literal.APPLICATION.equals(event.getAnnotation(BeforeDestroyed.class))
                        || Destroyed.Literal.APPLICATION.equals(event.getAnnotation(Destroyed.class)))
                .isPresent();
    }

    /** Returns whether a method must answer without a quorum, because a process would otherwise fail or be killed. */
    public static boolean needsLocalAnswer(Class<?> bean, Method method) {
        return observesStop(method) || isLivenessCheck(bean, method);
    }

    /** Returns whether a method answers the probe whose failure restarts the process. */
    public static boolean isLivenessCheck(Class<?> bean, Method method) {
        return isHealthCheck(method) && names(bean).anyMatch(LIVENESS::equals);
    }

    private static boolean isHealthCheck(Method method) {
        return method.getReturnType().getName().equals("org.eclipse.microprofile.health.HealthCheckResponse");
    }

    /** Returns whether Jakarta REST gives a field or parameter a view of the current request. */
    public static boolean isRequestContext(AnnotatedElement element) {
        return names(element).anyMatch((REST + "core.Context")::equals);
    }

    /** Returns whether Jakarta REST gives a field a value of the request, as for {@code @QueryParam}. */
    public static boolean isRequestValue(AnnotatedElement element) {
        return names(element).anyMatch(name -> name.startsWith(REST) && name.endsWith("Param"));
    }

    private static Stream<String> names(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .map(each -> each.annotationType().getName());
    }
}
