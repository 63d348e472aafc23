package io.muster.cdi.extension.validation;

import io.muster.cdi.ApplyBatch;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.LocalState;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.DataFlow.Entry;
import io.muster.cdi.extension.validation.DataFlow.Findings;
import io.muster.cdi.extension.validation.Heap.HeapObject;
import io.muster.cdi.extension.validation.Nondeterminism.Kind;
import io.muster.codec.type.TypeVariables;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.release.ReleaseKey;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reports state and results that depend on node-local values (problems 1128, 1129, 1131 and 1132): injected beans,
 * static and transient fields, the values that initialization computes, and the copies of arguments and exceptions.
 *
 * <p>The check needs bean resolution, so it runs after {@link FlowCheck} and omits what that check has reported.
 * Earlier releases deployed such applications, so its findings are errors only if {@code muster.release} is on.
 */
public final class LocalValueCheck {
    private final ReplicatedBean<?> bean;
    private final CodeWalk code;
    private final LocalFields local;
    private final Problems problems;
    private final boolean onlyWarn;
    private final boolean releases;
    private final Set<Field> changedByWrites = new HashSet<>();

    private LocalValueCheck(
            ReplicatedBean<?> bean, Deployment deployment, CodeWalk code, BeanContainer container, Problems problems) {
        Map<Class<?>, ReplicatedBean<?>> all = deployment.byClass();
        this.bean = bean;
        this.code = code;
        this.problems = problems;
        this.onlyWarn = deployment.config().get(CdiKeys.CHECKS_DETERMINISM).equals("warn");
        this.releases = ReleaseKey.of(deployment.config()).mode() == ReleaseKey.Mode.ON;
        this.local = new LocalFields(
                bean.javaClass(),
                code,
                new InjectedValues(container, true),
                (type, field) -> {
                    ReplicatedBean<?> owner = all.get(type);
                    return owner == null
                            || isStored(owner, field)
                            || (savesItself(owner) && Modifier.isTransient(field.getModifiers()));
                },
                true);
    }

    /** Checks all replicated beans, and returns the fields that their writes change outside the state. */
    public static LocalState check(Deployment deployment, BeanContainer container, Problems problems) {
        CodeWalk code = new CodeWalk();
        Map<Class<?>, Set<Field>> caches = new HashMap<>();
        Map<Class<?>, String> buffers = new HashMap<>();
        List<LocalValueCheck> checks = new ArrayList<>();
        for (ReplicatedBean<?> bean : deployment.beans()) {
            LocalValueCheck check = new LocalValueCheck(bean, deployment, code, container, problems);
            caches.put(bean.javaClass(), check.run());
            checks.add(check);
        }
        for (LocalValueCheck check : checks) {
            check.outsideBuffer(checks).ifPresent(name -> buffers.put(check.bean.javaClass(), name));
        }
        return new LocalState(caches, buffers);
    }

    /** Returns a field outside the replicated beans that both a write of the group and this bean's hook change. */
    private Optional<String> outsideBuffer(List<LocalValueCheck> all) {
        if (bean.batchHook() == null || bean.own() != null) {
            return Optional.empty();
        }
        Set<Field> drained = new HashSet<>();
        SnapshotMethodReader.annotated(bean.javaClass(), new MethodTable(bean.type(), new Problems()), ApplyBatch.class)
                .forEach(hook -> analyze(hook, drained));
        return all.stream()
                .filter(other -> other.bean.group().equals(bean.group()))
                .flatMap(other -> other.changedByWrites.stream())
                .filter(drained::contains)
                .filter(field -> Modifier.isStatic(field.getModifiers())
                        || all.stream()
                                .noneMatch(other -> field.getDeclaringClass().isAssignableFrom(other.bean.javaClass())))
                .map(field -> field.getDeclaringClass().getSimpleName() + "." + field.getName())
                .min(String::compareTo);
    }

    private static boolean isStored(ReplicatedBean<?> bean, Field field) {
        String id = FieldModel.name(field);
        return bean.state().fields().stream().anyMatch(stored -> stored.id().equals(id));
    }

    /** Returns whether a bean has snapshot methods or a batch hook, and so may keep its state anywhere. */
    private static boolean savesItself(ReplicatedBean<?> bean) {
        return bean.own() != null || bean.batchHook() != null;
    }

