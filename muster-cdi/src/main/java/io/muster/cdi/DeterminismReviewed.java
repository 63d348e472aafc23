package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Accepts code that the deployment check reports as non-deterministic. It covers the annotated method or constructor,
 * or all methods of the annotated class, together with their lambdas and the methods that they call.
 *
 * <p>The annotation only silences the check. A write must still have the same effect on every replica.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.TYPE})
public @interface DeterminismReviewed {

    /** Why the code is safe. With a blank reason the annotation has no effect. */
    String value();
}
