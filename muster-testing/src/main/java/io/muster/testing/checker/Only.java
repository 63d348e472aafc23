package io.muster.testing.checker;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Restricts a checker to events, or steps, that concern inputs, messages or writes of the listed kinds. A simulated
 * second has thousands of steps and few matter to any one checker, so the calls themselves are most of the cost.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Only {
    /**
     * The types of input, message or storage write for which the annotated method is called. An input that delivers a
     * message is matched by the type of the message.
     */
    Class<?>[] value();
}
