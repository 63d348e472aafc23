package io.muster.cdi;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Stereotype;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean that implements {@link io.muster.service.schedule.SingletonTask} on one node of the cluster, and on
 * another node when that one fails. The bean is application-scoped unless it declares a scope.
 */
@Documented
@Stereotype
@ApplicationScoped
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ClusterSingleton {
    /** {@return the name of the singleton in the cluster; the simple class name by default} */
    String name() default "";
}