    private Set<Field> run() {
        MethodTable table = new MethodTable(bean.type(), new Problems());
        List<Method> writes = new ArrayList<>(table.writes().values());
        writes.addAll(table.migrations().values());
        Set<Field> written = new HashSet<>();
        Set<Field> cached = new HashSet<>();
        Map<Method, Findings> first = new LinkedHashMap<>();
        for (Method write : writes) {
            analyze(write, written).ifPresent(findings -> first.put(write, findings));
        }
        changedByWrites.addAll(written);
        if (!savesItself(bean)) {
            table.reads().values().forEach(read -> analyze(read, cached));
            local.changed().addAll(written);
            local.changed().addAll(cached);
            findOtherChanges();
        }
        first.forEach((write, findings) -> reportWrite(
                write,
                table.where(write),
                local.changed().isEmpty()
                        ? findings
                        : analyze(write, new HashSet<>()).orElse(findings)));
        // A field that both writes and reads change is a cache, which reads can fill again.
        Set<Field> caches = new HashSet<>(cached);
        caches.removeIf(field -> !written.contains(field) || !canReset(field));
        written.removeAll(caches);
        if (!caches.isEmpty()) {
            // Also include the fields that only reads change, because one may record that a cache is filled.
            cached.stream().filter(this::canReset).forEach(caches::add);
        }
        if (!savesItself(bean) && !written.isEmpty()) {
            local.changed().retainAll(written);
            table.reads().values().forEach(read -> analyze(read, new HashSet<>())
                    .ifPresent(findings -> reportRead(table.where(read), findings)));
        }
        first.forEach((write, findings) -> checkExceptions(write, table.where(write), findings));
        checkInitialState();
        table.writes().values().forEach(write -> checkArguments(write, table.where(write)));
        local.unread()
                .forEach(type -> problems.warning(
                        DeploymentWarnings.NOT_ANALYZED,
                        CallChain.simpleName(type),
                        "has initialization code that is not checked for determinism. Review it yourself"));
        return caches;
    }

    /** Returns whether a field of the bean can be reset to its initial value without running application code. */
    private boolean canReset(Field field) {
        return Modifier.isTransient(field.getModifiers())
                && LocalFields.fields(bean.javaClass()).contains(field)
                && (Map.class.isAssignableFrom(field.getType())
                        || Collection.class.isAssignableFrom(field.getType())
                        || (!Modifier.isFinal(field.getModifiers())
                                && local.initial(bean.javaClass(), field)
                                        .objects()
                                        .isEmpty()));
    }

    /**
     * Warns of JDK and Jakarta exceptions that a write throws and its result cannot encode. A result encodes only the
     * common ones, the declared ones, and those of Jakarta REST.
     */
    private void checkExceptions(Method write, String where, Findings findings) {
        for (Class<?> type : findings.thrown()) {
            if (bean.method(write) instanceof BeanMethod.WriteMethod method
                    && RuntimeException.class.isAssignableFrom(type)
                    && type.getName().matches("(java|jakarta)\\.(?!ws\\.rs\\.).*")
                    && !method.failures().knows(type)) {
                problems.warning(
                        DeploymentWarnings.UNCOMMON_EXCEPTION,
                        where,
                        "throws " + type.getSimpleName()
                                + ", which reaches the caller as ApplicationFailedException. Declare it"
                                + " in the throws clause");
            }
        }
    }

    /**
     * Warns of a write that changes an argument and returns only {@code void} or {@code boolean}. The argument is a
     * copy, so the caller cannot see the change.
     */
    private void checkArguments(Method write, String where) {
        if (write.getReturnType() != void.class && write.getReturnType() != boolean.class) {
            return;
        }
        DataFlow flow = local.flow();
        CallChain caller = new CallChain(bean.javaClass(), "call()", false);
        TypeVariables variables = new TypeVariables(bean.javaClass());
        List<Value> arguments = new ArrayList<>();
        for (Type declared : write.getGenericParameterTypes()) {
            Class<?> type = TypeVariables.erasure(variables.resolve(declared));
            boolean mutable =
                    flow.application().contains(type) && !type.isRecord() && !type.isEnum() && !type.isInterface();
            arguments.add(
                    mutable
                            ? Value.of(new HeapObject.Local(new CallChain.Site(caller, arguments.size()), type))
                            : Value.NONE);
        }
        List<HeapObject> given =
                arguments.stream().flatMap(value -> value.objects().stream()).toList();
        if (given.isEmpty()) {
            return;
        }
        arguments.addFirst(Value.of(new HeapObject.Bean(bean.javaClass())));
        try {
            flow.analyze(List.of(Entry.of(write, arguments)));
        } catch (IOException | RuntimeException | LinkageError e) {
            // The other analyses of the write report this failure.
            return;
        }
        given.forEach(argument -> flow.firstChange(argument)
                .ifPresent(operation -> problems.warning(
                        DeploymentWarnings.ARGUMENT_CHANGED,
                        where,
                        "changes its argument by " + operation
                                + ". The argument is a copy, so the caller does not see the change."
                                + " Return the changed object or value"
                                + FlowCheck.ACCEPT)));
    }

