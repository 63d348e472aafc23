package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Accepts code that the deployment reports as non-deterministic, or as relying on an object that is only a copy. It
 * covers the annotated method or constructor, or all methods of the annotated class, together with their lambdas and
 * the methods that they call. On a field or an injected parameter, it covers every use of the value.
 *
 * <p>It also acknowledges every other finding that names the annotated class or member.
 *
 * <p>Begin the reason with the codes of the reviewed problems, as in {@code "MUSTER-1122: the time is only logged"}.
 * The annotation covers only those. Each message of the deployment prints the line that acknowledges it.
 *
 * <p>The annotation only silences the check. A write must still have the same effect on every replica.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.TYPE, ElementType.FIELD, ElementType.PARAMETER})
public @interface DeterminismReviewed {

    /** The codes of the problems, and why the code is safe. With a blank reason the annotation has no effect. */
    String value();
}
