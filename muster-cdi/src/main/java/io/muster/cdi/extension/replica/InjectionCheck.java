package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.Injections;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.codes.DeploymentErrors;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Annotated;
import jakarta.enterprise.inject.spi.AnnotatedParameter;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.inject.Provider;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * Reports problems 1011 and 1114 for replicated beans that are injected by an interface or superclass. The container
 * can resolve those only after discovery.
 */
record InjectionCheck(
        ReplicatedBean<?> bean, BeanManager container, Map<Class<?>, ReplicatedBean<?>> all, Problems problems) {

    /** Checks an injection point that the container resolves. */
    void check(InjectionPoint point) {
        String where =
                bean.javaClass().getSimpleName() + "." + point.getMember().getName();
        boolean later = point.getType() instanceof ParameterizedType generic
                && (generic.getRawType() == Instance.class || generic.getRawType() == Provider.class);
        Type type = later ? ((ParameterizedType) point.getType()).getActualTypeArguments()[0] : point.getType();
        List<Bean<?>> beans = Injections.beans(container, type, point.getQualifiers());
        // Skip an Instance of several beans or of a type variable: the application chooses the bean at run time.
        ReplicatedBean<?> other = beans.size() == 1 ? all.get(beans.getFirst().getBeanClass()) : null;
        if (other == null || (!later && point.getMember() instanceof Constructor)) {
            return;
        }
        problems.error(
                DeploymentErrors.INDIRECT_INJECTION,
                where,
                "injects the replicated bean " + other.javaClass().getSimpleName()
                        + " by initializer, Instance or Provider. Inject it into a field or the constructor");
    }

    /** Checks a field or constructor parameter that receives another replicated bean. */
    void check(String point, Class<?> type) {
        ReplicatedBean<?> other = all.get(type);
        if (other != null && !other.group().equals(bean.group())) {
            problems.error(
                    DeploymentErrors.OTHER_GROUP,
                    bean.javaClass().getSimpleName() + "." + point,
                    "injects " + type.getSimpleName() + " of group " + other.group() + " into a bean of group "
                            + bean.group()
                            + ": such calls are neither atomic nor deterministic. Remove the injection,"
                            + " and call both beans from one that is not replicated");
        }
    }

    /** Checks that a property which Muster supplies has a value. */
    void checkProperty(String name, Annotated point) {
        try {
            ConfigPropertyValues.of(point);
        } catch (NoSuchElementException | IllegalArgumentException e) {
            problems.error(
                    DeploymentErrors.CONFIG_PROPERTY,
                    bean.javaClass().getSimpleName() + "." + name,
                    "is a @ConfigProperty that cannot be injected: " + e.getMessage()
                            + ". Set the property, or give it a defaultValue");
        }
    }

    /** Reports an initializer parameter that is a property the container cannot supply. Returns whether it did. */
    boolean refuseProperty(AnnotatedParameter<?> point) {
        boolean refused = ConfigPropertyValues.isUnsatisfied(point, container);
        if (refused) {
            problems.error(
                    DeploymentErrors.CONFIG_PROPERTY,
                    bean.javaClass().getSimpleName() + "."
                            + point.getDeclaringCallable().getJavaMember().getName(),
                    "takes a @ConfigProperty, which the container does not supply to an initializer"
                            + " of a replicated bean." + " Inject it into a field or the constructor");
        }
        return refused;
    }
}
