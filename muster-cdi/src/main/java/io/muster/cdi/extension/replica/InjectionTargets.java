package io.muster.cdi.extension.replica;

import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the objects that construct and inject replica instances. CDI Lite has no such factory of its own. */
public interface InjectionTargets {
    /** Returns a target whose injection points belong to {@code bean}, which is null for a disabled alternative. */
    <T> InjectionTarget<T> of(AnnotatedType<T> type, @Nullable Bean<T> bean);

    /** Throws if the container cannot satisfy an injection point. */
    void validate(InjectionPoint point);

    /** Returns the factory of a CDI Full container. */
    static InjectionTargets of(Supplier<BeanManager> container) {
        return new InjectionTargets() {
            // The target from the validation is kept. Extensions may rewrite an injection point, as Helidon does for a
            // claim of a JWT, but the container asks them only during the deployment.
            private final Map<Class<?>, InjectionTarget<?>> validated = new ConcurrentHashMap<>();

            @Override
            @SuppressWarnings("unchecked") // each target is stored under its own class
            public <T> InjectionTarget<T> of(AnnotatedType<T> type, @Nullable Bean<T> bean) {
                Bean<T> owner = UninterceptedType.withoutStereotypes(bean);
                return (InjectionTarget<T>) validated.computeIfAbsent(
                        type.getJavaClass(),
                        _ -> container.get().getInjectionTargetFactory(type).createInjectionTarget(owner));
            }

            @Override
            public void validate(InjectionPoint point) {
                container.get().validate(point);
            }
        };
    }
}
