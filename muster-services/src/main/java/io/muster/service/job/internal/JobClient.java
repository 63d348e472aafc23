package io.muster.service.job.internal;

import io.muster.service.internal.Names;
import io.muster.service.internal.WriteScope;
import io.muster.service.job.JobMethod;
import io.muster.service.job.JobOptions;
import io.muster.service.job.JobType;
import io.muster.service.job.Jobs;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Starts;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.WorkflowClient;
import io.muster.service.workflow.internal.WorkflowType;
import java.io.Serializable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link Jobs}, and maps the declared methods to their jobs. This class is thread-safe. */
public final class JobClient implements Jobs {
    private final WorkflowCatalog catalog;
    private final WorkflowClient workflows;
    private final JobAudit audit;
    private final List<Declared> declared = new CopyOnWriteArrayList<>();

    /** The job of each method reference, by the reference's class. Each reference in the source has its own class. */
    private final Map<Class<?>, WorkflowType> resolved = new ConcurrentHashMap<>();

    private final Map<Class<?>, WorkflowType> resolvedInWrites = new ConcurrentHashMap<>();

    private record Declared(Class<?> bean, Method method, WorkflowType type) {}

    /** Creates the client of a node. */
    public JobClient(WorkflowCatalog catalog, WorkflowClient workflows) {
        this.catalog = catalog;
        this.workflows = workflows;
        this.audit = new JobAudit(catalog);
    }

    /** Returns the check for jobs whose code this node lacks. */
    public JobAudit audit() {
        return audit;
    }

    /** Returns the component that starts jobs and workflows. */
    public Starts starts() {
        return workflows.starts();
    }

    /** Adds a job to a catalog, or throws {@link IllegalArgumentException} with the remedy. */
    public static WorkflowType add(
            WorkflowCatalog catalog,
            Class<?> bean,
            Method method,
            JobOptions options,
            @Nullable Duration keyWindow,
            ActivityType.Body body) {
        WorkflowOptions identity = new WorkflowOptions(
                PREFIX + nameOf(bean, method, options),
                1,
                options.retention(),
                options.attempts().queue());
        return catalog.addJob(identity, keyWindow, options.attempts(), options.onFailure(), bean, method, body);
    }

    /** Returns the name of a job, without the prefix of its workflow. */
    public static String nameOf(Class<?> bean, Method method, JobOptions options) {
        return options.name().isEmpty() ? bean.getSimpleName() + "." + method.getName() : options.name();
    }

    /** Declares a method of a bean class as a job of this node. */
    public void declare(
            Class<?> bean, Method method, JobOptions options, @Nullable Duration keyWindow, ActivityType.Body body) {
        declared.add(new Declared(bean, method, add(catalog, bean, method, options, keyWindow, body)));
        resolved.clear();
    }

    @Override
    public void register(Object instance, String name, JobOptions options) {
        declare(instance, name, options, null);
    }

    @Override
    public void register(Object instance, String name, JobOptions options, Duration keyWindow) {
        declare(instance, name, options, Objects.requireNonNull(keyWindow, "keyWindow"));
    }

    private void declare(Object instance, String name, JobOptions options, @Nullable Duration keyWindow) {
        Class<?> bean = instance.getClass();
        List<Method> found = Stream.<Class<?>>iterate(bean, Objects::nonNull, Class::getSuperclass)
                .map(type -> Stream.of(type.getDeclaredMethods())
                        .filter(method -> method.getName().equals(name)
                                && !method.isSynthetic()
                                && !Modifier.isStatic(method.getModifiers()))
                        .toList())
                .filter(methods -> !methods.isEmpty())
                .findFirst()
                .orElse(List.of());
        if (found.size() != 1) {
            throw new IllegalArgumentException(bean.getName() + " has " + found.size() + " methods named '"
                    + Names.shown(name, 60) + "'. Name an instance method that is not overloaded");
        }
        if (bean.isAnonymousClass() && options.name().isEmpty()) {
            throw new IllegalArgumentException(bean.getName() + " is anonymous. Give the job a name");
        }
        Method method = found.getFirst();
        declare(
                bean,
                method,
                options,
                keyWindow,
                arguments -> catalog.contexts()
                        .<@Nullable Object>inScope(() -> WorkflowCatalog.invoke(method, instance, arguments)));
    }

    @Override
    public <B, A extends @Nullable Object> JobType<A> of(JobMethod<B, A> method) {
        return new DeclaredJob<>(workflows, resolve(method, 1));
    }

    @Override
    public <B> JobType<@Nullable Void> of(JobMethod.WithoutArgument<B> method) {
        return new DeclaredJob<@Nullable Void>(workflows, resolve(method, 0));
    }

    /** Returns the workflow of a job that {@link #of} has returned. */
    public WorkflowType typeOf(JobType<?> job) {
        WorkflowType type = catalog.workflow(job.name());
        if (type == null) {
            throw MethodReference.refused(
                    "this node has no job '" + Names.shown(job.name(), 100) + "': get it from Jobs.of");
        }
        return type;
    }

    /**
     * Returns a job as a call, such as {@code Mailer.send("ann")}. If this node lacks the code, the name of the job
     * stands for the method.
     */
    public String callOf(String type, String argument) {
        return declared.stream()
                .filter(job -> job.type().name().equals(type))
                .findFirst()
                .map(job -> job.bean().getSimpleName() + "." + job.method().getName() + "("
                        + (job.method().getParameterCount() == 0 ? "" : argument) + ")")
                .orElseGet(() -> type.substring(PREFIX.length()) + "(" + argument + ")");
    }

    private WorkflowType resolve(Serializable method, int parameters) {
        return (WriteScope.current() == null ? resolved : resolvedInWrites)
                .computeIfAbsent(method.getClass(), _ -> find(MethodReference.of(method, parameters)));
    }

    private WorkflowType find(MethodReference reference) {
        List<Declared> fitting = declared.stream()
                .filter(job -> job.method().getName().equals(reference.name())
                        && job.method().getParameterCount() == reference.parameters()
                        && reference.accepts(job.bean())
                        && catalog.isVisible(job.type()))
                .toList();
        List<Declared> exact = fitting.stream()
                .filter(job -> job.bean().getName().equals(reference.receiver()))
                .toList();
        List<Declared> found = exact.isEmpty() ? fitting : exact;
        if (found.isEmpty()) {
            throw MethodReference.refused(
                    reference + " is not a job on this node: annotate the method of a bean with @Job"
                            + (WriteScope.current() == null ? ", or call Jobs.register" : ""));
        }
        if (found.size() > 1) {
            throw MethodReference.refused(reference + " fits the jobs "
                    + found.stream().map(job -> job.type().name()).toList() + ": name the class of one of them");
        }
        return found.getFirst().type();
    }

    @Override
    public List<String> missing() {
        return audit.missing();
    }
}
