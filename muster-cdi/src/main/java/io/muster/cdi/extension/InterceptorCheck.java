package io.muster.cdi.extension;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanAttributes;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.Decorator;
import jakarta.enterprise.inject.spi.InterceptionType;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Reports decorators and interceptors that would silently never run (problems 1008, 1016 and 1017). An interceptor is
 * affected if its priority is above the router's or if only {@code beans.xml} enables it.
 *
 * <p>The deploying thread runs this check once, when the container can resolve interceptors. The container does not
 * reveal what the {@code beans.xml} of another archive enables, so that case is a warning.
 *
 * @param withoutPriority interceptors that only a {@code beans.xml} can enable
 */
record InterceptorCheck(BeanManager container, List<AnnotatedType<?>> withoutPriority, Problems problems) {

    /** Checks the interceptors of every routed method. */
    void check(ReplicatedBean<?> bean) {
        AnnotatedType<?> type = bean.type();
        Map<String, Set<String>> behind = new TreeMap<>();
        Map<String, Set<String>> maybe = new TreeMap<>();
        for (AnnotatedMethod<?> method : type.getMethods()) {
            Method member = method.getJavaMember();
            if (bean.routes(member)) {
                String name = CallChain.id(member, member.getParameterCount());
                Map<Class<? extends Annotation>, Annotation> bindings = bindings(type, method);
                behindRouter(bindings)
                        .forEach(found -> behind.computeIfAbsent(found, _ -> new TreeSet<>())
                                .add(name));
                enabledElsewhere(bindings.keySet())
                        .forEach(found -> maybe.computeIfAbsent(found, _ -> new TreeSet<>())
                                .add(name));
            }
        }
        maybe.keySet().removeAll(behind.keySet());
        String where = bean.javaClass().getSimpleName();
        behind.forEach((interceptor, methods) -> problems.error(
                DeploymentErrors.LATE_INTERCEPTOR,
                where,
                "calls " + String.join(", ", methods) + " through the interceptor " + interceptor
                        + ", which has a priority above the router's or is enabled in beans.xml only,"
                        + " so it would never run. Give it a @Priority below 4900"));
        maybe.forEach((interceptor, methods) -> problems.warning(
                DeploymentWarnings.UNORDERED_INTERCEPTOR,
                where,
                "has a binding of the interceptor " + interceptor + " for " + String.join(", ", methods)
                        + ", but the interceptor has no @Priority, so it does not run here"
                        + " even if a beans.xml enables it."
                        + " Give it a @Priority below 4900"));
    }

    /**
     * Reports decorators of the bean. They would not run, because a container decorates only instances that it creates.
     */
    void checkDecorators(ReplicatedBean<?> bean) {
        for (Decorator<?> decorator : decorators(bean)) {
            problems.error(
                    DeploymentErrors.DECORATED,
                    bean.javaClass().getSimpleName(),
                    "is decorated by " + decorator.getBeanClass().getSimpleName()
                            + ", but decorators do not apply to replicated beans. Replace it with an @Interceptor"
                            + " with @Priority(2000), and put its binding on the decorated methods");
        }
    }

    /** Returns the bean's decorators. CDI Lite lacks {@code createBeanAttributes}, so its own bean is looked up. */
    private List<Decorator<?>> decorators(ReplicatedBean<?> bean) {
        BeanAttributes<?> declared;
        try {
            declared = container.createBeanAttributes(bean.type());
        } catch (UnsupportedOperationException lite) {
            declared = container.getBeans(Object.class, Any.Literal.INSTANCE).stream()
                    .filter(each -> each.getBeanClass() == bean.javaClass())
                    .findFirst()
                    .orElseThrow();
        }
        return container.resolveDecorators(
                declared.getTypes(), declared.getQualifiers().toArray(Annotation[]::new));
    }

    /**
     * Returns the meta-annotations of a binding or stereotype. Only CDI Full can redefine them, so CDI Lite uses
     * reflection.
     */
    private static Set<Annotation> definition(Class<? extends Annotation> type, Supplier<Set<Annotation>> ofContainer) {
        try {
            return ofContainer.get();
        } catch (UnsupportedOperationException lite) {
            return Set.of(type.getAnnotations());
        }
    }

    private Map<Class<? extends Annotation>, Annotation> bindings(AnnotatedType<?> type, AnnotatedMethod<?> method) {
        Map<Class<? extends Annotation>, Annotation> bindings = new LinkedHashMap<>();
        collect(type.getAnnotations(), bindings);
        // A binding on the method overrides a binding of the same type on the class.
        collect(method.getAnnotations(), bindings);
        return bindings;
    }

    private List<String> behindRouter(Map<Class<? extends Annotation>, Annotation> bindings) {
        List<Annotation> all = new ArrayList<>(bindings.values());
        all.removeIf(this::isUnregistered);
        all.add(Routed.Literal.INSTANCE);
        List<String> names =
                container.resolveInterceptors(InterceptionType.AROUND_INVOKE, all.toArray(Annotation[]::new)).stream()
                        .map(interceptor -> interceptor.getBeanClass().getSimpleName())
                        .toList();
        int router = names.indexOf(RouterInterceptor.class.getSimpleName());
        return router < 0 ? List.of() : names.subList(router + 1, names.size());
    }

    /** Quarkus refuses a binding from a jar that it has not indexed, such as {@code @Retry} without its extension. */
    private boolean isUnregistered(Annotation binding) {
        try {
            container.resolveInterceptors(InterceptionType.AROUND_INVOKE, binding);
            return false;
        } catch (IllegalArgumentException _) {
            return true;
        }
    }

    private List<String> enabledElsewhere(Set<Class<? extends Annotation>> bindings) {
        List<String> names = new ArrayList<>();
        for (AnnotatedType<?> interceptor : withoutPriority) {
            Map<Class<? extends Annotation>, Annotation> own = new LinkedHashMap<>();
            collect(interceptor.getAnnotations(), own);
            if (!own.isEmpty() && bindings.containsAll(own.keySet())) {
                names.add(interceptor.getJavaClass().getSimpleName());
            }
        }
        return names;
    }

    /** Collects the interceptor bindings among annotations, including those of stereotypes and of other bindings. */
    private void collect(Set<Annotation> annotations, Map<Class<? extends Annotation>, Annotation> bindings) {
        for (Annotation annotation : annotations) {
            Class<? extends Annotation> type = annotation.annotationType();
            if (container.isInterceptorBinding(type)) {
                boolean added = !annotation.equals(bindings.put(type, annotation));
                if (added) {
                    collect(definition(type, () -> container.getInterceptorBindingDefinition(type)), bindings);
                }
            } else if (container.isStereotype(type)) {
                collect(definition(type, () -> container.getStereotypeDefinition(type)), bindings);
            }
        }
    }
}
