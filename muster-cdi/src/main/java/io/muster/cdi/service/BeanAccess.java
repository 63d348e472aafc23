package io.muster.cdi.service;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.codec.view.Secrets;
import io.muster.codec.view.SensitiveValues;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.reflect.Method;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the application's beans from the threads of a service. */
public final class BeanAccess {
    private static final int IDLE_MAX = 256;

    private final BeanContainer container;
    private final Bean<?> requestControl;
    private final @Nullable TestDoubles doubles;

    /** Pools the request context controllers, which are costly to create and not thread-safe. */
    private final Queue<Control> idle = new ArrayBlockingQueue<>(IDLE_MAX);

    private record Control(RequestContextController request, CreationalContext<?> creation) {}

    /**
     * Code that uses a bean.
     *
     * @param <B> the bean class
     * @param <R> the result type
     */
    public interface Use<B, R extends @Nullable Object> {
        /** Runs the code. */
        R with(B bean) throws Exception;
    }

    BeanAccess(BeanContainer container, boolean test) {
        this.doubles = test ? new TestDoubles(container) : null;
        this.container = container;
        this.requestControl = container.resolve(container.getBeans(RequestContextController.class));
    }

    /** Returns the container. */
    public BeanContainer container() {
        return container;
    }

    /** Returns the test doubles, or null outside a test. */
    @Nullable
    TestDoubles doubles() {
        return doubles;
    }

    /** Returns an instance of one of Muster's own beans. */
    <B> B get(Class<B> type) {
        return container.createInstance().select(type).get();
    }

    /** Returns the bean that a class declares, whatever its qualifiers. */
    @SuppressWarnings("unchecked") // the bean's class is the requested one
    public <B> Bean<B> find(Class<B> type) {
        return (Bean<B>) Stream.of(type, Object.class)
                .flatMap(wanted -> container.getBeans(wanted, Any.Literal.INSTANCE).stream())
                .filter(bean -> bean.getBeanClass() == type)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        type.getName() + " is not a bean: give it a scope, such as @ApplicationScoped"));
    }

    /** Returns the bean that runs the jobs, consumers and tasks of a class. In a test, it may be an alternative. */
    <B> Bean<B> worker(Class<B> type) {
        return doubles == null ? find(type) : TestDoubles.replacement(find(type), container);
    }

    /**
     * Runs code on a bean's instance, with its interceptors, in a request context. A {@code @Dependent} instance is
     * destroyed afterwards.
     */
    public <B, R extends @Nullable Object> R use(Bean<B> bean, Use<B, R> code) throws Exception {
        return inRequest(() -> {
            @SuppressWarnings("unchecked") // a mock has the class of its bean
            B installed = doubles == null ? null : (B) TestDoubles.installed(bean, container);
            if (installed != null) {
                return code.with(installed);
            }
            CreationalContext<B> creation = container.createCreationalContext(bean);
            // Use the contextual instance, because the client proxy does not forward private methods.
            B instance = container.getContext(bean.getScope()).get(bean, creation);
            try {
                return code.with(instance);
            } finally {
                if (bean.getScope() == Dependent.class) {
                    bean.destroy(instance, creation);
                }
            }
        });
    }

    /** Calls an accessible method of a bean, as {@link #use} runs code. */
    <B> @Nullable Object call(Bean<B> bean, Method method, @Nullable Object... arguments) throws Exception {
        return this.<B, @Nullable Object>use(bean, target -> ClassMembers.invoke(method, target, arguments));
    }

    /** Calls a method whose result is not used, and returns when its work is done; see {@link DiscardedResults}. */
    <B> void run(Bean<B> bean, Method method, @Nullable Object... arguments) throws Exception {
        var _ = use(bean, target -> {
            try {
                DiscardedResults.complete(method, ClassMembers.invoke(method, target, arguments));
            } catch (Exception | Error e) {
                // The service that reports the failure knows the values, but not the annotations of the parameters.
                if (Secrets.masked(e, SensitiveValues.ofParameters(method, arguments)) instanceof Exception masked) {
                    throw masked;
                }
                throw e;
            }
            return true;
        });
    }

    /** Runs code in a request context. */
    public <R extends @Nullable Object> R inRequest(Callable<R> code) throws Exception {
        Control pooled = idle.poll();
        Control control = pooled != null ? pooled : newControl();
        boolean activated = control.request().activate();
        try {
            return code.call();
        } finally {
            if (activated) {
                control.request().deactivate();
            }
            if (!idle.offer(control)) {
                control.creation().release();
            }
        }
    }

    private Control newControl() {
        CreationalContext<?> creation = container.createCreationalContext(requestControl);
        Object request = container.getReference(requestControl, RequestContextController.class, creation);
        return new Control((RequestContextController) request, creation);
    }
}
