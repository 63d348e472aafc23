package io.muster.cdi;

import io.muster.Consistency;
import io.muster.cdi.guard.RequiresExtension;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Stereotype;
import jakarta.enterprise.util.Nonbinding;
import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method that changes the state of a bean, which is then the same on all nodes. On a class, it marks such a
 * bean.
 *
 * <pre>
 * &#64;ApplicationScoped
 * public class Stock {
 *     private final Map&lt;String, Integer&gt; levels = new TreeMap&lt;&gt;();
 *
 *     &#64;Replicated
 *     public int receive(String sku, int count) {
 *         return levels.merge(sku, count, Integer::sum);
 *     }
 *
 *     public int level(String sku) {
 *         return levels.getOrDefault(sku, 0);
 *     }
 * }
 * </pre>
 *
 * <p>Each write is durable on a quorum before it returns, and takes effect once on every replica of the group, in the
 * same order. The method runs on every node, and again when a node replays its log. Three rules follow:
 *
 * <ol>
 *   <li>Values come in as arguments. A write cannot read the request, a file or a database.
 *   <li>Effects go out as jobs. A mail that the write sent itself would be sent by every run.
 *   <li>Results and arguments are copies. Changing a returned object does not change the bean.
 * </ol>
 *
 * <p>The state consists of all fields that are not static, transient, injected, a logger, a lock or a timer. Inject the
 * class like any other bean. The injected facade sends {@link Write} methods through the log and runs {@link Read}
 * methods on the local replica.
 *
 * <p>On a class, this annotation implies {@link ApplicationScoped}. It is not inherited: a subclass is a separate bean.
 * It may also be placed on a stereotype, which then makes its beans replicated.
 *
 * <p>On a method, it marks a write as {@link Write} does, and the stored data is the same. Each concrete class that
 * declares or inherits the method is a replicated bean. Annotate that class with {@link ApplicationScoped}, so that the
 * container discovers it. Its other business methods, public or not, are reads, and deployment fails if one of them
 * changes the state. The attributes describe the whole bean and are allowed only on the class. To set the id, timeout
 * or rollback of the method, add {@link Write} to it.
 */
@Stereotype
@InterceptorBinding // A stereotype passes its bindings on to classes only, and a method needs the guard too.
@RequiresExtension
@ApplicationScoped
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Replicated {

    /**
     * The stable name of the bean in its group. The default is the simple class name. Every logged command contains the
     * name, so set it before you rename the class.
     */
    @Nonbinding
    String value() default "";

    /**
     * The Raft group of the bean. Beans in a group share one log, and a write can change several of them atomically.
     * The state stays in the group in which it was written, so a build that changes the group does not start.
     */
    @Nonbinding
    String group() default "default";

    /**
     * The consistency level of reads that specify none, including public methods without an annotation. The default is
     * {@code muster.read.default}, which is linearizable unless configured.
     */
    @Nonbinding
    Consistency[] read() default {};
}
