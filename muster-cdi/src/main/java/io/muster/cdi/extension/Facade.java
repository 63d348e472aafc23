package io.muster.cdi.extension;

import io.muster.cdi.Replicated;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.routing.CallMeters;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.Annotated;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.InterceptionFactory;
import jakarta.enterprise.inject.spi.configurator.AnnotatedMethodConfigurator;
import jakarta.enterprise.inject.spi.configurator.AnnotatedTypeConfigurator;
import java.lang.annotation.Annotation;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates the object that callers inject: the plain instance wrapped in the interceptors of its class and the router.
 *
 * <p>Interceptors run once, on the calling node. Commands are applied to the plain instance and bypass them.
 */
final class Facade {
    private static final String METRICS = "org.eclipse.microprofile.metrics.annotation.";
    private static final Pattern RUNTIME_METRICS =
            Pattern.compile("(org\\.eclipse\\.microprofile|io\\.(helidon|smallrye|openliberty|astefanutti)"
                    + "|com\\.ibm|fish\\.payara)[\\w.]*\\.metrics");

    private final Supplier<BeanManager> container;

    Facade(Supplier<BeanManager> container) {
        this.container = container;
    }

    /** Returns the facade that wraps a bean's plain instance. */
    <T> T of(ReplicatedBean<T> bean, CreationalContext<T> context, T plain) {
        InterceptionFactory<T> factory = container.get().createInterceptionFactory(context, bean.javaClass());
        AnnotatedTypeConfigurator<T> configurator = factory.configure();
        copyMissingBindings(bean.type(), configurator);
        boolean measured = isMeasured(bean);
        if (measured) {
            configurator.remove(Facade::belongsToMetrics);
            configurator.methods().forEach(method -> method.remove(Facade::belongsToMetrics));
        }
        boolean intercepted =
                measured || mayBeIntercepted(bean.type()) || mayBeIntercepted(configurator.getAnnotated());
        configurator
                .filterMethods(method -> bean.routes(method.getJavaMember()))
                .forEach(method -> method.add(intercepted ? Routed.Literal.INSTANCE : RoutedDirectly.Literal.INSTANCE));
        return factory.createInterceptedInstance(plain);
    }

    /** Returns whether a bean has {@code @Counted} or {@code @Timed}, which {@link CallMeters} implements. */
    static boolean isMeasured(ReplicatedBean<?> bean) {
        return Stream.<Annotated>concat(Stream.of(bean.type()), bean.type().getMethods().stream())
                .flatMap(element -> element.getAnnotations().stream())
                .anyMatch(annotation -> annotation.annotationType().getName().startsWith(METRICS));
    }

    /**
     * Returns whether an annotation binds an interceptor of the runtime's metrics, which fails on a facade or would
     * count a call again. Each runtime adds bindings of its own.
     */
    private static boolean belongsToMetrics(Annotation annotation) {
        return RUNTIME_METRICS.matcher(annotation.annotationType().getName()).lookingAt();
    }

    /**
     * Returns whether a type may have interceptors. In doubt it returns true, because a retry that the router does not
     * know of would apply a write twice.
     */
    private boolean mayBeIntercepted(AnnotatedType<?> type) {
        return Stream.<Annotated>concat(Stream.of(type), type.getMethods().stream())
                .flatMap(element -> element.getAnnotations().stream())
                .map(Annotation::annotationType)
                .anyMatch(kind -> kind != Replicated.class
                        && (kind.getPackageName().equals("jakarta.interceptor")
                                || container.get().isInterceptorBinding(kind)
                                || container.get().isStereotype(kind)));
    }

    /**
     * Copies the interceptor bindings that other extensions added during discovery. The configurator knows only the
     * annotations of the class file.
     */
    private <T> void copyMissingBindings(AnnotatedType<T> seen, AnnotatedTypeConfigurator<T> configurator) {
        for (Annotation annotation : seen.getAnnotations()) {
            if (isMissing(annotation, configurator.getAnnotated())) {
                configurator.add(annotation);
            }
        }
        for (AnnotatedMethodConfigurator<? super T> method : configurator.methods()) {
            for (AnnotatedMethod<? super T> known : seen.getMethods()) {
                if (known.getJavaMember().equals(method.getAnnotated().getJavaMember())) {
                    for (Annotation annotation : known.getAnnotations()) {
                        if (isMissing(annotation, method.getAnnotated())) {
                            method.add(annotation);
                        }
                    }
                }
            }
        }
    }

    private boolean isMissing(Annotation annotation, Annotated target) {
        return container.get().isInterceptorBinding(annotation.annotationType())
                && !target.isAnnotationPresent(annotation.annotationType());
    }
}
