package io.muster.service.workflow;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets the arguments of an activity differ between replays. Use it where a difference does no harm, as for a log line
 * with the node's name. The journal then does not record them.
 *
 * <p>Without it, an execution is parked if unchanged code replays a call with other arguments.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface UncheckedArguments {}
