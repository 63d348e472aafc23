package io.muster.cdi.extension.validation.checks;

import static io.muster.cdi.extension.validation.flow.ApplicationClasses.hasAnnotation;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CodeWalk;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap;
import io.muster.cdi.extension.validation.flow.InjectedConstructor;
import io.muster.cdi.extension.validation.flow.InjectedValues;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.DeploymentWarnings;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Analyzes the methods that call replicated beans. It runs the checks of copies and of roles. */
final class CallerCheck {
    private final BeanEffects effects;
    private final LocalData data;
    private final Severity certain;
    private final Problems problems;
    private final Set<BeanEffects.Effect> called = new HashSet<>();
    private final SavedTypes savedTypes = new SavedTypes();
    private final ReadThenWriteCheck saves;
    private final SharedLockCheck sharedLocks;

    /** The fields as the callers of one package see them, and the filter that all packages of an archive share. */
    private record Scope(LocalFields local, CallerFilter filter) {}

    /**
     * Prepares the check of one application.
     *
     * @param certain the severity of what certainly loses data
     */
    CallerCheck(BeanEffects effects, LocalData data, Severity certain, Problems problems) {
        this.effects = effects;
        this.data = data;
        this.certain = certain;
        this.problems = problems;
        this.saves = new ReadThenWriteCheck(effects, savedTypes);
        this.sharedLocks = new SharedLockCheck(effects);
    }

    void run(Deployment deployment, BeanContainer container, CodeWalk code) {
        new EventSubclassCheck(deployment, container, code, certain, problems).run();
        Map<Class<?>, List<Method>> callers = new LinkedHashMap<>();
        Callers.of(deployment.byClass().keySet(), container, problems, code)
                .forEach(type -> callers.put(type, ClassMembers.methods(type)));
        callers.keySet().removeIf(Callers::isTest);
        Function<Class<?>, LocalFields> fields = type -> {
            LocalFields local = new LocalFields(type, code, new InjectedValues(container, true), (_, _) -> true);
            local.changed().addAll(data.staticRecords());
            return local;
        };
        Map<String, Scope> byPackage = new HashMap<>();
        Set<CallerFilter> filters = new LinkedHashSet<>();
        for (Class<?> type : callers.keySet()) {
            if (!byPackage.containsKey(type.getPackageName())) {
                CallerFilter filter = filters.stream()
                        .filter(each -> each.local().application().isSameFor(type))
                        .findFirst()
                        .orElseGet(() -> new CallerFilter(fields.apply(type), effects, this, saves));
                filters.add(filter);
                filter.local().addSubclassesNamedBy(type);
                byPackage.put(type.getPackageName(), new Scope(fields.apply(type), filter));
            }
        }
        KeyedInterceptors interceptors = new KeyedInterceptors(container, code, effects, fields);
        callers.forEach((type, methods) -> {
            problems.places().add(type);
            new UnroutedUseCheck(deployment, code, certain, problems).check(type);
            Scope scope = Objects.requireNonNull(byPackage.get(type.getPackageName()));
            Stream.concat(
                            methods.stream(),
                            ClassMembers.declared(type::getMethods).stream()
                                    .filter(Method::isDefault)
                                    .sorted(Comparator.comparing(Method::toString)))
                    .filter(CallerCheck::isEntry)
                    .filter(method -> new CallerRoleCheck(type, method, "", problems).hasRole()
                            || LocatorCheck.isLocator(method)
                            || interceptors.cover(type, method)
                            || sharedLocks.concerns(method)
                            || scope.filter().isRelevant(type, method))
                    .forEach(method -> check(type, method, scope.local(), interceptors.cover(type, method)));
            InjectedConstructor.of(type)
                    .filter(each -> each.getParameterCount() > 0)
                    .ifPresent(each -> checkConstructor(type, each, scope.local()));
        });
        saves.report(problems);
        new ObserverCheck(effects, container, fields, certain, problems)
                .run(deployment.byClass().keySet());
        effects.all().forEach(this::checkRouted);
    }

    private void checkRouted(BeanEffects.Effect effect) {
        Class<?> bean = effect.bean();
        new CallerRoleCheck(bean, effect.method(), effect.where(), problems).inBean(effect);
        new LocatorCheck(effect.flow(), effect.method(), effect.where(), certain, problems).run();
        if (!effect.write()) {
            new LocalTimeCheck(effects, problems).check(bean, effect.flow(), effect.where());
        }
        if (!called.contains(effect)) {
            checkUnknownCallers(effect);
        }
    }

