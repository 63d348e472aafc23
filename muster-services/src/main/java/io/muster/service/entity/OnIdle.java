package io.muster.service.entity;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method that runs before an idle instance of an entity is removed from memory. It has no parameters. If it
 * returns {@code false}, the instance stays for another idle time. It does not run when the shard moves.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface OnIdle {}
