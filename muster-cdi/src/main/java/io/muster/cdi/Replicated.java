package io.muster.cdi;

import io.muster.Consistency;
import io.muster.cdi.guard.RequiresExtension;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Stereotype;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a bean whose state is replicated. Each write runs once on every replica of the group, in the same order, and is
 * durable on a quorum before it returns.
 *
 * <p>The state consists of all fields that are not static, transient or injected. Inject the class like any other bean.
 * The injected facade sends {@link Write} methods through the log and runs {@link Read} methods on the local replica.
 *
 * <p>This annotation implies {@link ApplicationScoped}. It is not inherited: a subclass is a separate bean.
 *
 * <p>It may also be placed on a stereotype, which then makes its beans replicated.
 */
@Stereotype
@RequiresExtension
@ApplicationScoped
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Replicated {

    /**
     * The stable name of the bean in its group. The default is the simple class name. Every logged command contains the
     * name, so set it before you rename the class.
     */
    String value() default "";

    /**
     * The Raft group of the bean. Beans in a group share one log, and a write can change several of them atomically.
     */
    String group() default "default";

    /**
     * The consistency level of reads that specify none, including public methods without an annotation. The default is
     * {@code muster.read.default}, which is linearizable unless configured.
     */
    Consistency[] read() default {};
}
