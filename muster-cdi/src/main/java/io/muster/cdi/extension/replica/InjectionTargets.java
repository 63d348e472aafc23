package io.muster.cdi.extension.replica;

import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import java.util.function.Supplier;

/** Creates the objects that construct and inject replica instances. CDI Lite has no such factory of its own. */
public interface InjectionTargets {
    <T> InjectionTarget<T> of(AnnotatedType<T> type);

    /** Throws if the container cannot satisfy an injection point. */
    void validate(InjectionPoint point);

    /** Returns the factory of a CDI Full container. */
    static InjectionTargets of(Supplier<BeanManager> container) {
        return new InjectionTargets() {
            @Override
            public <T> InjectionTarget<T> of(AnnotatedType<T> type) {
                return container.get().getInjectionTargetFactory(type).createInjectionTarget(null);
            }

            @Override
            public void validate(InjectionPoint point) {
                container.get().validate(point);
            }
        };
    }
}
