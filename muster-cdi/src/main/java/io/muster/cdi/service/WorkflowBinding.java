package io.muster.cdi.service;

import io.muster.cdi.Activity;
import io.muster.cdi.Replicated;
import io.muster.cdi.Workflow;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.codes.DeploymentErrors;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.Driver;
import io.muster.service.internal.builds.StoredName.Kind;
import io.muster.service.internal.sql.Database;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowParked;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.ActivityType;
import io.muster.service.workflow.internal.Ending;
import io.muster.service.workflow.internal.WorkflowCatalog;
import io.muster.service.workflow.internal.bytecode.ReceiveCalls;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.NormalScope;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.inject.Scope;
import java.lang.System.Logger.Level;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds, checks and registers {@link Workflow} beans and {@link Activity} methods. */
final class WorkflowBinding implements ServiceBinding {
    /** A catalog that only validates the declarations at deployment. The code registered in it is never called. */
    private final WorkflowCatalog trial = new WorkflowCatalog();

    private final Map<Class<?>, WorkflowOptions> workflows = new LinkedHashMap<>();
    private final Map<Class<?>, Duration> keyWindows = new LinkedHashMap<>();
    private final List<Found> activities = new ArrayList<>();
    private final Set<Class<?>> inspected = new HashSet<>();
    private volatile boolean instantiated;

    private record Found(Class<?> bean, Method method, String name, ActivityOptions options) {}

    @Override
    public void inspect(InjectionSite site, Inspection inspection) {
        if (site.rawType() == Workflows.class) {
            inspection.enable(Service.WORKFLOWS);
        }
    }

    @Override
    public void inspect(Class<?> bean, Inspection inspection) {
        Workflow workflow = bean.getAnnotation(Workflow.class);
        if (workflow != null) {
            inspection.enable(Service.WORKFLOWS);
            workflow(bean, workflow, inspection);
            if (TestDoubles.enabled(inspection.config())) {
                // Inspect the field types too: a test may deploy a producer of a mock instead of the mocked bean.
                TestDoubles.fields(bean).forEach(field -> inspectActivities(field.getType(), inspection));
            }
        }
        inspectActivities(bean, inspection);
    }

    private void inspectActivities(Class<?> bean, Inspection inspection) {
        if (!inspected.add(bean)) {
            return;
        }
        if (bean.isAnnotationPresent(Activity.class)) {
            inspection
                    .problems()
                    .error(
                            DeploymentErrors.ACTIVITY_MISPLACED,
                            bean.getSimpleName(),
                            "has @Activity on the class. Put it on each method");
        }
        if (!Overrides.mentions(bean, Activity.class)) {
            return;
        }
        Overrides overrides = new Overrides(bean);
        List<Method> methods = overrides.declared().stream()
                .filter(method -> method.isAnnotationPresent(Activity.class))
                .map(overrides::implementation)
                .distinct()
                .toList();
        for (Method method : methods) {
            Activity activity = method.getAnnotation(Activity.class);
            if (activity != null) {
                activity(bean, method, activity, inspection);
            } else if (!(TestDoubles.isAlternative(bean) && TestDoubles.enabled(inspection.config()))) {
                inspection
                        .problems()
                        .error(
                                DeploymentErrors.ACTIVITY_MISPLACED,
                                bean.getSimpleName() + "." + method.getName(),
                                "overrides an @Activity, so every replay would run it. Repeat the annotation");
            }
        }
    }

