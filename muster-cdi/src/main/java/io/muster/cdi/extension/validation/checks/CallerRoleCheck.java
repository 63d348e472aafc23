package io.muster.cdi.extension.validation.checks;

import static io.muster.cdi.extension.validation.flow.ApplicationClasses.hasAnnotation;

import io.muster.bytecode.ClassFile;
import io.muster.bytecode.MethodBody.Instruction;
import io.muster.cdi.CallOptions;
import io.muster.cdi.IdempotentWrite;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ResourceMethods;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.validation.flow.BeanEffects;
import io.muster.cdi.extension.validation.flow.CallChain.Site;
import io.muster.cdi.extension.validation.flow.CallTable;
import io.muster.cdi.extension.validation.flow.CopyObjects;
import io.muster.cdi.extension.validation.flow.DataFlow;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.JdkModel;
import io.muster.cdi.extension.validation.flow.LocalFields;
import io.muster.cdi.extension.validation.flow.Trace;
import io.muster.codes.DeploymentWarnings;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Warns of a method whose role does not suit its use of a replicated bean: it writes at startup (problem 1136), retries
 * a write (1143), caches a read (1144), or answers the liveness probe (1145).
 */
record CallerRoleCheck(Class<?> type, Executable method, String where, Problems problems) {
    /** The events, qualifiers and annotations by which runtimes run code at startup. */
    private static final Set<String> STARTS = Set.of(
            "jakarta.enterprise.event.Startup",
            "jakarta.ejb.Startup",
            "io.quarkus.runtime.Startup",
            "io.quarkus.runtime.StartupEvent",
            "io.helidon.microprofile.cdi.RuntimeStart",
            "org.jboss.weld.environment.se.events.ContainerInitialized",
            "jakarta.servlet.ServletContextEvent");

    private static final String SEED = ", so every node repeats it at every start, and deleted data returns. Create the"
            + " first state in the constructor or a @PostConstruct method of the replicated bean";

    private static final String TIMER = " from a timer, which fires on every node. Remove the timer, and annotate a"
            + " public method with @ClusterScheduled(every = ..), which fires once in the cluster";

    private static final String RESUBSCRIBES = "retry";
    private static final Set<String> RECOVERS =
            Set.of("exceptionallyCompose", "exceptionallyComposeAsync", "recoverWithUni");

    private static final String RETRY = "org.eclipse.microprofile.faulttolerance.Retry";
    private static final String STALE =
            ". Each node has its own cache, which the writes of other nodes do not invalidate."
                    + " Remove the annotation; for a fast read, use @Read(Consistency.LOCAL)";

    /** Checks a write or read of a replicated bean. */
    void inBean(BeanEffects.Effect effect) {
        if (effect.write() && observesStart(method.getDeclaringClass(), method)) {
            problems.warning(DeploymentWarnings.WRITE_AT_START, where, "is a write that runs at startup" + SEED);
        }
        if (isCached()) {
            problems.warning(DeploymentWarnings.CACHED_READ, where, "has a cached result" + STALE);
        }
    }

    /** Returns whether the method has a role in which even a call without objects can be a finding. */
    boolean hasRole() {
        return runsAtStart(type, method)
                || has(RETRY)
                || isCached()
                || (method instanceof Method named
                        && (Roles.isLivenessCheck(type, named) || RepeatedWork.isRepeated(type, named)));
    }

    /** Returns whether a call may be a step of a pipeline that repeats a write. */
    static boolean mayRepeat(ClassFile.Use use) {
        return use.name().equals(RESUBSCRIBES) || RECOVERS.contains(use.name());
    }

    /** Checks a call of a replicated bean from another class. */
    void inCaller(DataFlow flow, Trace.Call call) {
        if (call.site().chain().reviewed() || hasUnstorableParameter(call)) {
            return;
        }
        String callee = call.effect().where();
        BiConsumer<String, String> warn = (code, text) -> problems.report(
                Severity.WARNING, code, where, text, flow.sites().place(call.site()), code + where);
        boolean repeatable = call.effect().write() && !hasKey(flow, call.site().path());
        if (repeatable && runsAtStart(type, method)) {
            String advice = isPeriodic(flow, call.site()) ? TIMER : " at startup" + SEED;
            problems.report(
                    Severity.WARNING,
                    DeploymentWarnings.WRITE_AT_START,
                    where,
                    "calls the write " + callee + advice,
                    flow.sites().place(call.site()),
                    where + advice);
        }
        if (!(method instanceof Method named)) {
            return;
        }
        // Every attempt in such a request has the request's key, or else KeyedBlockCheck reports it.
        boolean inRequest = has(IdempotentWrite.class.getName()) && ResourceMethods.contains(type, named);
        if (repeatable && has(RETRY) && !inRequest) {
            warn.accept(
                    DeploymentWarnings.RETRIED_WRITE,
                    "has @Retry and calls the write " + callee
                            + ". Each attempt is a new write, so one request can be applied several times. Move"
                            + " @Retry and @Timeout to the write, or call it inside CallOptions.key(key) with a key"
                            + " that is a parameter of this method");
        }
        List<Site> path = call.site().path();
        RepeatedWork.check(type, named, flow, call, warn);
        if (call.effect().write() && !(inRequest && new OptionBlocks(flow.sites()).innermost(path) < 0)) {
            // A key around the whole pipeline is gone when a later attempt begins on another thread.
            IntStream.range(0, path.size() - 1)
                    .filter(at -> !hasKey(flow, path.subList(at + 1, path.size())))
                    .filter(at -> isResubscribed(flow, path.get(at)) || isSecondAttempt(flow, path.get(at), call))
                    .findFirst()
                    .ifPresent(_ -> problems.report(
                            Severity.WARNING,
                            DeploymentWarnings.RETRIED_WRITE,
                            where,
                            "repeats the write " + callee + " after a failure of its pipeline. Each attempt is a new"
                                    + " write, so one request can be applied several times. Put CallOptions.key(key)"
                                    + " around the write itself, with the same key in each attempt",
                            flow.sites().place(call.site()),
                            DeploymentWarnings.RETRIED_WRITE + where));
        }
        if (isCached()) {
            warn.accept(DeploymentWarnings.CACHED_READ, "caches the result of " + callee + STALE);
        }
        if (Roles.isLivenessCheck(type, named)) {
            warn.accept(
                    DeploymentWarnings.LIVENESS_NEEDS_QUORUM,
                    "is a liveness check and calls " + callee
                            + ", which can fail without a quorum, so the surviving nodes would be restarted. Replace"
                            + " @Liveness by @Readiness");
        }
    }

