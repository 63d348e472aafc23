package io.muster.cdi.extension;

import io.muster.MusterException;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.bytecode.Classes;
import io.muster.cdi.Migrate;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.DirectMethod;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.replica.ReplicaInstances;
import io.muster.cdi.extension.replica.ReplicaScope;
import io.muster.cdi.extension.routing.CallRouter;
import io.muster.cdi.extension.routing.CallerContext;
import io.muster.cdi.extension.routing.WriteInvocation;
import io.muster.codes.DeploymentErrors;
import io.muster.inspect.TestFindings;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.interceptor.InvocationContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives every call of a facade, and runs it as a write, a read or a {@link DirectMethod}. No call proceeds to the
 * facade's own fields.
 *
 * <p>This bean has a normal scope for the sake of its client proxy. Weld does not intercept a facade again during one
 * of its calls, unless a client proxy lies between the two.
 */
@ApplicationScoped
public class CallDispatcher implements TestFindings {
    private final MusterLifecycle lifecycle;

    /** For the client proxy. */
    @SuppressWarnings("NullAway") // a proxy uses no field
    CallDispatcher() {
        this.lifecycle = null;
    }

    @Inject
    CallDispatcher(MusterLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    @Override
    public List<String> failures() {
        return lifecycle.testFailures();
    }

    /** Runs a call. The method is public, because the client proxy has that effect only on public methods. */
    public @Nullable Object dispatch(InvocationContext call, CallerContext caller) throws Exception {
        ReplicatedBean<?> bean = lifecycle.beanOf(call.getTarget());
        if (bean == null) {
            throw unknown(call);
        }
        if (lifecycle.instances() == null && call.getMethod().isAnnotationPresent(Inject.class)) {
            // Quarkus calls the initializers of a facade, which needs none.
            return null;
        }
        Object standIn = lifecycle.standIn(bean);
        if (standIn != null && call.getMethod().trySetAccessible()) {
            return ClassMembers.invoke(call.getMethod(), standIn, call.getParameters());
        }
        BeanMethod method = bean.method(call.getMethod());
        if (method == null) {
            return direct(call, bean);
        }
        try {
            return route(call, caller, bean, method);
        } catch (MusterException e) {
            // Loggers and debuggers call toString at any time.
            if (Classes.signature(call.getMethod()).equals("toString()Ljava/lang/String;")) {
                return bean.name() + " (" + e.code() + ")";
            }
            throw e;
        }
    }

    private @Nullable Object route(
            InvocationContext call, CallerContext caller, ReplicatedBean<?> bean, BeanMethod method) throws Exception {
        lifecycle.services().checkCaller();
        CallRouter router;
        try {
            router = lifecycle.router();
        } catch (NotReadyException e) {
            throw WriteInvocation.notReached(call, caller, e);
        }
        if (lifecycle.startsWork(method) && ReplicaScope.current() == null) {
            try {
                lifecycle.services().checkWorkStart(method.where());
            } catch (ServiceException e) {
                throw WriteInvocation.notReached(call, caller, e);
            }
        }
        return router.route(call, caller, bean, method);
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private @Nullable Object direct(InvocationContext call, ReplicatedBean<?> bean) throws Exception {
        DirectMethod method = bean.direct(call.getMethod());
        if (method == null) {
            throw unknown(call);
        }
        Object facade = call.getTarget();
        Object[] arguments = call.getParameters();
        return switch (method.kind()) {
            case IDENTITY -> arguments.length == 0 ? (Object) System.identityHashCode(facade) : facade == arguments[0];
            case DEFAULT -> ClassMembers.invokeOwn(bean.javaClass(), method.method(), facade, arguments);
            case STATELESS -> {
                // An observer of the application's life cycle may run before there is a replica.
                ReplicaInstances replicas = lifecycle.instances();
                yield replicas == null
                        ? call.proceed()
                        : ClassMembers.invoke(method.method(), replicas.behind(bean, facade), arguments);
            }
            case INTERNAL -> internal(call, bean, method);
        };
    }

    private static IllegalStateException unknown(InvocationContext call) {
        return new IllegalStateException(DeploymentErrors.UNROUTED_CALL + " " + call.getMethod()
                + " was not found at deployment. Declare it in a class with @Replicated");
    }

    /** Runs a helper that a write of its group has reached through another bean, and refuses any other call. */
    private @Nullable Object internal(InvocationContext call, ReplicatedBean<?> bean, DirectMethod method)
            throws Exception {
        boolean migrates = method.method().isAnnotationPresent(Migrate.class);
        ReplicaScope scope = ReplicaScope.current();
        if (scope != null
                && scope.applies()
                && scope.node() == lifecycle
                && scope.group().equals(bean.group())) {
            return lifecycle.router().runInside(call, bean, method.method(), true);
        }
        throw new IllegalStateException((migrates ? DeploymentErrors.MIGRATION : DeploymentErrors.UNROUTED_CALL) + " "
                + method.where() + " " + method.refusal());
    }
}
