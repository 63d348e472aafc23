package io.muster.cdi.extension.validation;

import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.DataFlow.Context;
import io.muster.cdi.extension.validation.Nondeterminism.Kind;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The effect of field accesses in the data-flow analysis. State enters the analysis here. */
final class FieldModel {
    private final DataFlow flow;
    private final Predicate<Field> injected;
    private final Set<String> assignedStatics = new HashSet<>();

    FieldModel(DataFlow flow, Predicate<Field> injected) {
        this.flow = flow;
        this.injected = injected;
    }

    /** Returns a number that changes whenever another static field is found to be assigned. */
    int version() {
        return assignedStatics.size();
    }

    Value load(Context context, ClassFile.Use use, Value holder) {
        Field field = find(context, use);
        if (field == null) {
            return Value.NONE;
        }
        Value loaded = flow.heap().load(holder, slot(field));
        if (isBean(holder)) {
            if (isState(field)) {
                loaded = Value.of(new HeapObject.State(name(field)));
            } else if (Stereotypes.isReplicated(field.getType())) {
                loaded = Value.of(new HeapObject.Bean(field.getType()));
            } else if (has(field, "org.eclipse.microprofile.config.inject.ConfigProperty")) {
                loaded = flow.source(context, Kind.ENVIRONMENT, "the @ConfigProperty " + name(field));
            } else if (isGenerator(field)) {
                loaded = flow.source(context, Kind.RANDOM_FIELD, "the generator " + name(field));
            }
        }
        return field.getType().isPrimitive() ? loaded.onlySources() : loaded;
    }

    void store(Context context, ClassFile.Use use, Value holder, Value value) {
        Field field = find(context, use);
        if (field == null) {
            return;
        }
        if (isBean(holder) && isState(field)) {
            // CodeCheck reports such an assignment in a read.
            flow.reachesState(context, value, name(field));
        } else if (Modifier.isTransient(field.getModifiers())) {
            flow.heap().store(holder, slot(field), value.dependingOn(context.condition()));
        } else {
            flow.change(context, holder, slot(field), value, "an assignment to " + name(field));
        }
    }

    /** A static field that the analyzed code does not change is treated as a constant. */
    Value loadStatic(Context context, ClassFile.Use use) {
        Field field = find(context, use);
        if (field == null) {
            return Value.NONE;
        }
        if (isGenerator(field)) {
            return flow.source(context, Kind.RANDOM_FIELD, "the generator " + name(field));
        }
        Class<?> type = field.getType();
        boolean counter = type == AtomicInteger.class
                || type == AtomicLong.class
                || ((type == int.class || type == long.class)
                        && assignedStatics.contains(use.owner() + "." + use.name()));
        return counter ? flow.source(context, Kind.STATIC_FIELD, "the static field " + name(field)) : Value.NONE;
    }

    void storeStatic(ClassFile.Use use) {
        assignedStatics.add(use.owner() + "." + use.name());
    }

    private static boolean isBean(Value holder) {
        return holder.objects().stream().anyMatch(HeapObject.Bean.class::isInstance);
    }

    private boolean isState(Field field) {
        return !Modifier.isTransient(field.getModifiers()) && !isInjected(field);
    }

    private boolean isInjected(Field field) {
        return injected.test(field) || has(field, "jakarta.inject.Inject");
    }

    /** Even with a fixed seed, such a generator starts again at a restart while the other replicas continue. */
    private static boolean isGenerator(Field field) {
        return Modifier.isFinal(field.getModifiers())
                && (Random.class.isAssignableFrom(field.getType()) || field.getType() == SplittableRandom.class);
    }

    private static boolean has(Field field, String annotation) {
        return Arrays.stream(field.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals(annotation));
    }

    private static String slot(Field field) {
        return (Modifier.isTransient(field.getModifiers()) ? Heap.TRANSIENT : "") + name(field);
    }

    private static String name(Field field) {
        return CallChain.simpleName(field.getDeclaringClass()) + "." + field.getName();
    }

    private static @Nullable Field find(Context context, ClassFile.Use use) {
        for (Class<?> at = context.load(use.owner()); at != null; at = at.getSuperclass()) {
            for (Field field : at.getDeclaredFields()) {
                if (field.getName().equals(use.name())) {
                    return field;
                }
            }
        }
        return null;
    }
}
