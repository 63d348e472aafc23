package io.muster.cdi.metrics;

import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.replica.ReplicaScope;
import io.muster.cdi.extension.routing.CallMeters;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.interceptor.InvocationContext;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.Timer;
import org.eclipse.microprofile.metrics.annotation.Counted;
import org.eclipse.microprofile.metrics.annotation.Timed;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code @Counted} and {@code @Timed} for replicated beans. A runtime would count a call inside a write on
 * every replica. The metrics are in the application's registry and have the names that MicroProfile Metrics defines.
 */
public final class AnnotatedMeters implements CallMeters {
    private final List<ReplicatedBean<?>> beans;
    private final BeanContainer container;
    private final Map<Site, Meters> meters = new ConcurrentHashMap<>();
    private volatile boolean registered;

    private record Site(Class<?> bean, ReplicatedBean.Signature method) {}

    private record Meters(
            @Nullable Counter counter, @Nullable Timer timer) {}

    /** Creates the meters of some beans. They are registered at the first call, or by {@link #register}. */
    public AnnotatedMeters(List<ReplicatedBean<?>> beans, BeanContainer container) {
        this.beans = List.copyOf(beans);
        this.container = container;
    }

    @Override
    public synchronized void register() {
        if (registered) {
            return;
        }
        // Some servers produce a registry only for an injection point, which a lookup does not have.
        MetricRegistry registry =
                container.createInstance().select(NodeGauges.class).get().applicationRegistry();
        if (registry != null) {
            for (ReplicatedBean<?> bean : beans) {
                Overrides overrides = new Overrides(bean.javaClass());
                overrides.declared().stream()
                        .filter(method -> Overrides.isVirtual(method)
                                && overrides.implementation(method).equals(method))
                        .filter(method -> bean.routes(method) || Roles.isCalledByFramework(method))
                        .forEach(method -> register(registry, bean, method));
            }
        }
        registered = true;
    }

    private void register(MetricRegistry registry, ReplicatedBean<?> bean, Method method) {
        Counter counter = null;
        boolean own = method.isAnnotationPresent(Counted.class);
        Counted counted = (own ? method : bean.javaClass()).getAnnotation(Counted.class);
        if (counted != null) {
            String name = name(own ? null : bean.javaClass(), method, counted.name(), counted.absolute());
            counter = registry.counter(metadata(name, counted.description(), counted.unit()), tags(counted.tags()));
        }
        Timer timer = null;
        own = method.isAnnotationPresent(Timed.class);
        Timed timed = (own ? method : bean.javaClass()).getAnnotation(Timed.class);
        if (timed != null) {
            String name = name(own ? null : bean.javaClass(), method, timed.name(), timed.absolute());
            timer = registry.timer(metadata(name, timed.description(), timed.unit()), tags(timed.tags()));
        }
        if (counter != null || timer != null) {
            meters.put(new Site(bean.javaClass(), ReplicatedBean.Signature.of(method)), new Meters(counter, timer));
        }
    }

    /**
     * Returns the name of a metric.
     *
     * @param annotated the class that has the annotation, or null if the method has it
     */
    private static String name(@Nullable Class<?> annotated, Method method, String given, boolean absolute) {
        if (annotated == null) {
            String name = given.isEmpty() ? method.getName() : given;
            return absolute ? name : method.getDeclaringClass().getName() + "." + name;
        }
        if (given.isEmpty()) {
            return (absolute ? annotated.getSimpleName() : annotated.getName()) + "." + method.getName();
        }
        return (absolute ? given : annotated.getPackageName() + "." + given) + "." + method.getName();
    }

    private static Metadata metadata(String name, String description, String unit) {
        return Metadata.builder()
                .withName(name)
                .withDescription(description)
                .withUnit(unit)
                .build();
    }

    private static Tag[] tags(String[] tags) {
        return Stream.of(tags)
                .map(tag -> tag.split("=", 2))
                .filter(parts -> parts.length == 2)
                .map(parts -> new Tag(parts[0], parts[1]))
                .toArray(Tag[]::new);
    }

    @Override
    public @Nullable Object measure(InvocationContext call) throws Exception {
        // Every replica repeats a call from inside a write, and so does a replay of the log.
        ReplicaScope scope = ReplicaScope.current();
        if (scope != null && scope.applies()) {
            return call.proceed();
        }
        if (!registered) {
            register();
        }
        Meters found = null;
        for (Class<?> at = call.getTarget().getClass(); found == null && at != null; at = at.getSuperclass()) {
            found = meters.get(new Site(at, ReplicatedBean.Signature.of(call.getMethod())));
        }
        if (found != null && found.counter() != null) {
            found.counter().inc();
        }
        return found == null || found.timer() == null ? call.proceed() : time(call, found.timer());
    }

    /** An asynchronous call lasts until its stage completes. */
    private static @Nullable Object time(InvocationContext call, Timer timer) throws Exception {
        long start = System.nanoTime();
        Runnable stop = () -> timer.update(Duration.ofNanos(System.nanoTime() - start));
        Object result = null;
        try {
            result = call.proceed();
            return result;
        } finally {
            if (result instanceof CompletionStage<?> stage) {
                stage.whenComplete((_, _) -> stop.run());
            } else {
                stop.run();
            }
        }
    }
}
