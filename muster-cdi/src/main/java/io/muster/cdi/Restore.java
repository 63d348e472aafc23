package io.muster.cdi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the method of a {@link Replicated} bean that reads what its {@link Snapshot} method wrote, on this or another
 * member.
 *
 * <p>The method takes a {@link io.muster.spi.SnapshotIn}, returns {@code void} and is not public. Muster restores the
 * other fields first. The method must replace all earlier content, because the bean may hold an older state.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Restore {}
