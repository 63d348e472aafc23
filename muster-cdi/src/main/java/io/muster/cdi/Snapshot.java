package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method of a {@link Replicated} bean that saves its {@code transient} fields. Use it for structures that the
 * codec does not support or that are larger than memory. Muster saves all other fields itself.
 *
 * <p>The method takes a {@link io.muster.spi.SnapshotOut}, returns {@code void}, is not public and must not change
 * state. Muster calls it once at startup on the empty bean, and one to three times per snapshot. No write runs during
 * the call. The {@link Restore} method reads the data back.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Snapshot {}
