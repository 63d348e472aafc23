package io.muster.release;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transient fields of a group that has a batch hook. Writes collect data for the hook in them, so a failed batch
 * must leave nothing there. Otherwise the hook would store a voided write, and others twice. Confined to the applier.
 */
public final class HookBuffers {

    private final List<CacheField> objects = new ArrayList<>();
    private final List<CacheField> primitives = new ArrayList<>();
    private @Nullable String opaque;

    /**
     * Records the first values of an initialized object's transient fields.
     *
     * @param savesItself whether the object has its own method to load a snapshot, which resets the other fields
     * @param ignored accepts the fields that are no buffers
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

    /** Records the primitive fields after the hook has run, because it may keep the index that it has stored there. */
    public void onBatchApplied() {
        primitives.replaceAll(CacheField::current);
    }

    /** Removes what a failed batch has left in the fields. Returns why that is not enough, or null if it is. */
    public @Nullable String reset() {
        objects.forEach(CacheField::reset);
        primitives.forEach(CacheField::reset);
        return opaque == null ? null : opaque + " may hold a part of a failed write for the batch hook";
    }
}
