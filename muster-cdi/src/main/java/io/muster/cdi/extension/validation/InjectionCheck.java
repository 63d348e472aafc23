package io.muster.cdi.extension.validation;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import jakarta.enterprise.inject.AmbiguousResolutionException;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.inject.Provider;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports problems 1011 and 1114 for replicated beans that are injected by an interface or superclass. The container
 * can resolve those only after discovery.
 */
public final class InjectionCheck {
    private final ReplicatedBean<?> bean;
    private final BeanManager container;
    private final Map<Class<?>, ReplicatedBean<?>> all;
    private final Problems problems;

    public InjectionCheck(
            ReplicatedBean<?> bean, BeanManager container, Map<Class<?>, ReplicatedBean<?>> all, Problems problems) {
        this.bean = bean;
        this.container = container;
        this.all = all;
        this.problems = problems;
    }

    /** Checks an injection point that the container resolves. */
    public void check(InjectionPoint point) {
        String where =
                bean.javaClass().getSimpleName() + "." + point.getMember().getName();
        boolean later = point.getType() instanceof ParameterizedType generic
                && (generic.getRawType() == Instance.class || generic.getRawType() == Provider.class);
        Type type = later ? ((ParameterizedType) point.getType()).getActualTypeArguments()[0] : point.getType();
        ReplicatedBean<?> other = resolve(type, point.getQualifiers());
        if (other == null) {
            return;
        }
        problems.error(
                1011,
                where,
                "injects the replicated bean " + other.javaClass().getSimpleName()
                        + " by constructor, initializer, Instance or Provider. Inject it into a field");
    }

    /** Checks a field that holds another replicated bean. */
    public void check(Field field, Class<?> type) {
        ReplicatedBean<?> other = all.get(type);
        if (other != null && !other.group().equals(bean.group())) {
            problems.error(
                    1114,
                    bean.javaClass().getSimpleName() + "." + field.getName(),
                    "injects " + type.getSimpleName() + " of group " + other.group() + " into a bean of group "
                            + bean.group()
                            + ": such calls are neither atomic nor deterministic. Call it from outside");
        }
    }

    private @Nullable ReplicatedBean<?> resolve(Type type, Set<Annotation> qualifiers) {
        try {
            Set<Bean<?>> candidates = container.getBeans(type, qualifiers.toArray(Annotation[]::new));
            Bean<?> resolved = candidates.isEmpty() ? null : container.resolve(candidates);
            return resolved == null ? null : all.get(resolved.getBeanClass());
        } catch (AmbiguousResolutionException | IllegalArgumentException e) {
            // For an Instance of several beans or of a type variable, the application chooses at run time.
            return null;
        }
    }
}
