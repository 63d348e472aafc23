package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.ReplicatedBean;
import jakarta.inject.Inject;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transient fields of a group that has a batch hook. Writes collect data for the hook in them, so after a failed
 * write they must be as in a new process. Otherwise the hook would store a voided write, and others twice.
 */
final class HookBuffers {

    private final List<CacheField> fields = new ArrayList<>();
    private @Nullable String opaque;

    /** Records the first values. Call after the initialization of the beans. */
    HookBuffers(List<ReplicatedBean<?>> beans, ReplicaInstances plain) {
        if (beans.stream().anyMatch(bean -> bean.batchHook() != null)) {
            beans.forEach(bean -> record(bean, plain.of(bean)));
        }
    }

    private void record(ReplicatedBean<?> bean, Object instance) {
        for (Class<?> type = bean.javaClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                int modifiers = field.getModifiers();
                if (Modifier.isTransient(modifiers)
                        && !Modifier.isStatic(modifiers)
                        && !field.isAnnotationPresent(Inject.class)) {
                    CacheField recorded = new CacheField(field, instance);
                    if (recorded.isResettable()) {
                        fields.add(recorded);
                    } else if (bean.own() == null
                            && !field.getType().getSimpleName().endsWith("Logger")) {
                        opaque = type.getSimpleName() + "." + field.getName();
                    }
                }
            }
        }
    }

    /** Gives the fields their first values. Returns why that is not enough, or null if it is. */
    @Nullable
    String reset() {
        fields.forEach(CacheField::reset);
        return opaque == null ? null : opaque + " may hold a part of a failed write for the @ApplyBatch  method";
    }
}
