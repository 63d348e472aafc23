package io.muster;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Stores a type as JSON, through the application's Jackson or JSON-B. It is for types that have no built-in encoding.
 *
 * <p>On a class, it applies wherever that class is declared. On a field or record component, it applies to that member,
 * which may have a library's type. Adding or removing it changes the stored form, so existing values no longer decode.
 *
 * @see io.muster.spi.JsonBinding
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD, ElementType.RECORD_COMPONENT})
public @interface StoredAsJson {}
