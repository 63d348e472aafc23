package io.muster.cdi.extension.validation.declarations;

import io.muster.bytecode.Classes;
import io.muster.cdi.Migrate;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.DirectMethod;
import io.muster.cdi.extension.model.DirectMethod.Kind;
import io.muster.cdi.extension.model.ReplicatedBean.Signature;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the helpers, callbacks and default methods of a replicated class run when a caller reaches them on the
 * injected bean. One that uses the state is a read if it passes the checks of a read. Otherwise its call fails.
 *
 * @param changes tells whether a method may change the state
 * @param asRead returns the model of a method as a read, or null if its result cannot be copied
 */
record DirectMethodReader(
        MethodTable table,
        InstanceUse instance,
        Predicate<Method> changes,
        Function<Method, @Nullable BeanMethod> asRead) {
    private static final Set<String> IDENTITY = Set.of("equals(Ljava/lang/Object;)Z", "hashCode()I");

    /** Adds the methods that are reads to {@code routed}, and returns the rest. */
    Map<Signature, DirectMethod> read(Map<Signature, BeanMethod> routed) {
        Map<Signature, DirectMethod> direct = new HashMap<>();
        table.others().forEach((signature, method) -> {
            Kind kind = kind(method);
            String refusal = kind == Kind.INTERNAL ? addRead(method, routed) : "";
            if (!routed.containsKey(signature)) {
                method.trySetAccessible();
                direct.put(signature, new DirectMethod(table.where(method), method, kind, refusal));
            }
        });
        return direct;
    }

    private Kind kind(Method method) {
        if (table.isHook(method)) {
            return Kind.INTERNAL;
        }
        if (IDENTITY.contains(Classes.signature(method))) {
            return Kind.IDENTITY;
        }
        if (method.isDefault()) {
            return Kind.DEFAULT;
        }
        return instance.isStateless(method) ? Kind.STATELESS : Kind.INTERNAL;
    }

    /** Adds a method as a read, or returns why it is none. */
    private String addRead(Method method, Map<Signature, BeanMethod> routed) {
        if (table.isHook(method)) {
            return "is " + (method.isAnnotationPresent(Migrate.class) ? "a @Migrate" : "a hook")
                    + ", which only Muster calls";
        }
        if (changes.test(method)) {
            return "changes the state and is no write, so it would change one replica only. " + table.makeWrite(method);
        }
        BeanMethod read = asRead.apply(method);
        if (read == null) {
            return "uses the state, and its result cannot be copied. Return a value, such as a List or a record";
        }
        routed.put(Signature.of(method), read);
        return "";
    }
}
