package io.muster.cdi.extension.model;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.cdi.ReadOnly;
import io.muster.spi.CommandHandler;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the CDI extensions to Muster's services, so that the code for replicated beans imports neither the services
 * nor their CDI bindings. The portable and the build compatible extension both use this interface, so it uses only
 * types that CDI Full and CDI Lite share.
 */
public interface Addon {
    /** Returns a new instance for one application. The implementation is loaded by name to avoid importing it. */
    static Addon create() {
        try {
            return Class.forName("io.muster.cdi.service.addon.ServiceAddon")
                    .asSubclass(Addon.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("ServiceAddon is missing from the jar of muster-cdi", e);
        }
    }

    /** Returns the classes that the extension must add as beans or interceptors. One implements {@link Health}. */
    List<Class<?>> beans();

    /** Returns the interceptor binding that the extension adds to each method that {@link #intercepts} accepts. */
    Annotation interceptorBinding();

    /** Returns whether a method of the application needs the {@link #interceptorBinding}. Any thread may call this. */
    boolean intercepts(Method method);

    /**
     * Returns the class called {@code className} if injection points of that type get a {@link Named} bean, or else
     * empty. It loads no application class.
     */
    Optional<Class<?>> namedType(String className);

    /** Handles a call of an activity that the container has not intercepted, as the interceptor would. */
    @Nullable
    Object callActivity(InvocationContext call, BeanContainer container) throws Exception;

    /** Checks the bytecode of the enabled bean classes. The container resolves their injection points. */
    void checkCode(Collection<Class<?>> beans, BeanContainer container, Problems problems);

    /** Checks the transactions and SQL steps of the beans, given the writes that start work. */
    void checkTransactions(
            Collection<Class<?>> beans, Set<Method> startingWork, BeanContainer container, Problems problems);

    /**
     * Finds out what an application uses.
     *
     * @param beans its enabled bean classes
     * @param injected all classes into which the container injects
     */
    Deployed deploy(Collection<Class<?>> beans, Collection<Class<?>> injected, MusterConfig config, Problems problems);

    /** The services of one application, and their life cycle. */
    interface Deployed {
        /** Returns the named beans that the extension must add. */
        List<Named> namedBeans();

        /** Returns the given groups of the application, followed by the groups of the services. */
        Map<String, CommandHandler> after(Map<String, CommandHandler> groups);

        /** Returns whether the application has SQL steps or an outbox. */
        boolean needsDatabase();

        /** Declares the jobs and workflows. Call it before the node starts, because replayed writes may start them. */
        void declare(BeanContainer container);

        /** Makes the services available to the application, once the node runs. After a failure, call {@link #stop}. */
        void attach(MusterNode node, BeanContainer container);

        /** Adds messages about the beans to the cluster's list of problems. Call it after {@link #attach}. */
        void listProblems(Supplier<List<String>> messages);

        /** Starts the annotated background work. Further calls have no effect. */
        void start(BeanContainer container);

        /** Throws if the current thread must not call a replicated bean. */
        void checkCaller();

        /** Throws if the current thread must not call a write that starts work, because it is inside a transaction. */
        void checkWorkStart(String write);

        /** Makes handles survive {@link #renew}, and record the calls to repeat. Call it before {@link #declare}. */
        void allowReset(StartupCalls startup);

        /** Makes the next stop interrupt running work without the grace period. */
        void abandonWork();

        /** Replaces the stopped services by empty ones, which are started like the first. */
        void renew();

        /** Stops taking work, and waits for the running work. */
        void drain();

        /** Stops the services; call it before the node is closed. It may be called again afterwards. */
        void stop();
    }

    /** What the services add to the readiness check. */
    interface Health {
        /** Returns why a service keeps this node unready, or empty. */
        Optional<String> unready();

        /** Returns the findings that do not affect readiness, by their key in the health check's data. */
        Map<String, Optional<String>> notes();
    }

    /**
     * An application-scoped bean with a name. A producer cannot supply it, because the name takes part in resolution.
     *
     * @param type its only bean type besides {@code Object}
     * @param readOnly whether its qualifier is {@link ReadOnly} instead of {@code @Named}
     * @param instance creates the instance, once the node runs
     */
    record Named(Type type, String name, boolean readOnly, Supplier<Object> instance) {
        /** Returns the qualifier of a bean with these components. */
        public static Annotation qualifier(String name, boolean readOnly) {
            return readOnly ? ReadOnly.Literal.of(name) : NamedLiteral.of(name);
        }
    }
}