    /** Finds the fields that other callers can change through the methods of the classes that the bean uses. */
    private void findOtherChanges() {
        for (Class<?> type : List.copyOf(local.used())) {
            for (Method method : LocalFields.methods(type)) {
                boolean isStatic = Modifier.isStatic(method.getModifiers());
                if (!Modifier.isPrivate(method.getModifiers())
                        && !LocalFields.isInitializer(method)
                        && !method.isAnnotationPresent(PreDestroy.class)
                        && (isStatic || !Stereotypes.isReplicated(type))) {
                    analyze(method, new HeapObject.Shared(type, true), local.changed());
                }
            }
        }
    }

    private Optional<Findings> analyze(Method method, Set<Field> changes) {
        return analyze(method, new HeapObject.Bean(bean.javaClass()), changes);
    }

    private Optional<Findings> analyze(Method method, HeapObject receiver, Set<Field> changes) {
        List<Value> arguments = new ArrayList<>(Collections.nCopies(method.getParameterCount(), Value.NONE));
        if (!Modifier.isStatic(method.getModifiers())) {
            arguments.addFirst(Value.of(receiver));
        }
        DataFlow flow = local.flow();
        try {
            Findings findings = flow.analyze(List.of(Entry.of(method, arguments)));
            changes.addAll(flow.fields().changed());
            return Optional.of(findings);
        } catch (IOException | RuntimeException | LinkageError e) {
            if (receiver instanceof HeapObject.Bean
                    && isWrite(method)
                    && direct(method).isPresent()) {
                problems.warning(
                        DeploymentWarnings.NOT_ANALYZED,
                        bean.javaClass().getSimpleName() + "." + method.getName(),
                        "is not checked for the values of injected beans because the analysis failed: " + e
                                + ". Review it yourself");
            }
            return Optional.empty();
        }
    }

    private boolean isWrite(Method method) {
        return bean.method(method) instanceof BeanMethod.WriteMethod;
    }

    /** Returns the inputs whose effect {@link FlowCheck} has reported, or empty if its analysis has failed. */
    private Optional<Set<String>> direct(Method write) {
        try {
            return Optional.of(new DataFlow(bean.javaClass(), code, local::isInjectionPoint, true)
                    .analyze(write).reached().keySet().stream()
                            .map(Nondeterminism::what)
                            .collect(Collectors.toSet()));
        } catch (IOException | RuntimeException | LinkageError e) {
            return Optional.empty();
        }
    }

    private void reportWrite(Method write, String where, Findings findings) {
        if (findings.reached().isEmpty()) {
            return;
        }
        Set<String> reported = new HashSet<>(direct(write).orElse(Set.of()));
        findings.reached().forEach((source, target) -> {
            if (!isExcused(source) && reported.add(source.what())) {
                String text = FlowCheck.effect(source, target);
                if (!onlyWarn && findings.neverAccepted().contains(source)) {
                    problems.error(DeploymentErrors.NONDETERMINISTIC_STATE, where, text);
                } else {
                    report(where, text);
                }
            }
        });
    }

    private boolean isExcused(Nondeterminism source) {
        return source.kind() == Kind.POWER
                || source.kind() == Kind.THREADS
                || (source.kind() == Kind.IO && bean.own() != null);
    }

    private void reportRead(String where, Findings findings) {
        findings.reached().keySet().stream()
                .filter(source -> source.kind() == Kind.LOCAL_STATE)
                .map(Nondeterminism::what)
                .distinct()
                .forEach(what -> problems.warning(
                        DeploymentWarnings.DATA_OUTSIDE_STATE,
                        where,
                        "returns data from " + what + ", which a write changes. No snapshot contains it, so a restart"
                                + " loses it and replicas can differ. " + Kind.LOCAL_STATE.remedy()
                                + FlowCheck.ACCEPT));
    }

    /** Reports non-deterministic initial values of state fields. Each node creates its own initial state. */
    private void checkInitialState() {
        for (Field field : LocalFields.fields(bean.javaClass())) {
            if (!isStored(bean, field)) {
                continue;
            }
            Value value = local.initial(bean.javaClass(), field);
            for (HeapObject object : value.objects()) {
                if (object instanceof HeapObject.Shared(Class<?> type, boolean managed) && managed) {
                    for (Field inner : LocalFields.fields(type)) {
                        value = value.dependingOn(local.initial(type, inner));
                    }
                }
            }
            value.sources().stream()
                    .filter(source -> !isExcused(source) && source.kind() != Kind.LOCAL_STATE)
                    .forEach(source -> report(
                            FieldModel.name(field),
                            "is state and gets its first value from " + source.what()
                                    + ", which can differ between replicas. Begin with a constant, and set the value"
                                    + " in a write. If it is safe, annotate the code that assigns it with"
                                    + " @DeterminismReviewed(\"why\")"));
        }
    }

    private void report(String where, String text) {
        if (releases && !onlyWarn) {
            problems.error(DeploymentWarnings.LOCAL_DEPENDENCY, where, text);
        } else {
            problems.warning(DeploymentWarnings.LOCAL_DEPENDENCY, where, text);
        }
    }
}
