package io.muster.duty;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Documents the thread to which a type or field is confined. {@link Owner#check()} enforces the confinement. */
@Documented
@Retention(RetentionPolicy.SOURCE)
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.METHOD})
public @interface ConfinedTo {
    /**
     * Returns the name of the owning thread: {@code loop}, {@code log}, {@code apply}, {@code bg} or {@code snapshot}.
     */
    String value();
}
