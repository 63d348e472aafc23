package io.muster.cdi;

import jakarta.enterprise.util.AnnotationLiteral;
import jakarta.inject.Qualifier;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Qualifies a {@code Clock}, {@code InstantSource} or {@code RandomGenerator} that returns the same values on every
 * replica.
 *
 * <p>The clock returns the time of the log entry during a write, the time of the last applied entry during a read, and
 * the system time elsewhere. The random generator is reseeded for each write. During a read it throws
 * {@code IllegalStateException}, because its values would differ between nodes.
 */
@Qualifier
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER, ElementType.METHOD, ElementType.TYPE})
public @interface Deterministic {

    /** Supports inline instantiation of the qualifier. */
    final class Literal extends AnnotationLiteral<Deterministic> implements Deterministic {
        private static final long serialVersionUID = 1L;

        /** The shared instance. */
        public static final Literal INSTANCE = new Literal();

        private Literal() {}
    }
}
