package io.muster.release;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transient fields in which writes collect data for a group's batch hook. They are reset after a failed batch.
 * Otherwise the hook would store the data of a voided write, and that of the other writes twice. Confined to the
 * applier.
 */
public final class HookBuffers {

    private final List<CacheField> objects = new ArrayList<>();
    private final List<CacheField> primitives = new ArrayList<>();
    private @Nullable String opaque;

    /**
     * Records the current values of an initialized object's transient fields, for {@code reset} to restore.
     *
     * @param savesItself whether the object loads snapshots with its own method, which then resets the fields that this
     *     class cannot reset
     * @param ignored selects the fields to skip because they are not buffers
     */
    public void record(Class<?> declared, Object instance, boolean savesItself, Predicate<Field> ignored) {
        for (Class<?> type = declared; type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                int modifiers = field.getModifiers();
                if (Modifier.isTransient(modifiers) && !Modifier.isStatic(modifiers) && !ignored.test(field)) {
                    CacheField recorded = field.trySetAccessible() ? new CacheField(field, instance) : null;
                    if (recorded != null && recorded.isResettable()) {
                        (field.getType().isPrimitive() ? primitives : objects).add(recorded);
                    } else if (!savesItself && !field.getType().getSimpleName().endsWith("Logger")) {
                        opaque = type.getSimpleName() + "." + field.getName();
                    }
                }
            }
        }
    }

    /** Records the name of a buffer in another object, which cannot be reset. */
    public void recordOpaque(String name) {
        opaque = name;
    }

    /** Records the primitive fields again after the hook has run, because the hook may keep its last index in one. */
    public void onBatchApplied() {
        primitives.replaceAll(CacheField::current);
    }

    /** Resets the fields after a failed batch. Returns a message if a buffer cannot be reset, and otherwise null. */
    public @Nullable String reset() {
        objects.forEach(CacheField::reset);
        primitives.forEach(CacheField::reset);
        return opaque == null ? null : opaque + " may hold a part of a failed write for the batch hook";
    }
}
