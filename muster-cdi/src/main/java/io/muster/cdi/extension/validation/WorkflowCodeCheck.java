package io.muster.cdi.extension.validation;

import io.muster.cdi.Activity;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Workflow;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.service.workflow.WorkflowCode;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the bytecode that the {@code run} method of a workflow reaches, and reports what a replay would get wrong. */
public final class WorkflowCodeCheck {
    private static final Set<String> UNWINDING = Set.of("java/lang/Throwable", "java/lang/Error");
    private static final Pattern WAITS =
            Pattern.compile("java/lang/Thread\\.(sleep|join)|java/util/concurrent/TimeUnit\\.sleep"
                    + "|java/util/concurrent/locks/LockSupport"
                    + "\\.park|java/util/\\w+\\.parallelStream|java/util/stream/\\w+\\.parallel\\(|io/muster/Host\\.");

    private final CodeWalk walk = new CodeWalk();
    private final Class<?> workflow;
    private final Set<String> findings = new LinkedHashSet<>();
    private final Set<Place> seen = new HashSet<>();

    private record Place(Class<?> type, String method) {}

    private WorkflowCodeCheck(Class<?> workflow) {
        this.workflow = workflow;
    }

    /** Checks the workflows among some bean classes. */
    public static void check(Collection<Class<?>> beans, Problems problems) {
        beans.stream()
                .filter(bean -> bean.isAnnotationPresent(Workflow.class) && WorkflowCode.class.isAssignableFrom(bean))
                .sorted(Comparator.comparing(Class::getName))
                .forEach(bean -> new WorkflowCodeCheck(bean).check(problems));
    }

    private void check(Problems problems) {
        for (Method run : workflow.getMethods()) {
            if (run.getName().equals("run") && run.getParameterCount() == 2 && !run.isBridge() && !reviewed(run)) {
                inspect(run.getDeclaringClass(), run.getName() + CodeWalk.descriptor(run));
                walk.from(run, workflow, this::follow);
            }
        }
        findings.forEach(text -> problems.error(1675, workflow.getSimpleName() + ".run", text));
    }

    private static boolean reviewed(Executable code) {
        return code.isAnnotationPresent(DeterminismReviewed.class)
                || code.getDeclaringClass().isAnnotationPresent(DeterminismReviewed.class);
    }

    private boolean follow(CodeWalk.Step call) {
        Class<?> type = call.use().isVirtual() && call.type().isAssignableFrom(workflow) ? workflow : call.type();
        Method target = find(type, call.use());
        if (target != null && target.isAnnotationPresent(Activity.class)) {
            if (target.getDeclaringClass().isAssignableFrom(call.in())) {
                findings.add("reaches a call of " + type.getSimpleName() + "." + target.getName()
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
        if (type.isAnnotationPresent(DeterminismReviewed.class) || (target != null && reviewed(target))) {
            return false;
        }
        inspect(target == null ? type : target.getDeclaringClass(), call.use().method());
        return true;
    }

    private static @Nullable Method find(Class<?> type, ClassFile.Use call) {
        try {
            for (Class<?> at = type; at != null; at = at.getSuperclass()) {
                for (Method method : at.getDeclaredMethods()) {
                    if ((method.getName() + CodeWalk.descriptor(method)).equals(call.method())) {
                        return method;
                    }
                }
            }
            return null;
        } catch (LinkageError optionalDependency) {
            return null;
        }
    }

    /** Libraries, such as loggers, read clocks and catch everything for their own purposes. */
    private void inspect(Class<?> type, String method) {
        if (!Objects.equals(
                        type.getProtectionDomain().getCodeSource(),
                        workflow.getProtectionDomain().getCodeSource())
                || !seen.add(new Place(type, method))) {
            return;
        }
        String name = method.substring(0, method.indexOf('(')).replaceAll("^lambda\\$(\\w+)\\$\\d+$", "$1");
        String place = " in " + type.getSimpleName() + "." + name + ". ";
        try {
            ClassFile file = walk.file(type);
            for (ClassFile.Use use : file.uses(method)) {
                String remedy = use.isCall() ? remedy(use) : null;
                if (remedy != null) {
                    findings.add("calls " + use.owner().substring(use.owner().lastIndexOf('/') + 1) + "." + use.name()
                            + place + remedy);
                }
            }
            MethodBody body = file.body(method);
            if (body.handlers().stream()
                    .anyMatch(handler -> UNWINDING.contains(handler.caught()) && !generated(body, handler))) {
                findings.add("catches Throwable or Error" + place
                        + "An error suspends a waiting workflow: catch Exception instead");
            }
        } catch (IOException noCode) {
            // Abstract, native or unreadable: the checks at run time remain.
            seen.remove(new Place(type, method));
        }
    }

    /** The compiler catches Throwable for try-with-resources and for record patterns, and throws again. */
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
        Nondeterminism.Kind kind = Nondeterminism.of(call);
        if (kind == null || !kind.alwaysReported()) {
            return null;
        }
        return switch (kind) {
            case CLOCK -> "Use WorkflowContext.now()";
            case RANDOM, UUID -> "Use WorkflowContext.random(), or an activity";
            case THREADS -> "Use WorkflowContext.start or child";
            default -> "Do the I/O in an activity";
        };
    }
}