    private void workflow(Class<?> bean, Workflow annotation, Inspection inspection) {
        String where = bean.getSimpleName() + ".run";
        Problems problems = inspection.problems();
        if (!WorkflowCode.class.isAssignableFrom(bean)) {
            problems.error(
                    DeploymentErrors.WORKFLOW_CLASS,
                    where,
                    "is missing from a @Workflow. Implement " + WorkflowCode.class.getName());
            return;
        }
        if (Stream.of(bean.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(type -> type != Dependent.class
                        && (type == Replicated.class
                                || type.isAnnotationPresent(NormalScope.class)
                                || type.isAnnotationPresent(Scope.class)))) {
            problems.error(
                    DeploymentErrors.WORKFLOW_CLASS,
                    where,
                    "needs a new instance for each replay. Remove the scope from the class");
        }
        try {
            WorkflowOptions options = new WorkflowOptions(
                    annotation.name().isEmpty() ? bean.getSimpleName() : annotation.name(),
                    annotation.version(),
                    AttemptOptions.duration("retention", annotation.retention(), inspection),
                    AttemptOptions.queue(annotation.queue(), inspection));
            Duration keyWindow = AttemptOptions.keyWindow(annotation.keyWindow(), inspection);
            trial.add(bean, options, keyWindow, _ -> new Ending.Parked("", null, -1));
            workflows.put(bean, options);
            inspection.names().add(Kind.WORKFLOW, bean, annotation.name());
            ReceiveCalls.scan(
                    bean, (signal, type) -> inspection.names().addValues(options.name() + "/" + signal, type, bean));
            if (keyWindow != null) {
                keyWindows.put(bean, keyWindow);
            }
        } catch (IllegalArgumentException e) {
            problems.error(DeploymentErrors.WORKFLOW_OPTIONS, where, String.valueOf(e.getMessage()));
        }
    }

    private void activity(Class<?> bean, Method method, Activity annotation, Inspection inspection) {
        String where = bean.getSimpleName() + "." + method.getName();
        Problems problems = inspection.problems();
        if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0
                || Modifier.isFinal(bean.getModifiers())) {
            problems.error(
                    DeploymentErrors.ACTIVITY_MISPLACED,
                    where,
                    "cannot be intercepted, so every replay would run it. Make it a method that is not private, static"
                            + " or final, in a class that is not final");
        } else if (bean.isAnnotationPresent(Workflow.class) || bean.isAnnotationPresent(Replicated.class)) {
            problems.error(
                    DeploymentErrors.ACTIVITY_MISPLACED,
                    where,
                    "is an activity in a workflow or a replicated bean. Move it to another bean, and inject that");
        }
        if (annotation.sql()) {
            SqlBinding.check(bean, method, DeploymentErrors.ACTIVITY_SQL, inspection);
        }
        try {
            String name = annotation.name().isEmpty() ? where : annotation.name();
            ActivityOptions options = AttemptOptions.of(method, annotation, inspection);
            trial.add(name, options, bean, method, _ -> null);
            inspection.names().add(Kind.ACTIVITY, bean, method, annotation.name());
            activities.add(new Found(bean, method, name, options));
        } catch (IllegalArgumentException e) {
            problems.error(DeploymentErrors.ACTIVITY_OPTIONS, where, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Stream<String> workOfMembers() {
        return Stream.concat(
                workflows.values().stream().map(options -> "workflow " + options.name()),
                activities.stream().map(found -> "activity " + found.name()));
    }

    @Override
    public void declare(Services services, BeanAccess beans) {
        if (!services.runs(Service.WORKFLOWS)) {
            return;
        }
        WorkflowCatalog catalog = services.unwrap(WorkflowModule.class).catalog();

        catalog.addImplementations(implementations(beans));
        ActivityMethods methods = beans.get(ActivityMethods.class);
        TestDoubles doubles = beans.doubles();
        DatabaseProbe database = new DatabaseProbe(services.unwrap(Database.class));
        for (Found found : activities) {
            found.method().setAccessible(true);
            ActivityType.Body body =
                    doubles == null ? body(found, beans) : new BodyInTest(found, beans, doubles, catalog, database);
            ActivityType activity = catalog.add(found.name(), found.options(), found.bean(), found.method(), body);
            methods.add(found.bean(), found.method(), activity);
            if (doubles != null) {
                doubles.add(found.bean(), found.method(), activity);
            }
        }
        workflows.forEach((type, options) -> {
            Bean<?> bean = beans.find(type);
            catalog.add(type, options, keyWindows.get(type), replay -> {
                instantiateActivities(beans);
                return beans.use(bean, code -> {
                    if (doubles != null) {
                        doubles.journal(code, type);
                    }
                    return replay.apply((WorkflowCode<?, ?>) code);
                });
            });
        });
        catalog.onParked(event -> {
            Event<WorkflowParked> events = beans.container().getEvent().select(WorkflowParked.class);
            var _ = events.fireAsync(event);
            events.fire(event);
        });
    }

    private static ActivityType.Body body(Found found, BeanAccess beans) {
        Bean<?> bean = beans.find(found.bean());
        return arguments -> beans.call(bean, found.method(), arguments);
    }

    /** The code of an activity in a test. Its bean may be absent, because a test double stands in for it. */
    private record BodyInTest(
            Found found, BeanAccess beans, TestDoubles doubles, WorkflowCatalog catalog, DatabaseProbe database)
            implements ActivityType.Body {
        private TestDoubles.@Nullable Target standIn() {
            return doubles.target(Objects.requireNonNull(catalog.activity(found.name())))
                    .orElse(null);
        }

        @Override
        public @Nullable Object call(@Nullable Object[] arguments) throws Exception {
            TestDoubles.Target standIn = standIn();
            if (standIn == null) {
                return body(found, beans).call(arguments);
            }
            return beans.<@Nullable Object>inRequest(
                    () -> ClassMembers.invoke(standIn.method(), standIn.object(), arguments));
        }

        /** Skips the database only for a test double, and only if it has never answered: a spy or fake may run SQL. */
        @Override
        public boolean skipsDatabase() {
            return reachesDouble() && !database.hasAnswered();
        }

        private boolean reachesDouble() {
            TestDoubles.Target standIn = standIn();
            try {
                return TestDoubles.isFake(found.bean())
                        || (standIn != null && beans.inRequest(() -> doubles.isDouble(standIn)));
            } catch (Exception e) {
                // The attempt meets the same failure, and reports it.
                Driver.LOG.log(Level.DEBUG, "the bean of " + found.name() + " cannot be created", e);
                return false;
            }
        }
    }

    /**
     * Returns the bean classes, except those of the services. It asks the container, because a CDI Lite build records
     * only the beans that use Muster.
     */
    private static List<Class<?>> implementations(BeanAccess beans) {
        return beans.container().getBeans(Object.class, Any.Literal.INSTANCE).stream()
                .<Class<?>>map(Bean::getBeanClass)
                .filter(type -> type != null && !ServiceDeployment.beans().contains(type))
                .toList();
    }

    /**
     * Creates the activity beans before a workflow runs. Otherwise a bean would be created by its first call, on the
     * workflow's thread, where its initialization must not call the services.
     */
    private void instantiateActivities(BeanAccess beans) {
        if (instantiated) {
            return;
        }
        List<Class<?>> deployed = implementations(beans);
        for (Class<?> type : activities.stream().map(Found::bean).distinct().toList()) {
            try {
                if (deployed.contains(type)) {
                    beans.use(beans.find(type), _ -> true);
                }
            } catch (Exception e) {
                Driver.LOG.log(Level.WARNING, "the activities of " + type.getName() + " cannot be created", e);
            }
        }
        instantiated = true;
    }

    @Override
    public void start(Services services, BeanAccess beans) {
        if (services.runs(Service.WORKFLOWS)) {
            ((WorkflowCatalog) services.workflowRegistry()).endRegistration();
        }
    }
}
