package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that changes the state of a {@link Replicated} bean.
 *
 * <p>Each call becomes one log entry and takes effect once on each replica. The method runs on every node, and again
 * when a node replays its log. It must therefore be deterministic: it must not use the system clock, randomness, I/O or
 * hash iteration order; see {@link Deterministic}. The caller receives the method's result or exception, on whichever
 * node the call was made. Arguments and results are copied, never shared.
 *
 * <p>This annotation does not make its class a replicated bean. The class or one of its methods needs
 * {@link Replicated}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Write {

    /**
     * The stable id of the command within the bean. The default is the method name with its parameter types, such as
     * {@code receive(String,int)}.
     */
    String id() default "";

    /**
     * Earlier ids of this method, so that existing log entries can be replayed. The method logs its new id once its
     * release is active.
     */
    String[] formerly() default {};

    /**
     * The timeout of the call, including forwarding and retries, for example {@code "2s"}, {@code "300ms"} or
     * {@code "PT2S"}. The default is {@code muster.write.timeout}. The key {@code muster.bean.<Bean>.<method>.timeout}
     * overrides this value.
     */
    String timeout() default "";

    /**
     * Whether a follower forwards the call to the leader. If false, a call on a follower throws
     * {@code NotLeaderException}.
     */
    boolean forward() default true;

    /**
     * Whether an exception restores the state that the bean, and the replicated beans that it calls, had before the
     * command. By default, changes made before an exception are kept.
     *
     * <p>Every replica encodes the whole state of these beans before each call, so the cost grows with the state, not
     * with the change. Only the outermost write rolls back, so deployment refuses a write that calls this method unless
     * it has {@code rollback = true} too and lets the exception pass. In a cluster without releases, do not change this
     * value on a method that has been called, because replaying its log entries would give another state.
     */
    boolean rollback() default false;
}
