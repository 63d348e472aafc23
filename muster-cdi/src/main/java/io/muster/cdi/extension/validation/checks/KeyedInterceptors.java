package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.CallOptions;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.LocalFields;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.enterprise.inject.spi.InterceptionType;
import jakarta.interceptor.AroundInvoke;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the methods that an interceptor of the application runs in the block of a key. */
final class KeyedInterceptors {
    private final BeanContainer container;
    private final CodeWalk code;
    private final BeanEffects effects;
    private final Function<Class<?>, LocalFields> fields;
    private final Map<Class<?>, Boolean> keyed = new HashMap<>();

    KeyedInterceptors(
            BeanContainer container, CodeWalk code, BeanEffects effects, Function<Class<?>, LocalFields> fields) {
        this.container = container;
        this.code = code;
        this.effects = effects;
        this.fields = fields;
    }

    /** Returns whether a method of a bean has such an interceptor. */
    boolean cover(Class<?> bean, Method method) {
        Map<Class<?>, Annotation> bindings = new LinkedHashMap<>();
        Stream.concat(Stream.of(bean.getAnnotations()), Stream.of(method.getAnnotations()))
                .filter(each -> container.isInterceptorBinding(each.annotationType()))
                .forEach(each -> bindings.put(each.annotationType(), each));
        return !bindings.isEmpty()
                && (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0
                && !LocalFields.isInitializer(method)
                && container
                        .resolveInterceptors(
                                InterceptionType.AROUND_INVOKE,
                                bindings.values().toArray(Annotation[]::new))
                        .stream()
                        .anyMatch(each -> keyed.computeIfAbsent(each.getBeanClass(), this::setsKey));
    }

    private boolean setsKey(Class<?> interceptor) {
        // An analysis of the runtime's interceptors would only delay the start.
        if (!Callers.references(interceptor, code).contains(CallOptions.class.getName())) {
            return false;
        }
        try {
            for (Method method : ClassMembers.methods(interceptor)) {
                if (method.isAnnotationPresent(AroundInvoke.class)) {
                    DataFlow flow = fields.apply(interceptor).flow(DataFlow.Role.OUTSIDE);
                    flow.analyzeCaller(method, interceptor, effects);
                    if (KeyedBlockCheck.proceedsWithKey(flow)) {
                        return true;
                    }
                }
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            // Nothing is certain about such an interceptor. A second write is still refused when it is made.
            return false;
        }
        return false;
    }
}
