package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method of a {@link Replicated} bean that runs after each batch of its group's entries, before their callers
 * are answered. Use it to commit to a store of your own what the writes have gathered in {@code transient} fields.
 *
 * <p>The method is not public, returns {@code void}, and takes either no parameters or {@code (long first, long last,
 * long term)}. The rules of {@link io.muster.spi.CommandHandler#batchApplied} apply: it must not change replicated
 * state, and an exception from it halts the replica.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ApplyBatch {}
