package io.muster;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives the earlier name of a renamed field, record component, enum constant, sealed variant, state class, exception
 * class, or method of a replicated bean. An exception that has moved to another package takes its earlier binary name.
 * An adopted schedule takes the earlier binary name of its class, a dot and the earlier name of its method.
 *
 * <pre>{@code
 * record Line(String sku, @Formerly("n") int quantity) {}
 * }</pre>
 *
 * <p>Snapshots, commands and results keep using the first earlier name, so a rename changes neither stored data nor the
 * state digest, and old and new builds work together. Keep the annotation for as long as the data exists.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.TYPE, ElementType.METHOD})
public @interface Formerly {
    /**
     * The earlier simple names of the annotated element. Encoding uses the first of them. Decoding accepts any of them,
     * as well as the current name.
     *
     * @return the names, starting with the original one
     */
    String[] value();
}
