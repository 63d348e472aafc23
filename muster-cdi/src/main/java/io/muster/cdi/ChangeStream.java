package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Feeds a durable topic with events that writes {@linkplain io.muster.ApplyContext#publish publish}. The topic gets
 * each event exactly once, and the events of one group in their order. Put it on the {@link Replicated} bean that
 * publishes them; it covers all events of the type, also those of other beans. A write whose event exceeds
 * 16 MiB or cannot be encoded fails, and changes nothing.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(ChangeStream.List.class)
public @interface ChangeStream {
    /** {@return the name of the durable topic; it may contain {@code ${property}}} */
    String topic();

    /** {@return the type of the events and of the topic, such as a record or a sealed interface} */
    Class<?> events();

    /** Holds the annotations of a bean with several change streams. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface List {
        /** {@return the change streams} */
        ChangeStream[] value();
    }
}
