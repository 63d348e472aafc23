package io.muster.cdi;

import io.muster.Consistency;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a {@link Replicated} bean that does not change state. It runs on the replica of the calling node. A
 * client or a standby has no current replica, and sends the call to a member that has one.
 *
 * <p>No write is applied while a read runs. The read therefore sees a consistent state of all beans in its group, and
 * should be short. A mutable result is copied before it is returned.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Read {

    /**
     * The consistency level; at most one. The default is the level of the bean. The key
     * {@code muster.bean.<Bean>.<method>.consistency} overrides it.
     */
    Consistency[] value() default {};

    /**
     * The maximum age of the state, for example {@code "500ms"}. Allowed only at level {@link Consistency#BOUNDED}. The
     * key {@code muster.bean.<Bean>.<method>.max-staleness} overrides it.
     */
    String maxStaleness() default "";

    /**
     * The maximum time to wait for the consistency level, for example {@code "500ms"}. The default is
     * {@code muster.read.timeout}. The key {@code muster.bean.<Bean>.<method>.timeout} overrides it.
     */
    String timeout() default "";
}
