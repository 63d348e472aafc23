package io.muster;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a value that Muster must not show, such as a card number or a password.
 *
 * <pre>{@code
 * record Card(String holder, @Sensitive String number) {}
 * }</pre>
 *
 * <p>The details of a workflow show {@code "***"} in its place, also on a node that lacks the class. The annotation
 * changes no stored bytes: the log, snapshots and backups hold the value as before.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.RECORD_COMPONENT, ElementType.PARAMETER})
public @interface Sensitive {}
