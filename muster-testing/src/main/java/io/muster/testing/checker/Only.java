package io.muster.testing.checker;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Says what a checker wants to hear of: it is told of an event only if that, or the step that it belongs to, is about
 * an input, a message or a write of one of these kinds. There are thousands of steps in a simulated second and few that
 * a checker has anything to say to, so that most of what checkers cost is to be called at all.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Only {
    /** Kinds of inputs, messages and writes of the core; a step that a message leads to is of the kind of that. */
    Class<?>[] value();
}
