package io.muster.cdi.extension.model;

import io.muster.Consistency;
import io.muster.codec.ArgumentsCodec;
import io.muster.codec.FailureCodec;
import io.muster.codec.TypeCodec;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A routed method of a replicated bean. It is resolved at deployment, so calls need no reflection. */
public sealed interface BeanMethod {

    /** Bean and method for messages, such as {@code Stock.receive(String,int)}. */
    String where();

    /** Returns the invoker of the method. */
    Invoker invoker();

    /** Returns the codec of the result, or of the value of a returned stage; null for {@code void}. */
    @Nullable
    TypeCodec<Object> result();

    /** Returns the codec of what the method throws. */
    FailureCodec failures();

    /** Returns the codec of the response of a {@code WebApplicationException}; null without Jakarta REST. */
    @Nullable
    TypeCodec<Object> responses();

    /**
     * A method that changes the state.
     *
     * @param id stable id of the command inside the bean
     * @param formerly the earlier ids of the command
     * @param timeout own deadline; null for the default
     * @param forward whether a follower forwards the call to the leader
     * @param rollback whether an exception restores the state
     * @param timed whether a Fault Tolerance timeout encloses the call
     * @param takesContext whether its last parameter is the context
     * @param arguments codec of its arguments, without the context
     * @param result codec of its result; null for none
     * @param failures codec of what it throws
     */
    record WriteMethod(
            String where,
            String id,
            List<String> formerly,
            Invoker invoker,
            @Nullable Duration timeout,
            boolean forward,
            boolean rollback,
            boolean timed,
            boolean takesContext,
            ArgumentsCodec arguments,
            @Nullable TypeCodec<Object> result,
            FailureCodec failures,
            @Nullable TypeCodec<Object> responses)
            implements BeanMethod {}

    /**
     * A method that changes nothing.
     *
     * @param timeout own deadline; null for the default
     * @param maxStaleness how old the state may be; null unless its level is BOUNDED
     * @param arguments codec of its arguments; null if they cannot be sent to another node
     * @param result codec of its result; null for none
     */
    record ReadMethod(
            String where,
            String id,
            Invoker invoker,
            @Nullable Duration timeout,
            Consistency level,
            @Nullable Duration maxStaleness,
            @Nullable ArgumentsCodec arguments,
            @Nullable TypeCodec<Object> result,
            FailureCodec failures,
            @Nullable TypeCodec<Object> responses)
            implements BeanMethod {}

    /**
     * Invokes a method on a plain instance.
     *
     * @param handle of type {@code (Object, Object[]) -> Object}
     * @param isAsync whether the method returns a stage, or a {@code Uni}, which {@link #invoke} turns into a stage
     * @param method the method
     */
    record Invoker(MethodHandle handle, boolean isAsync, Method method) {
        private static final MethodType FORM = MethodType.methodType(Object.class, Object.class, Object[].class);

        public static Invoker of(Method method) throws IllegalAccessException {
            method.setAccessible(true);
            MethodHandle handle = MethodHandles.lookup()
                    .unreflect(method)
                    .asFixedArity()
                    .asSpreader(Object[].class, method.getParameterCount())
                    .asType(FORM);
            return new Invoker(handle, Stages.isAsync(method), method);
        }

        public @Nullable Object invoke(Object target, @Nullable Object[] arguments) throws Throwable {
            Object result = (Object) handle.invokeExact(target, arguments);
            return isAsync && result != null ? Stages.toStage(method, result) : result;
        }
    }
}