    /** Returns whether a write takes a listener or the like. The message about that tells more. */
    private boolean hasUnstorableParameter(Trace.Call call) {
        return !problems.causesAt(call.effect().where().split("\\(", 2)[0]).isEmpty();
    }

    /** Returns whether a step is an operator of Mutiny whose callback a later {@code retry()} runs again. */
    static boolean isResubscribed(DataFlow flow, Site step) {
        Set<HeapObject> pipeline = new HashSet<>();
        for (JdkModel.Call operator : flow.trace().operators) {
            boolean follows = Stream.concat(Stream.of(operator.receiver()), operator.arguments().stream())
                    .anyMatch(each -> !Collections.disjoint(pipeline, each.objects()));
            if (follows && operator.name().equals(RESUBSCRIBES)) {
                return true;
            }
            if (operator.context().site().equals(step)
                    || (follows && !operator.name().startsWith("memoize"))) {
                pipeline.addAll(operator.context().allocate().objects());
            }
        }
        return false;
    }

    /** Returns whether a step handles a failure by calling a write that the method has already called. */
    private static boolean isSecondAttempt(DataFlow flow, Site step, Trace.Call call) {
        ClassFile.Use use = flow.sites().use(step);
        return use != null
                && RECOVERS.contains(use.name())
                && flow.trace().calls.stream()
                        .anyMatch(first -> first.effect().equals(call.effect())
                                && !first.site().path().contains(step)
                                && flow.sites().precedes(first.site(), call.site()));
    }

    /** Returns whether a call is in a task that a scheduler repeats. */
    private static boolean isPeriodic(DataFlow flow, Site call) {
        return call.path().stream()
                .flatMap(step -> Stream.ofNullable(flow.sites().use(step)))
                .anyMatch(use -> use.name().matches("scheduleAtFixedRate|scheduleWithFixedDelay"));
    }

    private boolean isCached() {
        return has(".*[.$](CacheResult|annotation.Cacheable)");
    }

    private boolean has(String annotation) {
        return hasAnnotation(method, annotation) || hasAnnotation(type, annotation);
    }

    /** Returns whether a call is inside a block of {@link CallOptions}, in a method that sets an idempotency key. */
    private static boolean hasKey(DataFlow flow, List<Site> path) {
        return path.stream().anyMatch(step -> {
            List<Instruction> code = flow.sites().around(step);
            // A key from a clock or from randomness differs at each attempt.
            boolean draws = code.stream()
                    .limit(step.index())
                    .flatMap(each -> Stream.ofNullable(each.use()))
                    .anyMatch(use -> use.name().equals("randomUUID")
                            || CallTable.verdict(use.owner(), use.method()).alwaysDiffers());
            return !draws
                    && code.stream().anyMatch(each -> isOption(each, "key|optionalKey"))
                    && isOption(code.get(step.index()), "run|call");
        });
    }

    static boolean isOption(Instruction instruction, String names) {
        ClassFile.Use use = instruction.use();
        return use != null
                && use.owner().replace('/', '.').equals(CallOptions.class.getName())
                && use.name().matches(names);
    }

    /** Returns whether a method observes the start, or creates an object that does not belong to one caller. */
    private boolean runsAtStart(Class<?> owner, Executable code) {
        boolean creates = !(code instanceof Method named)
                || LocalFields.isInitializer(named)
                || (named.getName().equals("init")
                        && CopyObjects.supertypes(owner).stream()
                                .anyMatch(each -> each.getPackageName().equals("jakarta.servlet")))
                || (named.isAnnotationPresent(Produces.class)
                        && (named.isAnnotationPresent(ApplicationScoped.class)
                                || named.isAnnotationPresent(Singleton.class)));
        return observesStart(owner, code)
                || (creates && !has(".*\\.(Request|Session|Conversation|View|Transaction)Scoped"));
    }

    static boolean observesStart(Class<?> type, Executable method) {
        return marksStart(method)
                || (method.isAnnotationPresent(PostConstruct.class) && marksStart(type))
                || Stream.of(method.getParameters())
                        .filter(parameter ->
                                isEvent(parameter) || method.getName().equals("contextInitialized"))
                        .anyMatch(event -> marksStart(event)
                                || STARTS.contains(event.getType().getName()));
    }

    static boolean isEvent(Parameter parameter) {
        return parameter.isAnnotationPresent(Observes.class) || parameter.isAnnotationPresent(ObservesAsync.class);
    }

    private static boolean marksStart(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .anyMatch(each -> STARTS.contains(each.annotationType().getName())
                        || (each instanceof Initialized scope && scope.value() == ApplicationScoped.class));
    }
}
