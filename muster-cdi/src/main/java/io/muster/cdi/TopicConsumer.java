package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a bean that receives the messages of a topic, in a request context. Its only parameter is the
 * message, or for a durable topic a {@link io.muster.service.topic.TopicMessage} of it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface TopicConsumer {
    /** {@return the name of the topic; it may contain {@code ${property}}} */
    String topic();

    /**
     * {@return the name under which a durable consumer's checkpoint is stored} The default is the simple name of the
     * class, a dot and the name of the method. Set it before renaming either.
     */
    String name() default "";

    /**
     * {@return whether the topic is durable} A durable consumer runs on one node at a time. The consumer of a transient
     * topic runs on every node, and subscribes again after it was cut off.
     */
    boolean durable() default true;

    /** {@return the labels that a sending node must have, for a transient topic} */
    String[] labels() default {};

    /** {@return the longest round-trip time to a sending node, such as {@code 5ms}, for a transient topic} */
    String maxRoundTrip() default "";

    /** {@return the number of messages of a transient topic that may wait for the method} */
    int buffer() default 1024;
}
