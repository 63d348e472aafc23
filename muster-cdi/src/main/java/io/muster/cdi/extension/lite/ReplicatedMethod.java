package io.muster.cdi.extension.lite;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Replaces {@code @Replicated} on a method in the container's model, because Quarkus rejects a stereotype on a method
 * that is not a producer. It lets the extension recognize further classes that inherit the method.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ReplicatedMethod {}
