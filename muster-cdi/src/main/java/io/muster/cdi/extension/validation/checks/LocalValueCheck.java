package io.muster.cdi.extension.validation.checks;

import io.muster.cdi.ApplyBatch;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.LocalState;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Reviews;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.declarations.HookReader;
import io.muster.cdi.extension.validation.declarations.MethodReader;
import io.muster.cdi.extension.validation.declarations.MethodTable;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.DataFlow.Findings;
import io.muster.cdi.extension.validation.flow.FieldModel;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.InjectedValues;
import io.muster.cdi.extension.validation.flow.Interceptions;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.cdi.extension.validation.flow.Remedies;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.cdi.extension.validation.flow.Value;
import io.muster.codec.Codecs;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import io.muster.release.ContextUse;
import io.muster.release.ReleaseKey;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the data-flow analysis of each replicated bean, and passes the results to the checks of inputs, guards, copies
 * and callers. It needs bean resolution. A finding that certainly loses or forks data is a {@link Severity#HAZARD}.
 */
public final class LocalValueCheck {
    private final ReplicatedBean<?> bean;
    private final GuardCheck guards;
    private final LocalFields local;
    private final MethodTable table;
    private final Problems problems;

    private final boolean releases;
    private final Severity certain;
    private final LocalData data;
    private final Map<Method, Analysis> analyses = new LinkedHashMap<>();
    private final Set<Field> changedByWrites = new HashSet<>();

    private record Analysis(DataFlow flow, Findings findings) {}

    private LocalValueCheck(
            ReplicatedBean<?> bean,
            Deployment deployment,
            CodeWalk code,
            LocalData data,
            BeanContainer container,
            Problems problems) {
        Map<Class<?>, ReplicatedBean<?>> all = deployment.byClass();
        this.bean = bean;

        this.problems = problems;
        this.releases = ReleaseKey.of(deployment.config()).enabled();
        this.certain = Severity.HAZARD;
        this.data = data;
        this.table = new MethodTable(bean.type(), new Problems());
        Set<String> nodeLocal = Set.copyOf(List.of(
                deployment.config().get(CdiKeys.NODE_LOCAL).orElse("").strip().split("\\s*,\\s*", -1)));
        InjectedValues injected = new InjectedValues(container, true, all.keySet(), nodeLocal);
        this.local = new LocalFields(bean.javaClass(), code, injected, (type, field) -> {
            ReplicatedBean<?> owner = all.get(type);
            return owner == null
                    || isStored(owner, field)
                    || (savesItself(owner) && Modifier.isTransient(field.getModifiers()));
        });
        this.guards = new GuardCheck(new Interceptions(container, all, local.libraries()), certain, problems);
    }

    /** Checks all replicated beans, and returns the fields that their writes change outside the state. */
    public static LocalState check(Deployment deployment, BeanContainer container, Problems problems) {
        CodeWalk code = new CodeWalk();
        return Reviews.check(problems, (reviews, found) -> check(deployment, container, code.with(reviews), found));
    }

    private static LocalState check(Deployment deployment, BeanContainer container, CodeWalk code, Problems problems) {
        LocalData data = new LocalData();
        BeanEffects effects = new BeanEffects(code);
        Map<Class<?>, Set<Field>> caches = new HashMap<>();
        Map<Class<?>, String> buffers = new HashMap<>();
        List<LocalValueCheck> checks = new ArrayList<>();
        for (ReplicatedBean<?> bean : deployment.beans()) {
            LocalValueCheck check = new LocalValueCheck(bean, deployment, code, data, container, problems);
            caches.put(bean.javaClass(), check.findChanges());
            checks.add(check);
        }
        Set<Field> written = checks.stream()
                .filter(check -> !savesItself(check.bean))
                .flatMap(check -> check.changedByWrites.stream())
                .collect(Collectors.toSet());
        caches.values().forEach(written::removeAll);
        checks.forEach(check -> check.followChanges(written));
        Set<Class<?>> classes = Callers.candidates(container, problems);
        List<DataFlow> writes =
                checks.stream().flatMap(LocalValueCheck::writeFlows).toList();
        for (LocalValueCheck check : checks) {
            check.report(
                    written,
                    effects,
                    deployment,
                    new EntranceCheck(writes, classes, new LinkedHashSet<>(), check.certain, problems));
            check.outsideBuffer(checks).ifPresent(name -> buffers.put(check.bean.javaClass(), name));
        }
        Set<String> changed = checks.stream()
                .flatMap(check -> check.analyses.values().stream())
                .flatMap(analysis -> analysis.flow().trace().changedState.stream())
                .collect(Collectors.toSet());
        checks.forEach(check -> new FirstValueCheck(check.bean, check.local).checkSettings(changed, problems));
        new IdempotentWriteCheck(deployment.byClass().keySet(), effects, container, code, problems).run();
        if (!checks.isEmpty()) {
            new CallerCheck(effects, data, checks.getFirst().certain, problems).run(deployment, container, code);
            System.getLogger("io.muster.cdi")
                    .log(System.Logger.Level.DEBUG, "the deployment check took " + code.interpreted() + " steps");
        }
        Set<Class<?>> seeded = checks.stream()
                .filter(LocalValueCheck::mayBeginDifferently)
                .map(check -> check.bean.javaClass())
                .collect(Collectors.toSet());
        Map<Method, ContextUse> contextUses = new HashMap<>();
        checks.forEach(check -> check.addContextUses(contextUses));
        Set<Method> storingNothing = writes(checks, Trace::storesNothing);
        // Two beans may inherit one method.
        storingNothing.removeAll(writes(checks, trace -> !trace.storesNothing()));
        return new LocalState(
                caches, buffers, seeded, contextUses, writes(checks, trace -> trace.startsWork), storingNothing);
    }

    private static Set<Method> writes(List<LocalValueCheck> checks, Predicate<Trace> test) {
        return checks.stream()
                .flatMap(check -> check.analyses.entrySet().stream())
                .filter(each -> test.test(each.getValue().flow().trace()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Adds the reads, and the helpers that run as reads. Two beans may inherit one method. */
    private void addContextUses(Map<Method, ContextUse> uses) {
        for (BeanMethod routed : bean.methods()) {
            if (routed instanceof BeanMethod.ReadMethod) {
                Method read = routed.invoker().method();
                uses.merge(read, contextUse(read), BinaryOperator.maxBy(Comparator.naturalOrder()));
            }
        }
    }

    private ContextUse contextUse(Method read) {
        try {
            Analysis known = analyses.get(read);
            DataFlow flow = known == null ? local.flow(DataFlow.Role.READ) : known.flow();
            Findings findings = known == null ? flow.analyze(read) : known.findings();
            return findings.reached().keySet().stream().anyMatch(source -> source.kind() == Kind.THREAD_LOCAL)
                    ? ContextUse.CERTAIN
                    : flow.trace().contextUse;
        } catch (IOException | RuntimeException | LinkageError e) {
            return ContextUse.POSSIBLE;
        }
    }

    /** Returns a field outside the replicated beans that both a write of the group and this bean's hook change. */
    private Optional<String> outsideBuffer(List<LocalValueCheck> all) {
        if (bean.batchHook() == null || bean.own() != null) {
            return Optional.empty();
        }
        Set<Field> drained = new HashSet<>();
        new HookReader(bean.javaClass(), table, problems)
                .annotated(ApplyBatch.class)
                .forEach(hook -> analyze(hook, drained));
        return all.stream()
                .filter(other -> other.bean.group().equals(bean.group()))
                .flatMap(other -> other.changedByWrites.stream())
                .filter(drained::contains)
                .filter(field -> Modifier.isStatic(field.getModifiers())
                        || all.stream()
                                .noneMatch(other -> field.getDeclaringClass().isAssignableFrom(other.bean.javaClass())))
                .map(FieldModel::name)
                .min(String::compareTo);
    }

    /** Returns whether a field is state, or will be when its type can be encoded. */
    static boolean isStored(ReplicatedBean<?> bean, Field field) {
        String id = FieldModel.name(field);
        return bean.state().fields().stream().anyMatch(stored -> stored.id().equals(id))
                || bean.state().problems().stream()
                        .anyMatch(problem -> problem.path().split(":", 2)[0].equals(id));
    }

    /** Returns whether a bean has snapshot methods or a batch hook, and so may keep its state anywhere. */
    private static boolean savesItself(ReplicatedBean<?> bean) {
        return bean.own() != null || bean.batchHook() != null;
    }

    private List<Method> writes() {
        return Stream.concat(table.writes().values().stream(), table.migrations().values().stream())
                .distinct()
                .toList();
    }

    private Stream<DataFlow> writeFlows() {
        return writes().stream().map(analyses::get).filter(Objects::nonNull).map(Analysis::flow);
    }

    /** Finds the unreplicated fields that change, and returns the caches among them. */
    private Set<Field> findChanges() {
        Set<Field> cached = new HashSet<>();
        writes().forEach(write -> analyze(write, changedByWrites).ifPresent(found -> analyses.put(write, found)));
        table.reads().values().forEach(read -> analyze(read, cached).ifPresent(found -> analyses.put(read, found)));
        if (savesItself(bean)) {
            return Set.of();
        }
        local.changed().addAll(changedByWrites);
        local.changed().addAll(cached);
        data.addRead(cached);
        findOtherChanges();
        // A field that both writes and reads change is a cache, which reads can fill again.
        Set<Field> caches = new HashSet<>(cached);
        caches.removeIf(field -> !changedByWrites.contains(field) || !canReset(field));
        if (!caches.isEmpty()) {
            // Also include the fields that only reads change, because one may record that a cache is filled.
            cached.stream().filter(this::canReset).forEach(caches::add);
        }
        return Collections.unmodifiableSet(caches);
    }

    /** Analyzes the methods again, now with the changing fields as inputs. */
    private void followChanges(Set<Field> written) {
        if (savesItself(bean)) {
            // Such a bean may keep its state in any field, but rarely in a static counter.
            changedByWrites.stream()
                    .filter(field -> Modifier.isStatic(field.getModifiers())
                            && (field.getType().isPrimitive() || Number.class.isAssignableFrom(field.getType())))
                    .forEach(local.changed()::add);
        } else {
            local.changed().addAll(written);
        }
        if (!local.changed().isEmpty()) {
            analyses.replaceAll(
                    (method, first) -> analyze(method, new HashSet<>()).orElse(first));
        }
        if (!savesItself(bean)) {
            writeFlows().forEach(data::addWrite);
        }
    }

    private void report(Set<Field> written, BeanEffects effects, Deployment deployment, EntranceCheck entrances) {
        List<Method> writes = writes();
        Set<Method> handing = checkEntrances(entrances);
        analyses.forEach((method, analysis) -> {
            String where = table.where(method);
            BeanEffects.Effect effect = new BeanEffects.Effect(method, where, table.isWrite(method), analysis.flow());
            guards.check(method, table.where(method), analysis.flow());
            if (writes.contains(method)) {
                reportWrite(method, analysis, certain);
            } else if (!handing.contains(method)) {
                new FindingReporter(table, method, analysis.flow(), analysis.findings(), certain, problems).inRead();
                data.reportResult(table.where(method), analysis.findings(), written, certain, problems);
                effect = reportAsWrite(method, deployment).orElse(effect);
            }
            new IdentityCheck(analysis.flow(), table.where(method), certain, problems).inBean(method);
            effects.add(bean.javaClass(), effect);
        });
        adviseSplit();
        if (!releases) {
            new FirstValueCheck(bean, local).checkInputs(problems, certain);
        }
        local.unread().forEach(problems.places()::add);
        local.unread()
                .forEach(type -> problems.report(
                        Severity.WARNING,
                        DeploymentWarnings.NOT_ANALYZED,
                        CallChain.simpleName(type),
                        "has initialization code that is not checked for determinism. Review it yourself"));
    }

    /**
     * Tells a class with storable data to give it up, if its writes do I/O or it hands on the objects of other beans.
     * That fixes all those problems at once.
     */
    private void adviseSplit() {
        Set<String> causes = new HashSet<>();
        Set<String> fields = new TreeSet<>();
        Set<String> methods = new TreeSet<>();
        analyses.forEach((method, analysis) -> {
            Trace trace = analysis.flow().trace();
            if (!trace.changedState.isEmpty()) {
                fields.addAll(trace.changedState);
                methods.add(method.getName());
            }
            analysis.findings().sources().stream()
                    .filter(source -> source.kind().isEffect() || trace.effects.contains(source))
                    .filter(source -> source.kind() != Kind.JOB)
                    .forEach(source -> Stream.of(certain, Severity.WARNING)
                            .map(source::cause)
                            .forEach(causes::add));
            Value result = analysis.flow().returned();
            if (result.has(HeapObject.Shared.class) || result.has(HeapObject.Held.class)) {
                causes.addAll(
                        problems.causesAt(bean.javaClass().getSimpleName() + "." + method.getName() + ": result"));
            }
        });

        fields.removeIf(id -> !problems.causesAt(id).isEmpty());
        if (!fields.isEmpty() && bean.own() == null) {
            problems.lead(
                    causes,
                    "its class mixes state with I/O or live objects. Move the fields " + String.join(", ", fields)
                            + ", and what " + String.join(", ", methods) + " do to them, into a bean of their own with"
                            + " @Replicated methods. Keep the rest here, without @Replicated, and inject that bean");
        }
    }

    /** Checks what leaves the bean. Returns the reads that change the state only through what they hand over. */
    private Set<Method> checkEntrances(EntranceCheck entrances) {
        Set<Method> handing = new HashSet<>();
        String where = bean.javaClass().getSimpleName();
        try {
            for (Map.Entry<Method, Analysis> each : analyses.entrySet()) {
                DataFlow flow = each.getValue().flow();
                String method = table.where(each.getKey());
                if (entrances.inMethod(flow, method) && !table.isWrite(each.getKey())) {
                    handing.add(each.getKey());
                    problems.replace(DeploymentErrors.READ_WRITES, DeploymentErrors.CHANGE_OUTSIDE_WRITE, method);
                }
            }
            DataFlow construction = local.construction();
            entrances.inConstruction(construction);
            checkStoredBeans(construction, where, certain);
            // A task is told to become a write, so the same deployment lists what that write must change.
            for (Method task : entrances.tasks()) {
                if (!table.isWrite(task)) {
                    DataFlow flow = local.flow(DataFlow.Role.WRITE);
                    new FindingReporter(table, task, flow, flow.analyze(task), certain, problems)
                            .inWrite(data, bean.own() != null);
                }
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            if (!local.unread().contains(bean.javaClass())) {
                problems.report(Severity.WARNING, DeploymentWarnings.NOT_ANALYZED, where, Remedies.unchecked(e));
            }
        }
        return handing;
    }

    private void checkStoredBeans(DataFlow flow, String where, Severity severity) {
        if (!savesItself(bean)) {
            new StoredBeanCheck(flow, where, severity, problems).run(flow.heap()::isKept);
        }
    }

    private void reportWrite(Method method, Analysis analysis, Severity severity) {
        new RollbackCheck(table, method, analysis.flow().sites(), severity, problems).run();
        FindingReporter reporter =
                new FindingReporter(table, method, analysis.flow(), analysis.findings(), certain, problems);
        reporter.inWrite(data, bean.own() != null);
        if (!releases) {
            reporter.settings();
        }
        new ComparatorCheck(bean, analysis.flow(), table.where(method), severity, problems).run();
        new UntypedValueCheck(analysis.flow(), table.where(method), problems).inWrite(bean.javaClass());
        new UntypedStateCheck(analysis.flow(), method, table.where(method), problems).run(bean);
        checkStoredBeans(analysis.flow(), table.where(method), severity);
    }

    /** Checks a read that was told to become a write as that write, so that one deployment lists all changes. */
    private Optional<BeanEffects.Effect> reportAsWrite(Method read, Deployment deployment) {
        String where = table.where(read);
        boolean changes = problems.has(DeploymentErrors.READ_WRITES, where)
                || problems.has(DeploymentErrors.READ_CHANGES_STATE, where);
        if (!changes || Roles.observesStart(read) || Roles.observesStop(read)) {
            return Optional.empty();
        }
        DataFlow flow = local.flow(DataFlow.Role.WRITE);
        try {
            // These are not yet mistakes, so they are only warnings.
            reportWrite(read, new Analysis(flow, flow.analyze(read)), Severity.WARNING);
            Codecs codecs = new Codecs().forBeans(deployment.byClass().keySet());
            MethodReader.parameterProblems(codecs, bean.javaClass(), read)
                    .forEach(problem -> problems.report(
                            Severity.WARNING,
                            MethodReader.code(problem.kind()),
                            problem.path(),
                            MethodReader.sentence(problem)));
        } catch (IOException | RuntimeException | LinkageError e) {
            Remedies.reportUnchecked(problems, where, e);
            return Optional.empty();
        }
        return Optional.of(new BeanEffects.Effect(read, where, true, flow));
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

    /** Finds the fields that other callers can change through the methods of the classes that the bean uses. */
    private void findOtherChanges() {
        for (Class<?> type : List.copyOf(local.used())) {
            for (Method method : LocalFields.methods(type)) {
                boolean isStatic = Modifier.isStatic(method.getModifiers());
                if (!Modifier.isPrivate(method.getModifiers())
                        && !LocalFields.isInitializer(method)
                        && !method.isAnnotationPresent(PreDestroy.class)
                        && (isStatic || !Stereotypes.isReplicated(type))) {
                    analyze(method, type, new HeapObject.Shared(type, true), local.changed());
                }
            }
        }
    }

    private Optional<Analysis> analyze(Method method, Set<Field> changes) {
        return analyze(method, bean.javaClass(), new HeapObject.Bean(bean.javaClass()), changes);
    }

    private Optional<Analysis> analyze(Method method, Class<?> type, HeapObject receiver, Set<Field> changes) {
        DataFlow.Role role = table.reads().containsValue(method) ? DataFlow.Role.READ : DataFlow.Role.WRITE;
        DataFlow flow = local.flow(receiver instanceof HeapObject.Bean ? role : DataFlow.Role.OUTSIDE);
        try {
            Findings findings = flow.analyze(method, type, receiver);
            changes.addAll(flow.fields().edits().keySet());
            return Optional.of(new Analysis(flow, findings));
        } catch (IOException | RuntimeException | LinkageError e) {
            if (receiver instanceof HeapObject.Bean) {
                Remedies.reportUnchecked(problems, table.where(method), e);
            }
            return Optional.empty();
        }
    }

    /** Returns whether the first release has to replace a first state that may differ between nodes. */
    private boolean mayBeginDifferently() {
        if (!releases) {
            return false;
        }
        Problems seeds = new Problems();
        seeds.places().add(bean.javaClass());
        new FirstValueCheck(bean, local).checkInputs(seeds, Severity.WARNING);
        return !seeds.isEmpty();
    }
}
