package io.muster;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the removed fields or components of a class or record, whose stored values are discarded.
 *
 * <pre>{@code
 * @Dropped("fax")
 * record Contact(String name, String email) {}
 * }</pre>
 *
 * <p>On a replicated bean it also retires a write that only snapshots cover, as in {@code @Dropped("repair(int)")}.
 *
 * <p>There, {@code @Dropped("job mail")} states that the job has not moved between a write and its callers, although
 * it seems so.
 *
 * <p>On a replicated bean or an entity, {@code @Dropped("group default")} gives up the state that it has in that group
 * or shard group, so that it may start empty in another.
 *
 * <p>On any bean it gives up the stored name of a consumer, schedule, job or other work that the build replaces, as in
 * {@code @Dropped("Billing.charge")}.
 *
 * <p>Without it, removing a field that holds values stops the rollout of a replicated bean. The services, and a cluster
 * without releases, discard the values with a warning. Such a cluster refuses a removal together with an addition,
 * because it may be a rename; see {@link Formerly}. A property of a type that is stored as JSON needs it in the
 * services too.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Dropped {
    /**
     * The names of the removed fields or record components. Values stored under these names are discarded when older
     * data is read.
     *
     * @return the simple names; use {@code Class.field} if another state field, such as an inherited one, still has the
     *     same name
     */
    String[] value();
}
