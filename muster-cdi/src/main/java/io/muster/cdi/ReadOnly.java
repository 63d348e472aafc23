package io.muster.cdi;

import jakarta.enterprise.util.AnnotationLiteral;
import jakarta.inject.Qualifier;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Injects a view of a replicated collection whose writes throw {@link UnsupportedOperationException}. Use it in place
 * of {@code @Named}.
 */
@Qualifier
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.PARAMETER, ElementType.METHOD, ElementType.TYPE})
public @interface ReadOnly {
    /** {@return the name of the collection} */
    String value();

    /** An instance of this qualifier. */
    final class Literal extends AnnotationLiteral<ReadOnly> implements ReadOnly {
        private static final long serialVersionUID = 1L;

        /** The name of the collection. */
        private final String value;

        private Literal(String value) {
            this.value = value;
        }

        /** Returns the qualifier for the collection with a name. */
        public static Literal of(String name) {
            return new Literal(name);
        }

        @Override
        public String value() {
            return value;
        }
    }
}
