package io.muster.codec;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a component or a variant that one of Muster's stored types has gained after a release. While such a component
 * is null, zero or false, its record has the bytes and the digest that it had without the component.
 *
 * <p>An older node discards the component, and halts at the variant. Write either only once its level is reached.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Added {
    /** {@return the version of the service's command set that introduced the annotated element} */
    int level();
}