    /** Returns whether another class or the container can call a method. */
    private static boolean isEntry(Method method) {
        return (method.getModifiers() & (Modifier.ABSTRACT | Modifier.NATIVE)) == 0
                && !CodeWalk.isForeign(method.getDeclaringClass().getName())
                && (!Modifier.isPrivate(method.getModifiers())
                        || method.getAnnotations().length > 0
                        || Stream.of(method.getParameters()).anyMatch(CallerRoleCheck::isEvent));
    }

    private void check(Class<?> type, Method method, LocalFields local, boolean keyed) {
        DataFlow flow = local.flow(DataFlow.Role.OUTSIDE);
        String where = type.getSimpleName() + "." + CallChain.id(method, method.getParameterCount());
        try {
            data.reportResult(
                    where, flow.analyzeCaller(method, type, effects), data.staticRecords(), certain, problems);
            saves.check(type, method, flow);
            checkCopies(flow, where, !type.isAnnotationPresent(RequestScoped.class), problems);
            sharedLocks.check(method, flow, where, problems);
            new CounterCheck(effects, where, problems).run(type, method, flow);
            new LocatorCheck(flow, method, where, certain, problems).run();
            new KeyedBlockCheck(flow, where, keyed, false, certain, problems).run();
        } catch (IOException | RuntimeException | LinkageError e) {
            if (!savesInOutline(type, method, local) && !flow.trace().calls.isEmpty()) {
                problems.report(
                        Severity.ADVICE,
                        DeploymentWarnings.NOT_ANALYZED,
                        where,
                        "is not checked for changes of copies because the analysis failed: " + e
                                + ". Review it yourself");
            }
        }
        for (Trace.Call call : flow.trace().calls) {
            called.add(call.effect());
            new LocalTimeCheck(effects, problems).check(call.effect().bean(), flow, where);
            new CallerRoleCheck(type, method, where, problems).inCaller(flow, call);
        }
    }

    /** Checks only the order of the calls in a method that is too large for the other checks. */
    private boolean savesInOutline(Class<?> type, Method method, LocalFields local) {
        DataFlow flow = local.flow(DataFlow.Role.OUTSIDE).outline();
        try {
            flow.analyzeCaller(method, type, effects);
        } catch (IOException | RuntimeException | LinkageError e) {
            // The calls that were found so far are checked.
        }
        return saves.check(type, method, flow);
    }

    /** Returns whether a method and its callees have a finding with a copy. It reports nothing. */
    boolean misusesCopy(Class<?> type, Method method, LocalFields local) throws IOException {
        DataFlow flow = local.flow(DataFlow.Role.OUTSIDE);
        flow.analyzeCaller(method, type, effects);
        flow.trace().calls.forEach(call -> called.add(call.effect()));
        Problems trial = new Problems();
        checkCopies(flow, type.getSimpleName(), true, trial);
        return !trial.isEmpty();
    }

    private void checkCopies(DataFlow flow, String where, boolean outlivesRequest, Problems found) {
        new CopyCheck(flow, savedTypes, where, found).run();
        new IdentityCheck(flow, where, certain, found).inCaller();
        if (outlivesRequest) {
            new KeptResultCheck(flow, where, found).run();
        }
        new UntypedValueCheck(flow, where, found).inCaller();
        new EagerWriteCheck(flow, where, found).run();
        new TransientResultCheck(effects, flow, where, found).run();
    }

    private void checkConstructor(Class<?> type, Constructor<?> constructor, LocalFields local) {
        DataFlow flow = local.flow(DataFlow.Role.OUTSIDE);
        try {
            flow.analyzeCaller(constructor, type, effects);
        } catch (IOException | RuntimeException | LinkageError e) {
            // The calls that were found so far are checked.
        }
        flow.trace()
                .calls
                .forEach(call ->
                        new CallerRoleCheck(type, constructor, type.getSimpleName(), problems).inCaller(flow, call));
    }

    /** Warns of a write that can tell its change only through an argument, if no caller of it could be checked. */
    private void checkUnknownCallers(BeanEffects.Effect effect) {
        Method write = effect.method();
        if ((write.getReturnType() == void.class || write.getReturnType() == boolean.class)
                && !hasAnnotation(write, "jakarta\\.ws\\.rs\\..*")) {
            effect.fills().stream()
                    .filter(fill -> !fill.slot().equals(Heap.ELEMENTS))
                    .findFirst()
                    .ifPresent(fill -> problems.report(
                            Severity.WARNING,
                            DeploymentErrors.ARGUMENT_CHANGED,
                            effect.where(),
                            "changes its argument by " + fill.operation()
                                    + ". The argument is a copy, and no caller was found that could be checked."
                                    + " Return the changed object or value",
                            "",
                            effect.where() + fill));
        }
    }
}
