package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a {@link Replicated} bean that converts the stored state once, when the group switches to the
 * release that brings the method. It needs a cluster with releases, which is the default.
 *
 * <pre>{@code
 * @Migrate(1)
 * void moveKeys() {
 *     apiKeys.forEach(keys::add);
 *     apiKeys.clear();
 * }
 * }</pre>
 *
 * <p>The method returns {@code void}, and takes either no parameter or an {@link io.muster.ApplyContext}. It must be
 * deterministic, like a {@link Write}, and may call the writes of its group. Its events reach no observer. Muster also
 * runs it on copies of the state, to try a release out. If it throws, the release does not become active and the state
 * is unchanged. In a new cluster it runs on the initial state.
 *
 * <p>The state records the highest number that each bean has had. A release with a lower one is refused, because its
 * code predates the conversion. Keep the method with the highest number; its body may be empty once its input is
 * {@linkplain io.muster.Dropped dropped}. A state that has not had the migration, and has values in a dropped field, is
 * taken only with an operator's consent.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Migrate {
    /** {@return the number of the migration, from 1 and unique in its bean} Migrations run in ascending order. */
    int value();
}
