package io.muster.cdi.extension;

import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.ClassProxy;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.codes.DeploymentErrors;
import jakarta.enterprise.inject.CreationException;
import jakarta.interceptor.InvocationContext;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The methods that a container's subclass of a bean does not override, although Muster must see their calls. Weld 5
 * and 6 miss the bridge to a generic method of a package-private superclass if the bean overloads that method.
 */
public final class InterceptionGaps {
    private final Class<?> bean;
    private final Class<?> subclass;
    private final Overrides overrides;
    private final Set<String> overridden;
    private final List<Method> gaps;
    private ClassProxy.@Nullable Generated closed;

    /** The interceptor that receives the calls which the container misses. */
    interface Handler {
        @Nullable
        Object handle(InvocationContext call) throws Exception;
    }

    /** Finds the gaps through which a call reaches a method that {@code wanted} accepts. */
    public InterceptionGaps(Class<?> bean, Class<?> subclass, Predicate<Method> wanted) {
        this.bean = bean;
        this.subclass = subclass;
        this.overrides = new Overrides(bean);
        this.overridden = generated()
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .map(Classes::signature)
                .collect(Collectors.toSet());
        this.gaps = overrides.entryPoints().stream()
                .filter(each -> !overridden.contains(Classes.signature(each))
                        && (each.getModifiers() & (Modifier.FINAL | Modifier.ABSTRACT)) == 0
                        && Overrides.isOverridableIn(bean, each)
                        && wanted.test(overrides.implementation(each))
                        && !ClassProxy.isForwardingBridge(each))
                .toList();
    }

    private Stream<Class<?>> generated() {
        return ClassMembers.hierarchy(subclass).takeWhile(each -> each != bean);
    }

    /** Reports the gaps, for a container whose instances Muster cannot replace. */
    public void report(Problems problems) {
        for (Method gap : gaps) {
            Method method = overrides.implementation(gap);
            problems.error(
                    DeploymentErrors.UNROUTED_CALL,
                    bean.getSimpleName() + "." + CallChain.id(method, method.getParameterCount()),
                    "is not intercepted by this container, so it would run on one node only. "
                            + (method.getDeclaringClass() == bean
                                    ? "Remove the annotation that exempts it from interceptors"
                                    : "Override it in " + bean.getSimpleName() + " with the same annotations, and call"
                                            + " super." + method.getName()));
        }
    }

    /** Returns a new instance itself if there are no gaps, and otherwise a copy whose class overrides them too. */
    Object close(Object instance, Handler handler) {
        if (gaps.isEmpty()) {
            return instance;
        }
        Object copy = closedClass().create((self, gap, arguments) -> {
            Method method = overrides.implementation(gap);
            return overridden.contains(Classes.signature(method)) && method.trySetAccessible()
                    ? ClassMembers.invoke(method, self, arguments)
                    : handler.handle(new UninterceptedCall(bean, self, method, arguments));
        });
        for (Field field : ClassMembers.fields(subclass).toList()) {
            try {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    field.set(copy, field.get(instance));
                }
            } catch (IllegalAccessException e) {
                throw new CreationException(field + " cannot be set", e);
            }
        }
        return copy;
    }

    private synchronized ClassProxy.Generated closedClass() {
        if (closed == null) {
            closed = ClassProxy.subclass(subclass, gaps);
        }
        return closed;
    }
}
