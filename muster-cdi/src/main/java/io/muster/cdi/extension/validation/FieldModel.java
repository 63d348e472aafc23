package io.muster.cdi.extension.validation;

import io.muster.bytecode.ClassFile;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.DataFlow.Context;
import io.muster.cdi.extension.validation.Heap.HeapObject;
import io.muster.cdi.extension.validation.Nondeterminism.Kind;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

    private final @Nullable LocalFields local;
    private final Map<Field, Value> staticValues = new HashMap<>();
    private final Set<Field> changed = new HashSet<>();
    private final Set<Nondeterminism> neverAccepted = new HashSet<>();

    /**
     * Creates the model of one analysis.
     *
     * @param local null if the values of fields that are not state count as deterministic
     */
    FieldModel(DataFlow flow, Predicate<Field> injected, @Nullable LocalFields local) {
        this.local = local;
        this.flow = flow;
        this.injected = injected;
    }

    /** Returns a number that changes whenever another static field is found to be assigned. */
    int version() {
        return assignedStatics.size();
    }

    /** Returns what the analyzed code assigns to static fields. */
    Map<Field, Value> staticValues() {
        return staticValues;
    }

    /** Returns the fields other than state that the analyzed code assigns, or whose contents it changes. */
    Set<Field> changed() {
        return changed;
    }

    Set<Nondeterminism> neverAccepted() {
        return neverAccepted;
    }

    Value load(Context context, ClassFile.Use use, Value holder) {
        Field field = find(context, use);
        if (field == null) {
            return Value.NONE;
        }
        Value loaded = flow.heap().load(holder, slot(field));
        if (local != null && !owners(holder, field).isEmpty() && !isState(holder, field)) {
            loaded = loadLocal(context, holder, field, local).dependingOn(holder);
        } else if (isBean(holder)) {
            if (isState(holder, field)) {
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

    /** Returns the beans and shared objects in {@code holder} whose class has {@code field}. */
    private static List<HeapObject> owners(Value holder, Field field) {
        Class<?> declaring = field.getDeclaringClass();
        return holder.objects().stream()
                .filter(object -> (object instanceof HeapObject.Bean bean && declaring.isAssignableFrom(bean.type()))
                        || (object instanceof HeapObject.Shared shared && declaring.isAssignableFrom(shared.type())))
                .toList();
    }

    private Value loadLocal(Context context, Value holder, Field field, LocalFields known) {
        if (Stereotypes.isReplicated(field.getType())) {
            return Value.of(new HeapObject.Bean(field.getType()));
        }
        Value initial = Value.NONE;
        for (HeapObject owner : owners(holder, field)) {
            if (owner instanceof HeapObject.Bean(Class<?> type)) {
                initial = initial.or(known.initial(type, field));
            } else if (owner instanceof HeapObject.Shared(Class<?> type, boolean managed) && managed) {
                known.used().add(type);
                initial = initial.or(known.initial(type, field));
            }
        }
        Value loaded = current(context, field, initial, known);
        if (isBean(holder) && !Modifier.isTransient(field.getModifiers()) && !isInjected(field)) {
            neverAccepted.addAll(loaded.sources());
        }
        return loaded;
    }

    /**
     * Returns the value of a field that is not state. Its non-deterministic inputs are attributed to the loading
     * instruction, so that {@code @DeterminismReviewed} on that method covers them.
     */
    private Value current(Context context, Field field, Value initial, LocalFields known) {
        if (isGenerator(field)) {
            return flow.source(context, Kind.RANDOM_FIELD, "the generator " + name(field));
        }
        Value value = initial.objects().isEmpty()
                ? Value.of(new HeapObject.Held(field))
                : new Value(initial.objects(), Set.of());
        for (Nondeterminism source : initial.sources()) {
            String what =
                    source.what().endsWith(name(field)) ? source.what() : source.what() + " through " + name(field);
            value = value.or(flow.source(context, source.kind(), what));
        }
        return known.changed().contains(field)
                ? value.or(flow.source(context, Kind.LOCAL_STATE, "the unreplicated field " + name(field)))
                : value;
    }

    void store(Context context, ClassFile.Use use, Value holder, Value value) {
        Field field = find(context, use);
        if (field == null) {
            return;
        }
        if (local != null && !owners(holder, field).isEmpty() && !isState(holder, field)) {
            changed.add(field);
        } else if (isBean(holder) && isState(holder, field)) {
            // CodeCheck reports such an assignment in a read.
            flow.reachesState(context, value, name(field), "an assignment");
        } else if (Modifier.isTransient(field.getModifiers())) {
            flow.heap().store(holder, slot(field), value.dependingOn(context.condition()));
        } else {
            flow.change(context, holder, slot(field), value, "an assignment to " + name(field));
        }
    }

    /** Returns the value of a static field. A field that the analyzed code does not change counts as a constant. */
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
        if (counter && !isInitializing(context.site().chain())) {
            return flow.source(context, Kind.STATIC_FIELD, "the static field " + name(field));
        }
        Class<?> owner = field.getDeclaringClass();
        if (local == null
                || field.isSynthetic()
                || field.isEnumConstant()
                || !flow.application().contains(owner)) {
            return Value.NONE;
        }
        if (isInitializing(context.site().chain()) && staticValues.containsKey(field)) {
            return staticValues.getOrDefault(field, Value.NONE);
        }
        if (!Modifier.isFinal(field.getModifiers())
                || Map.class.isAssignableFrom(type)
                || Collection.class.isAssignableFrom(type)) {
            local.used().add(owner);
        }
        Value loaded = current(context, field, local.initial(field), local);
        return type.isPrimitive() ? loaded.onlySources() : loaded;
    }

    private static boolean isInitializing(CallChain chain) {
        return chain.start().startsWith("<clinit>");
    }

    void storeStatic(Context context, ClassFile.Use use, Value value) {
        assignedStatics.add(use.owner() + "." + use.name());
        Field field = local == null ? null : find(context, use);
        if (field != null) {
            changed.add(field);
            staticValues.merge(field, value.dependingOn(context.condition()), Value::or);
        }
    }

    private static boolean isBean(Value holder) {
        return holder.objects().stream().anyMatch(HeapObject.Bean.class::isInstance);
    }

    private boolean isState(Value holder, Field field) {
        LocalFields known = local;
        if (known != null) {
            return holder.objects().stream()
                    .anyMatch(object -> object instanceof HeapObject.Bean bean && known.isState(bean.type(), field));
        }
        return !Modifier.isTransient(field.getModifiers()) && !isInjected(field);
    }

    private boolean isInjected(Field field) {
        return injected.test(field) || has(field, "jakarta.inject.Inject");
    }

    /**
     * Returns whether a field is a final random generator. Even with a fixed seed, its sequence begins again when a
     * node restarts, while the other replicas continue.
     */
    private static boolean isGenerator(Field field) {
        return Modifier.isFinal(field.getModifiers())
                && (Random.class.isAssignableFrom(field.getType()) || field.getType() == SplittableRandom.class);
    }

    private static boolean has(Field field, String annotation) {
        return Arrays.stream(field.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals(annotation));
    }

    static String slot(Field field) {
        return (Modifier.isTransient(field.getModifiers()) ? Heap.TRANSIENT : "") + name(field);
    }

    static String name(Field field) {
        return CallChain.simpleName(field.getDeclaringClass()) + "." + field.getName();
    }

    private static @Nullable Field find(Context context, ClassFile.Use use) {
        return ClassMembers.field(context.load(use.owner()), use.name()).orElse(null);
    }
}
