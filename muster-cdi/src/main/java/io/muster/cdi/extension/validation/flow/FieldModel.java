package io.muster.cdi.extension.validation.flow;

import io.muster.ObjectGraph;
import io.muster.Replayable;
import io.muster.StoredAsJson;
import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.flow.DataFlow.Context;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.InstantSource;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The effect of field accesses in the data-flow analysis. State enters the analysis here. */
public final class FieldModel {
    /** The slot for what the analyzed code assigns to an unreplicated field. */
    public static final String ASSIGNED = "[assigned]";

    private final DataFlow flow;
    private final LocalFields local;
    private final Map<Field, Value> staticValues = new HashMap<>();
    private final Map<Field, Set<Edit>> edits = new HashMap<>();

    /** How code changes an unreplicated field or its contents. It tells data from a cache or a scratch value. */
    public enum Edit {
        /** Adds to what is there, as for a counter or a list. */
        ADD,
        /** Replaces a value. */
        ASSIGN,
        /** Adds what is missing, as for a cache. */
        FILL,
        /** Removes a part. */
        REMOVE,
        /** Removes everything. */
        CLEAR
    }

    FieldModel(DataFlow flow, LocalFields local) {
        this.local = local;
        this.flow = flow;
    }

    /** Returns what the analyzed code assigns to static fields. */
    Map<Field, Value> staticValues() {
        return staticValues;
    }

    /** Returns the fields other than state that the analyzed code assigns, or whose contents it changes. */
    public Map<Field, Set<Edit>> edits() {
        return edits;
    }

    /** Records a change of an unreplicated field or of its contents. */
    void onChange(Context context, Field field, Value value, String operation) {
        flow.requests().need(value.dependingOn(context.condition()));
        boolean number = field.getType().isPrimitive() && field.getType() != boolean.class;
        boolean guarded = context.condition().sources().stream().anyMatch(source -> source.kind() == Kind.LOCAL_STATE);
        boolean accumulates = value.sources().stream()
                .anyMatch(
                        source -> field.equals(source.field()) && !source.kind().isImplicit());
        Edit edit;
        if (operation.matches(".*\\.(clear|setLength|delete|reset)")) {
            edit = Edit.CLEAR;
        } else if (operation.matches("\\w+\\.(remove|poll|pop|retain|sort).*")) {
            edit = Edit.REMOVE;
        } else if (operation.endsWith(".computeIfAbsent") || (guarded && !number)) {
            edit = Edit.FILL;
        } else {
            edit = operation.matches("an .*|.*\\.(set|fill|arraycopy)") && !accumulates ? Edit.ASSIGN : Edit.ADD;
        }
        edits.computeIfAbsent(field, _ -> EnumSet.noneOf(Edit.class)).add(edit);
    }

    private void assign(Context context, Field field, Value value) {
        onChange(context, field, value, "an assignment");
        flow.trace().held.add(new Trace.Held(context.site(), field, value));
        flow.trace().use(context.site(), value, Trace.Purpose.HELD);
        flow.heap().store(Value.of(new HeapObject.Held(field)), ASSIGNED, value.dependingOn(context.condition()));
    }

    /** Returns the value of a field that is itself the input. One change of the field fixes all its uses. */
    private Value source(Context context, Kind kind, String what, Field field) {
        String remedy = kind.remedy();
        if (kind == Kind.LOCAL_STATE
                && field.getDeclaringClass().isAssignableFrom(flow.application().bean())) {
            remedy += Modifier.isStatic(field.getModifiers())
                    ? ": remove static"
                    : Modifier.isTransient(field.getModifiers()) ? ": remove transient" : "";
        }
        return flow.source(
                context,
                kind,
                what + name(field),
                new Nondeterminism.Fix(remedy, flow.sites().place(context.site()), field.toString()),
                field);
    }

