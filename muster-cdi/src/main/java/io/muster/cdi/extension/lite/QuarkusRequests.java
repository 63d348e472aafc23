package io.muster.cdi.extension.lite;

import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.replica.ReplicaScope;
import jakarta.enterprise.context.ContextNotActiveException;
import java.lang.System.Logger.Level;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Tells Quarkus REST that a write, or a read for another node, has no request. Its response builder looks for the
 * request to resolve a relative location, and throws if the request scope is inactive. Activating that scope would let
 * a write use empty request-scoped beans.
 */
final class QuarkusRequests {
    private static final System.Logger LOG = System.getLogger("io.muster.cdi");
    private static final String MANAGER = "org.jboss.resteasy.reactive.server.core.CurrentRequestManager";

    private QuarkusRequests() {}

    /** Wraps the source of the current request, if the application uses Quarkus REST. */
    static void hideFromReplicas() {
        Classes.load(MANAGER, QuarkusRequests.class).ifPresent(QuarkusRequests::wrap);
    }

    static void wrap(Class<?> manager) {
        try {
            Field field = manager.getDeclaredField("currentRequest");
            field.setAccessible(true);
            Object source = field.get(null);
            field.set(
                    null,
                    Proxy.newProxyInstance(
                            manager.getClassLoader(),
                            new Class<?>[] {field.getType()},
                            (_, method, arguments) -> call(source, method, arguments)));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.log(
                    Level.WARNING,
                    "with this version of Quarkus REST, a write may fail on a relative location."
                            + " Set it with header(\"Location\", uri)",
                    e);
        }
    }

    private static @Nullable Object call(Object source, Method method, @Nullable Object[] arguments) throws Exception {
        ReplicaScope scope = method.getName().equals("get") ? ReplicaScope.current() : null;
        if (scope == null) {
            return ClassMembers.invoke(method, source, arguments);
        }
        try {
            return scope.applies() ? null : ClassMembers.invoke(method, source, arguments);
        } catch (ContextNotActiveException readOfAnotherNode) {
            return null;
        }
    }
}
