package io.muster.service.entity;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a method of an interface as a call to an entity. Its parameters and its result must be encodable. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Rpc {
    /** {@return the stored name, unique in the entity; the name of the method by default} */
    String name() default "";

    /**
     * Returns whether calls are stored in the log. The method then runs at least once, and its reply, saved state and
     * tells count exactly once. Otherwise it runs at most once, and cannot save.
     *
     * @return whether calls are stored
     */
    boolean persisted() default false;

    /** {@return whether only entities and activities may call the method} */
    boolean internal() default false;

    /** {@return whether the SQL on {@link EntityContext#connection} commits exactly once; needs {@code persisted}} */
    boolean sql() default false;

    /** {@return how long one delivery of a method with {@code sql = true} may take} */
    String sqlTimeout() default "30s";
}
