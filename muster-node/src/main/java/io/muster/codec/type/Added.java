package io.muster.codec.type;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record component or sealed subclass that was added to one of Muster's stored types after a release. While
 * such a component is null, zero or false, its record has the same bytes and digest as without the component.
 *
 * <p>An older node discards an added component, and halts when it reads an added subclass. Write either only once the
 * cluster has reached the version given by {@link #level}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Added {
    /** {@return the version of the service's command set that introduced the annotated record component or type} */
    int level();
}
