package io.muster.cdi.service.addon;

import io.muster.bytecode.Classes;
import io.muster.cdi.Job;
import io.muster.cdi.Workflow;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Severity;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.flow.InjectedBeans;
import io.muster.cdi.extension.validation.flow.ReceiverWalk;
import io.muster.codes.DeploymentWarnings;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.Workflows;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.enterprise.inject.Stereotype;
import jakarta.enterprise.inject.spi.BeanContainer;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Warns of code that enqueues a job or starts a workflow inside a transaction of the container. Such work begins before
 * the commit, and also after a rollback. Annotations are matched by name, because their APIs are optional.
 */
final class TransactionCheck {
    private static final Map<Class<?>, Set<String>> STARTS = Map.of(
            Jobs.class, Set.of("enqueue"),
            JobType.class, Set.of("enqueue", "enqueueAll", "reschedule"),
            Workflows.class, Set.of("start", "startAll", "signalWithStart", "execute"));

    private static final Set<String> ATTRIBUTES =
            Set.of("jakarta.transaction.Transactional", "jakarta.ejb.TransactionAttribute");
    private static final Set<String> SESSION_BEANS =
            Set.of("jakarta.ejb.Stateless", "jakarta.ejb.Stateful", "jakarta.ejb.Singleton");
    private static final Set<String> INSIDE = Set.of("REQUIRED", "REQUIRES_NEW", "MANDATORY");
    private static final Set<String> OUTSIDE = Set.of("NOT_SUPPORTED", "NEVER");

    private final Class<?> bean;
    private final Problems problems;

    /** The transactional method from which the walk has started. */
    private String origin = "";

    private TransactionCheck(Class<?> bean, Problems problems) {
        this.bean = bean;
        this.problems = problems;
    }

    /** Checks the transactional methods of all beans, if the application has a job or a workflow. */
    static void check(Collection<Class<?>> beans, List<Class<?>> all, BeanContainer container, Problems problems) {
        InjectedBeans injected = new InjectedBeans(container, beans);
        if (beans.stream()
                .anyMatch(bean -> bean.isAnnotationPresent(Workflow.class) || Overrides.mentions(bean, Job.class))) {
            all.stream()
                    .filter(TransactionCheck::mayCallServices)
                    .forEach(bean -> new TransactionCheck(bean, problems).check(injected));
        }
    }

    /** Leaves out replicated beans, because the job of a write is a part of that write. */
    private static boolean mayCallServices(Class<?> type) {
        return !Classes.isOfJdk(type) && !Classes.isOfMuster(type) && !Stereotypes.isReplicated(type);
    }

    private void check(InjectedBeans injected) {
        List<Method> transactional = ClassMembers.methods(bean).stream()
                .filter(method -> !method.isSynthetic()
                        && (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0
                        && INSIDE.contains(attribute(bean, method))
                        && !observesCompletion(method))
                .sorted(Comparator.comparing(Method::toString))
                .toList();
        ReceiverWalk walk = new ReceiverWalk(injected::of, (_, _, calls) -> calls.forEach(this::inspect), this::follow);
        for (Method method : transactional) {
            origin = bean.getSimpleName() + "." + method.getName();
            walk.from(bean, method);
        }
    }

    /** Returns the name of a method's transaction type, or the empty string if it has none. */
    private static String attribute(Class<?> type, Executable method) {
        return declared(method).or(() -> declared(type)).orElseGet(() -> {
            boolean managed = Modifier.isPublic(method.getModifiers())
                    && annotation(type, SESSION_BEANS).isPresent()
                    && annotation(type, Set.of("jakarta.ejb.TransactionManagement"))
                            .filter(management -> value(management).equals("BEAN"))
                            .isEmpty();
            return managed ? "REQUIRED" : "";
        });
    }

    private static Optional<String> declared(AnnotatedElement element) {
        return annotation(element, ATTRIBUTES)
                .or(() -> Stream.of(element.getAnnotations())
                        .map(Annotation::annotationType)
                        .filter(type -> type.isAnnotationPresent(Stereotype.class))
                        .flatMap(type -> annotation(type, ATTRIBUTES).stream())
                        .findFirst())
                .map(TransactionCheck::value);
    }

    private static Optional<Annotation> annotation(AnnotatedElement element, Set<String> names) {
        return Stream.of(element.getAnnotations())
                .filter(each -> names.contains(each.annotationType().getName()))
                .findFirst();
    }

    private static String value(Annotation annotation) {
        try {
            return String.valueOf(annotation.annotationType().getMethod("value").invoke(annotation));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + annotation, e);
        }
    }

    private static boolean observesCompletion(Method method) {
        return Stream.of(method.getParameters())
                .flatMap(parameter -> Stream.ofNullable(parameter.getAnnotation(Observes.class)))
                .anyMatch(observes -> observes.during() != TransactionPhase.IN_PROGRESS
                        && observes.during() != TransactionPhase.BEFORE_COMPLETION);
    }

    /** Returns whether a call is in the callback of a {@code Synchronization} that runs after the transaction. */
    private static boolean isAfterCompletion(ReceiverWalk.Call call) {
        return call.in().getName().equals("afterCompletion");
    }

    private boolean follow(ReceiverWalk.Call call, Class<?> receiver, Executable target) {
        return mayCallServices(receiver)
                && !isAfterCompletion(call)
                && (Classes.sameApplication(receiver, bean)
                        || Classes.rootPackage(receiver.getPackageName())
                                .equals(Classes.rootPackage(bean.getPackageName())))
                && (call.onThis() || !OUTSIDE.contains(attribute(receiver, target)));
    }

    private void inspect(ReceiverWalk.Call call) {
        String name = call.use().name();
        if (isAfterCompletion(call)
                || !STARTS.getOrDefault(call.owner(), Set.of()).contains(name)) {
            return;
        }
        Class<?> type = call.in().getDeclaringClass();
        String method = call.in() instanceof Method ? call.in().getName() : "<init>";
        while (type.isAnonymousClass()) {
            Method enclosing = type.getEnclosingMethod();
            method = enclosing == null ? "<init>" : enclosing.getName();
            type = type.getEnclosingClass();
        }
        String where = type.getSimpleName() + "." + method.replaceAll("^lambda\\$|\\$.*", "");
        problems.places().add(type);
        problems.report(
                Severity.WARNING,
                DeploymentWarnings.ENQUEUE_IN_TRANSACTION,
                where,
                "calls " + call.owner().getSimpleName() + "." + name + " inside "
                        + (where.equals(origin) ? "its transaction" : "the transaction of " + origin)
                        + ", so the work can begin before the commit, and also runs after a rollback. Inject"
                        + " io.muster.service.outbox.Outbox, and " + remedy(name),
                "",
                DeploymentWarnings.ENQUEUE_IN_TRANSACTION + where + name);
    }

    private static String remedy(String call) {
        return switch (call) {
            case "enqueue", "start" -> "call its " + call;
            case "execute" -> "call its start";
            default -> "enqueue through it a job that calls " + call;
        };
    }
}
