package io.muster.cdi;

import jakarta.enterprise.inject.Stereotype;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a durable workflow. The class implements {@link io.muster.service.workflow.WorkflowCode}, and each replay
 * gets a new instance. Start executions through an injected {@link io.muster.service.workflow.Workflows}.
 */
@Documented
@Stereotype
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Workflow {
    /** {@return the stored name; by default the simple name of the class} */
    String name() default "";

    /** {@return the version of new executions; an open one keeps its own} */
    int version() default 1;

    /** {@return how long a closed execution is kept, such as {@code 7d}; {@code ${key:default}} is replaced} */
    String retention() default "24h";

    /**
     * {@return the least time for which the key of a closed execution refuses duplicates; by default the retention} A
     * full shard may evict the result earlier, but not the key.
     */
    String keyWindow() default "";

    /** {@return the queue in which each execution holds a slot from its beginning to its end; by default none} */
    String queue() default "";
}
