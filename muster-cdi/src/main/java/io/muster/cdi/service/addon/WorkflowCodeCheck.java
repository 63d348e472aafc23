package io.muster.cdi.service.addon;

import io.muster.Replayable;
import io.muster.bytecode.ClassFile;
import io.muster.bytecode.Classes;
import io.muster.bytecode.MethodBody;
import io.muster.cdi.Activity;
import io.muster.cdi.Workflow;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Reviews;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.flow.CallChain;
import io.muster.cdi.extension.validation.flow.CallTable;
import io.muster.cdi.extension.validation.flow.InjectedBeans;
import io.muster.cdi.extension.validation.flow.Nondeterminism;
import io.muster.cdi.extension.validation.flow.ReceiverWalk;
import io.muster.codes.DeploymentErrors;
import io.muster.service.workflow.WorkflowCode;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the bytecode that the {@code run} method of a workflow reaches, and reports what a replay would get wrong. */
final class WorkflowCodeCheck {
    private static final Set<String> UNWINDING = Set.of("java/lang/Throwable", "java/lang/Error");
    private static final Pattern WAITS =
            Pattern.compile("java/lang/Thread\\.(sleep|join)|java/util/concurrent/TimeUnit\\.sleep"
                    + "|java/util/concurrent/locks/LockSupport"
                    + "\\.park|io/muster/Host\\.");

    private static final String NO_THREADS = "Use WorkflowContext.start or child";

    private final Class<?> workflow;
    private final Reviews reviews;
    private final Set<String> findings = new LinkedHashSet<>();

    private WorkflowCodeCheck(Class<?> workflow, Reviews reviews) {
        this.reviews = reviews;
        this.workflow = workflow;
    }

    /** Checks the workflows among some enabled bean classes. The container resolves their injection points. */
    static void check(Collection<Class<?>> beans, BeanContainer container, Problems problems) {
        InjectedBeans injected = new InjectedBeans(container, beans);
        beans.stream()
                .filter(bean -> bean.isAnnotationPresent(Workflow.class) && WorkflowCode.class.isAssignableFrom(bean))
                .sorted(Comparator.comparing(Class::getName))
                .forEach(bean -> Reviews.check(problems, (reviews, found) -> {
                    new WorkflowCodeCheck(bean, reviews).check(injected, found);
                    return found;
                }));
    }

    private void check(InjectedBeans injected, Problems problems) {
        for (Method run : workflow.getMethods()) {
            if (run.getName().equals("run") && run.getParameterCount() == 2 && !run.isBridge() && !reviewed(run)) {
                new ReceiverWalk(injected::of, this::inspect, this::follow).from(workflow, run);
            }
        }
        problems.places().add(workflow);
        findings.forEach(text -> problems.report(
                Severity.HAZARD, DeploymentErrors.NONDETERMINISTIC_WORKFLOW, workflow.getSimpleName() + ".run", text));
    }

    private boolean reviewed(Executable code) {
        return reviews.marks(code) || reviews.marks(code.getDeclaringClass());
    }

    /**
     * Returns whether the target of a call is {@code @DeterminismReviewed}. An annotation on the declared type, or on
     * its method, covers all implementations.
     */
    private boolean reviewed(Class<?> declared, Class<?> receiver, Executable target) {
        return reviewed(target)
                || Stream.of(declared, receiver).anyMatch(reviews::marks)
                || Stream.of(declared.getMethods())
                        .filter(method -> method.getName().equals(target.getName()))
                        .filter(method -> Arrays.equals(method.getParameterTypes(), target.getParameterTypes()))
                        .anyMatch(this::reviewed);
    }

    @SuppressWarnings("ReferenceEquality") // a loader has one instance of each package
    private boolean follow(ReceiverWalk.Call call, Class<?> type, Executable target) {
        String name = CallChain.simpleName(type) + "." + target.getName();
        if (target.isAnnotationPresent(Activity.class)) {
            if (call.onThis()) {
                findings.add("reaches a call of " + name
                        + " from its own class, which is not recorded as a step. Call the activity from the workflow");
            }
            return false;
        }
        if (Stereotypes.isReplicated(type)) {
            findings.add("calls the replicated bean " + type.getSimpleName() + ". Call it in an activity");
            return false;
        }
        if (type.getName().matches("io\\.muster\\.(service\\.\\w+\\.)?[A-Z][\\w$]*")
                && type.getPackage() != workflow.getPackage()) {
            return false;
        }
        if (reviewed(call.owner(), type, target)) {
            return false;
        }
        if (target instanceof Method method
                && !call.onThis()
                && own(call.in())
                && ThreadStarts.isAsynchronous(type, method)) {
            findings.add("calls the asynchronous method " + name + place(call.in()) + NO_THREADS);
        }
        return true;
    }

    /**
     * Returns whether a method belongs to the application. Libraries such as loggers are not checked, because they read
     * clocks and catch everything for their own purposes.
     */
    private boolean own(Executable method) {
        return Classes.sameApplication(method.getDeclaringClass(), workflow);
    }

    private static String place(Executable method) {
        return " in " + CallChain.simpleName(method.getDeclaringClass()) + "."
                + (method instanceof Method ? method.getName() : "<init>").replaceAll("^lambda\\$(\\w+)\\$\\d+$", "$1")
                + ". ";
    }

    private void inspect(Executable method, MethodBody body, List<ReceiverWalk.Call> calls) {
        if (!own(method)) {
            return;
        }
        for (ReceiverWalk.Call call : calls) {
            ClassFile.Use use = call.use();
            String remedy = CallTable.startsThread(call.owner(), use) ? NO_THREADS : remedy(use);
            if (remedy != null) {
                findings.add("calls " + use.owner().substring(use.owner().lastIndexOf('/') + 1) + "." + use.name()
                        + place(method) + remedy);
            }
        }
        if (ThreadStarts.createsParallelStream(body)) {
            findings.add("creates a parallel stream" + place(method) + NO_THREADS);
        }
        if (body.handlers().stream()
                .anyMatch(handler -> UNWINDING.contains(handler.caught()) && !generated(body, handler))) {
            findings.add("catches Throwable or Error" + place(method)
                    + "An error suspends a waiting workflow: catch Exception instead");
        }
    }

    /**
     * Returns whether the compiler generated a handler, which catches {@code Throwable} and rethrows it. It does so for
     * try-with-resources and record patterns.
     */
    private static boolean generated(MethodBody body, MethodBody.Handler handler) {
        return body.instructions().stream()
                .skip(handler.target())
                .limit(10)
                .map(MethodBody.Instruction::use)
                .anyMatch(use -> use != null
                        && (use.name().equals("addSuppressed") || use.owner().equals("java/lang/MatchException")));
    }

    private static @Nullable String remedy(ClassFile.Use call) {
        if (WAITS.matcher(call.owner() + "." + call.method()).lookingAt()) {
            return "Use sleep, start, child and now of the WorkflowContext";
        }
        if (call.owner().replace('/', '.').equals(Replayable.class.getName())) {
            return "Replayable repeats its values only in a write. Use now() or random() of the WorkflowContext";
        }
        Nondeterminism.Kind kind = Nondeterminism.of(call);
        if (kind == null || !kind.alwaysReported()) {
            return null;
        }
        return switch (kind) {
            case CLOCK -> "Use WorkflowContext.now()";
            case RANDOM, UUID -> "Use WorkflowContext.random(), or an activity";
            case THREADS -> NO_THREADS;
            default -> "Do the I/O in an activity";
        };
    }
}