    Value load(Context context, ClassFile.Use use, Value holder) {
        Field field = find(context, use);
        if (field == null) {
            return Value.NONE;
        }
        flow.trace().loads.add(new Trace.Load(context.site(), holder, slot(field)));
        Value loaded = flow.heap().load(holder, slot(field));
        if (!owners(holder, field).isEmpty() && !isState(holder, field)) {
            loaded = loadLocal(context, holder, field, local).dependingOn(holder);
        } else if (holder.has(HeapObject.Held.class) && Stereotypes.isReplicated(field.getType())) {
            loaded = Value.of(new HeapObject.Bean(field.getType()));
        } else if (isState(holder, field)) {
            loaded = Value.of(new HeapObject.State(name(field)));
        } else if (holder.has(HeapObject.State.class)
                && Modifier.isTransient(field.getModifiers())
                && CallVerdicts.isOpen(field.getType())) {
            loaded = loaded.or(Value.of(new HeapObject.Shared(field.getType(), false)));
        }
        return field.getType().isPrimitive() ? loaded.onlySources() : marked(context, field, loaded);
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
            } else {
                initial = initial.or(known.ofPlainObject(field));
            }
        }
        return current(context, field, initial, known);
    }

    /**
     * Returns the value of a field that is not state. Its non-deterministic inputs are attributed to the loading
     * instruction, so that {@code @DeterminismReviewed} on that method covers them.
     */
    private Value current(Context context, Field field, Value initial, LocalFields known) {
        if (isGenerator(field) && !isReplayable(initial)) {
            return source(context, Kind.RANDOM_FIELD, "the generator ", field);
        }
        Value value = initial.objects().isEmpty()
                ? Value.of(new HeapObject.Held(field))
                : new Value(initial.objects(), Set.of());
        for (Nondeterminism source : initial.sources()) {
            String what =
                    source.what().endsWith(name(field)) ? source.what() : source.what() + " through " + name(field);
            value = value.or(flow.source(context, source.kind(), what, fix(context, source, field), field));
        }
        HeapObject held = new HeapObject.Held(field);
        value = value.or(flow.heap().stored(held, ASSIGNED))
                .dependingOn(flow.heap().deepSources(List.of(flow.heap().stored(held, Heap.ELEMENTS))));
        // Any code may assign the static variable of a library.
        boolean open = flow.application().libraries()
                && Modifier.isStatic(field.getModifiers())
                && !Modifier.isFinal(field.getModifiers());
        return open || known.changed().contains(field)
                ? value.or(source(context, Kind.LOCAL_STATE, "the unreplicated field ", field))
                : value;
    }

    /** Returns the fix for an input of a field's initial value. A value that a node draws once must become state. */
    private Nondeterminism.Fix fix(Context context, Nondeterminism source, Field field) {
        boolean supplies = InstantSource.class.isAssignableFrom(field.getType())
                || RandomGenerator.class.isAssignableFrom(field.getType());
        Nondeterminism.Fix own = source.fix();
        boolean drawn =
                source.kind().alwaysDiffers() && !supplies && !source.what().matches("(Clock\\.|new \\w*Random).*");
        return new Nondeterminism.Fix(
                drawn ? "Keep the value in a field of the bean that is not static, final or transient" : own.remedy(),
                own.place().isEmpty() ? flow.sites().place(context.site()) : own.place(),
                own.cause(),
                own.injected());
    }

    void store(Context context, ClassFile.Use use, Value holder, Value value) {
        Field field = find(context, use);
        if (field == null) {
            return;
        }
        if (!field.getType().isPrimitive() && isEncoded(field)) {
            Value target = isState(holder, field) ? Value.of(new HeapObject.State(name(field))) : holder;
            flow.trace()
                    .stores
                    .add(new Trace.Store(context.site(), target, name(field), value, field.getGenericType()));
        }
        if (owners(holder, field).isEmpty()) {
            flow.trace().keep(new Trace.Store(context.site(), holder, slot(field), value, field.getType()));
        }
        flow.trace().growsState |=
                !field.getType().isPrimitive() && (isState(holder, field) || holder.has(HeapObject.State.class));
        if (!owners(holder, field).isEmpty() && !isState(holder, field)) {
            assign(context, field, value);
        } else if (isState(holder, field)) {
            flow.trace().assignedState.add(name(field));
            flow.reachesState(context, value, name(field), "an assignment");
        } else if (Modifier.isTransient(field.getModifiers())) {
            flow.heap().store(holder, slot(field), value.dependingOn(context.condition()));
            if (context.site().path().stream()
                    .noneMatch(step -> step.chain().method().startsWith("<init>"))) {
                flow.trace().assignedTransients.add(slot(field));
            }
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
            return source(context, Kind.RANDOM_FIELD, "the generator ", field);
        }
        Class<?> type = field.getType();
        Class<?> owner = field.getDeclaringClass();
        if (field.isSynthetic()
                || (field.isEnumConstant()
                        && !owner.isSealed()
                        && LocalFields.fields(owner).isEmpty())) {
            return Value.NONE;
        }
        if (!flow.application().contains(owner)) {
            return ofLibrary(context, field);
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
        return type.isPrimitive() ? loaded.onlySources() : marked(context, field, loaded);
    }

    private Value marked(Context context, Field field, Value loaded) {
        return loaded.dependingOn(flow.iteration().ofDeclared(context, field.getGenericType(), name(field), field));
    }

    /** Returns the value of a static field whose class is not interpreted. */
    private Value ofLibrary(Context context, Field field) {
        Class<?> owner = field.getDeclaringClass();
        if (Classes.isOfJdk(owner) || flow.application().files().verdict(owner, "") != Kind.UNKNOWN) {
            return Value.NONE;
        }
        if (Modifier.isFinal(field.getModifiers())
                && (flow.role() != DataFlow.Role.WRITE || local.libraries().isConstant(field))) {
            return field.getType().isPrimitive() ? Value.NONE : Value.of(new HeapObject.Held(field));
        }
        return source(context, Kind.ENVIRONMENT, "the static field ", field);
    }

    private static boolean isInitializing(CallChain chain) {
        return chain.start().startsWith("<clinit>");
    }

    void storeStatic(Context context, ClassFile.Use use, Value value) {
        Field field = find(context, use);
        if (field != null) {
            assign(context, field, value);
            staticValues.merge(field, value.dependingOn(context.condition()), Value::or);
        }
    }

    private boolean isState(Value holder, Field field) {
        return holder.objects().stream()
                .anyMatch(object -> object instanceof HeapObject.Bean bean && local.isState(bean.type(), field));
    }

    /**
     * Returns whether a field is a final random generator. Even with a fixed seed, its sequence begins again when a
     * node restarts, while the other replicas continue. That of {@code Replayable} keeps no sequence.
     */
    private boolean isGenerator(Field field) {
        return Modifier.isFinal(field.getModifiers())
                && (Random.class.isAssignableFrom(field.getType()) || field.getType() == SplittableRandom.class)
                && local.creations(field).stream()
                        .noneMatch(call -> call.owner().replace('/', '.').equals(Replayable.class.getName()));
    }

    /** Returns whether a value is the clock or the generator of {@code Replayable}. */
    public static boolean isReplayable(Value value) {
        return value.objects().stream()
                .anyMatch(object ->
                        object instanceof HeapObject.Shared shared && ApplicationClasses.isReplayable(shared.type()));
    }

    public static String slot(Field field) {
        return (Modifier.isTransient(field.getModifiers()) ? Heap.TRANSIENT : "") + name(field);
    }

    public static String name(Field field) {
        return CallChain.simpleName(field.getDeclaringClass()) + "." + field.getName();
    }

    private @Nullable Field find(Context context, ClassFile.Use use) {
        Class<?> owner = context.load(use.owner());
        return ClassMembers.field(owner, use.name())
                .or(() -> Stream.ofNullable(owner)
                        .flatMap(type -> Stream.of(type.getFields()))
                        .filter(inherited -> inherited.getName().equals(use.name()))
                        .findFirst())
                .orElse(null);
    }

    /** Returns whether a field is encoded by its declared type. */
    public static boolean isEncoded(Field field) {
        return !Modifier.isTransient(field.getModifiers())
                && !field.isAnnotationPresent(ObjectGraph.class)
                && !field.isAnnotationPresent(StoredAsJson.class)
                && !field.getDeclaringClass().isAnnotationPresent(StoredAsJson.class);
    }
}
