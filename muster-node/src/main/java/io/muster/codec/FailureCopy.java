package io.muster.codec;

import io.muster.platform.SerializationConstructors;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;

/**
 * Copies an exception with another message, for classes whose constructors all compose their own.
 *
 * <p>A message can be set only by a constructor of {@link Throwable}. The copy is therefore created as deserialization
 * creates objects, without running the constructors of its subclasses. The JDK exports the factory for this from the
 * module {@code jdk.unsupported}; it is found by reflection, because a custom runtime image may lack that module.
 */
final class FailureCopy {
    private FailureCopy() {}

    /**
     * Creates an exception of {@code type} by running only {@code inherited}, a constructor of a superclass. Fields
     * declared below that superclass are not initialized.
     */
    static Throwable construct(Class<?> type, Constructor<?> inherited, @Nullable Object... arguments)
            throws ReflectiveOperationException {
        return (Throwable) SerializationConstructors.of(type, inherited).newInstance(arguments);
    }

    /**
     * Returns a copy of an exception with the same field values but the given message, or null if it cannot be copied
     * by reflection.
     */
    static @Nullable Throwable withMessage(Throwable original, @Nullable String message) {
        try {
            Throwable copy = construct(original.getClass(), Throwable.class.getConstructor(String.class), message);
            for (Class<?> at = original.getClass(); at != null && at != Throwable.class; at = at.getSuperclass()) {
                for (Field field : at.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        field.set(copy, field.get(original));
                    }
                }
            }
            return copy;
        } catch (ReflectiveOperationException | RuntimeException e) {
            return null;
        }
    }
}
