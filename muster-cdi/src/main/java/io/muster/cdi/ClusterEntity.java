package io.muster.cdi;

import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Stereotype;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a type of entities. The class implements at least one interface with {@link io.muster.service.entity.Rpc}
 * methods, and callers inject {@link io.muster.service.entity.Entities} of that interface. Each entity gets its own
 * instance, on the leader of its shard.
 */
@Documented
@Stereotype
@Dependent
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@SuppressWarnings("InjectScopeAnnotationOnInterfaceOrAbstractClass") // the default scope of a stereotype
public @interface ClusterEntity {
    /** {@return the stored name of the type; the simple class name by default} */
    String name() default "";

    /** {@return the shard group, whose change keeps a node unready once entities have state or messages} */
    String shardGroup() default "default";

    /** {@return how long an instance stays in memory without a call; may contain {@code ${key:default}}} */
    String maxIdle() default "60s";

    /** {@return the most best-effort calls that run or wait for one entity} */
    int mailbox() default 100;

    /** {@return the most calls that run at once in one entity, or 0 for 10,000; above 1 the entity cannot save} */
    int concurrency() default 1;

    /** {@return the number of failed deliveries after which a persisted call is a dead letter} */
    int maxDeliveries() default 10;

    /** {@return the RPC groups: bean classes that implement further interfaces of this entity} */
    Class<?>[] groups() default {};
}
