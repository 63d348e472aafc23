package io.muster.codec;

import io.muster.platform.SerializationConstructors;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Copies an exception without running its constructors, which may compose a message or preset the cause.
 *
 * <p>A message can be set only by a constructor of {@link Throwable}. The copy is therefore created as deserialization
 * creates objects, without running the constructors of its subclasses. The JDK exports the factory for this from the
 * module {@code jdk.unsupported}; it is found by reflection, because a custom runtime image may lack that module.
 */
public final class FailureCopy {
    private FailureCopy() {}

    /**
     * Creates an exception of {@code type} by running only {@code inherited}, a constructor of a superclass. Fields
     * declared below that superclass are not initialized.
     */
    static Throwable construct(Class<?> type, Constructor<?> inherited, @Nullable Object... arguments)
            throws ReflectiveOperationException {
        return (Throwable) SerializationConstructors.of(type, inherited).newInstance(arguments);
    }

    /** Returns an instance whose fields are not set, or null if its class would not then report the message. */
    static @Nullable Throwable allocate(Class<?> type, @Nullable String message) {
        try {
            Throwable made = construct(type, Throwable.class.getConstructor(String.class), message);
            return Objects.equals(made.getMessage(), message) ? made : null;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            return null;
        }
    }

    /**
     * Returns a copy of an exception with the same field values but the given message, or null if it cannot be copied
     * by reflection.
     */
    static @Nullable Throwable withMessage(Throwable original, @Nullable String message) {
        try {
            return withFields(original, message, (_, value) -> value);
        } catch (ReflectiveOperationException | RuntimeException e) {
            return null;
        }
    }

    /** Returns a copy of an exception without its cause. A function gives the value of each field. */
    public static Throwable of(Throwable thrown, BiFunction<Field, @Nullable Object, @Nullable Object> values)
            throws ReflectiveOperationException {
        // An override of getMessage may decorate the inherited text, which must then not be decorated twice.
        String message = thrown.getMessage();
        if (message != null && thrown.getClass().getMethod("getMessage").getDeclaringClass() != Throwable.class) {
            String marker = "\0";
            String decorated = String.valueOf(withFields(thrown, marker, values).getMessage());
            int before = decorated.indexOf(marker);
            int after = decorated.length() - before - marker.length();
            if (before >= 0 && before + after <= message.length()) {
                return withFields(thrown, message.substring(before, message.length() - after), values);
            }
        }
        return withFields(thrown, message, values);
    }

    private static Throwable withFields(
            Throwable original, @Nullable String message, BiFunction<Field, @Nullable Object, @Nullable Object> values)
            throws ReflectiveOperationException {
        Throwable copy = construct(original.getClass(), Throwable.class.getConstructor(String.class), message);
        for (Class<?> at = original.getClass(); at != null && at != Throwable.class; at = at.getSuperclass()) {
            for (Field field : at.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    field.set(copy, values.apply(field, field.get(original)));
                }
            }
        }
        return copy;
    }
}
