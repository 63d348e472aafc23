package io.muster.cdi.extension;

import io.muster.MusterNode;
import io.muster.cdi.Activity;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.extension.jpa.PersistenceUnits;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.LocalState;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Roles;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.replica.InjectionTargets;
import io.muster.cdi.extension.routing.CallerContext;
import io.muster.cdi.extension.routing.CallerSessions;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.muster.cdi.guard.MissingExtensionInterceptor;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.BeforeShutdown;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import jakarta.enterprise.inject.spi.ProcessInjectionPoint;
import jakarta.enterprise.inject.spi.ProcessInjectionTarget;
import jakarta.enterprise.inject.spi.ProcessManagedBean;
import jakarta.enterprise.inject.spi.ProcessObserverMethod;
import jakarta.enterprise.inject.spi.ProcessProducer;
import jakarta.enterprise.inject.spi.WithAnnotations;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * The CDI extension that finds and validates replicated beans, turns them into facades and runs the node. There is
 * one instance per deployed application.
 *
 * <p>{@link DeploymentReader} does the validation and {@link MusterLifecycle} runs the node. Containers inject this
 * class as a client proxy, so other classes must use its methods and not its fields.
 */
public class MusterExtension implements Extension {
    /** An observer priority that precedes applications and runtimes, which may start HTTP on the same event. */
    private static final int EARLY = Interceptor.Priority.LIBRARY_BEFORE;
    /** An observer priority after those of applications, so that their observers can still call the node. */
    private static final int LATE = MusterLifecycle.LAST_PRIORITY;

    /** An observer priority before those of all other extensions. */
    private static final int FIRST = -1_000_000;

    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final List<AnnotatedType<?>> replicated = new ArrayList<>();
    private final List<AnnotatedType<?>> bystanders = new ArrayList<>();
    private final List<AnnotatedType<?>> interceptors = new ArrayList<>();
    private final Addon addon = Addon.create();
    private final StartupObservers startup = new StartupObservers();
    private final Problems problems = new Problems();
    // The enabled bean classes. The set is concurrent, because a container may fire events on several threads.
    private final Set<Class<?>> enabled = ConcurrentHashMap.newKeySet();
    private final Set<Class<?>> injected = ConcurrentHashMap.newKeySet();
    private final UndiscoveredClasses undiscovered = new UndiscoveredClasses();
    private volatile @Nullable MusterLifecycle lifecycle;
    private volatile boolean stopping;
    private volatile @Nullable BeanManager archive;

    /** Called by the container. */
    public MusterExtension() {}

    void addInternals(@Observes BeforeBeanDiscovery event) {
        event.addInterceptorBinding(Routed.class);

        event.addInterceptorBinding(addon.interceptorBinding().annotationType());
        event.addAnnotatedType(FacadeProperties.class, "muster.FacadeProperties");
        beans(addon).forEach(type -> event.addAnnotatedType(type, "muster." + type.getSimpleName()));
    }

    /** Returns Muster's own beans and interceptors, which both the portable and the build extension register. */
    public static List<Class<?>> beans(Addon addon) {
        List<Class<?>> beans = new ArrayList<>(
                List.of(CallerInterceptor.class, RouterInterceptor.class, CallDispatcher.class, NodeProducers.class));
        beans.addAll(List.of(RequestBlockInterceptor.class, RequestBlockInterceptor.Resuming.class));
        beans.addAll(addon.beans());
        beans.addAll(OptionalBeans.present());
        return beans;
    }

    /** Returns whether a class is one of Muster's own beans whose API is not on the class path. */
    public static boolean lacksApi(String className) {
        return OptionalBeans.isAbsent(className);
    }

    /**
     * Returns the groups that need their own readiness check: all except the default group or, if there is no default
     * group, all except the first.
     */
    public static List<String> furtherGroups(Collection<String> groups) {
        List<String> others = new ArrayList<>(groups);
        if (!others.remove(MusterNode.DEFAULT_GROUP) && !others.isEmpty()) {
            others.removeFirst();
        }
        return others;
    }

    <T> void prepare(@Observes @Priority(FIRST) ProcessAnnotatedType<T> event) {
        if (isReplicated(event.getAnnotatedType())) {
            FacadeType.hideMeters(event.configureAnnotatedType());
        }
        Predicate<AnnotatedMethod<? super T>> intercepted = method -> addon.intercepts(method.getJavaMember());
        if (event.getAnnotatedType().getMethods().stream().anyMatch(intercepted)) {
            event.configureAnnotatedType()
                    .filterMethods(intercepted)
                    .forEach(method -> method.add(addon.interceptorBinding()));
        }
        // Veto the CDI Lite classes: a jar that was merged with Muster's may not exclude them from discovery.
        if (event.getAnnotatedType().getJavaClass().getName().startsWith("io.muster.cdi.extension.lite.")) {
            event.veto();
        }
    }

    void collectBean(@Observes ProcessManagedBean<?> event) {
        enabled.add(event.getBean().getBeanClass());
    }

    /** Runs first, so that the wrappers of other extensions, such as that of Jakarta REST, get the final instance. */
    <T> void wrapInjectionTarget(@Observes @Priority(FIRST) ProcessInjectionTarget<T> event) {
        Class<T> type = event.getAnnotatedType().getJavaClass();
        injected.add(type);
        if (isReplicated(event.getAnnotatedType())) {
            event.setInjectionTarget(new InterceptedTarget<>(
                    event.getInjectionTarget(), event.getAnnotatedType(), true, _ -> true, this::dispatch));
        } else if (Overrides.mentions(type, Activity.class)) {
            event.setInjectionTarget(new InterceptedTarget<>(
                    event.getInjectionTarget(),
                    event.getAnnotatedType(),
                    false,
                    method -> method.isAnnotationPresent(Activity.class),
                    call -> addon.callActivity(call, archive())));
        }
    }

    <T> void allowLateFacades(@Observes @Priority(LATE) ProcessInjectionTarget<T> event) {
        if (isReplicated(event.getAnnotatedType())) {
            event.setInjectionTarget(new LateFacadeTarget<>(event.getInjectionTarget(), () -> stopping));
        }
    }

    private @Nullable Object dispatch(InvocationContext call) throws Exception {
        MusterLifecycle known = Objects.requireNonNull(lifecycle);
        return new CallDispatcher(known)
                .dispatch(call, CallerContext.capture(known.sessions().current(), false));
    }

    void collectInjectionPoint(@Observes @Priority(-FIRST) ProcessInjectionPoint<?, ?> event) {
        InjectionPoint point = event.getInjectionPoint();
        undiscovered.use(point.getType());
        // The injection points of replica instances follow the validation, and keep the container's properties.
        if (archive == null
                && point.getBean() != null
                && replicated.stream()
                        .anyMatch(type -> type.getJavaClass() == point.getBean().getBeanClass())) {
            FacadeProperties.adopt(event);
        }
    }

    void collectProducer(@Observes ProcessProducer<?, ?> event) {
        undiscovered.use(event.getAnnotatedMember().getBaseType());
    }

    void removeGuard(@Observes ProcessAnnotatedType<MissingExtensionInterceptor> event) {
        event.veto();
    }

    /** The observers use no {@code @WithAnnotations}, which misses an annotation on the method of an interface. */
    private static boolean isReplicated(AnnotatedType<?> type) {
        return !type.getJavaClass().isAnnotation()
                && !Stereotypes.replicated(type).isEmpty();
    }

    /** Collects a replicated type. This observer runs last, so that it sees the changes of other extensions. */
    <T> void collect(@Observes @Priority(-FIRST) ProcessAnnotatedType<T> event, BeanManager container) {
        AnnotatedType<T> type = event.getAnnotatedType();
        if (!isReplicated(type)) {
            return;
        }
        if (replicated.stream().noneMatch(known -> known.getJavaClass() == type.getJavaClass())) {
            replicated.add(type);
        }
        if (FacadeType.isPossible(type.getJavaClass())) {
            FacadeType.configure(event.configureAnnotatedType(), container);
        } else {
            event.veto();
        }
    }

    /** Collects classes with writes, and subclasses of replicated classes, which inherit annotated members. */
    <T> void lookAround(
            @Observes @WithAnnotations({Replicated.class, Write.class, Read.class}) ProcessAnnotatedType<T> event) {
        if (BystanderFilter.is(event.getAnnotatedType())) {
            bystanders.add(event.getAnnotatedType());
        }
    }

    /**
     * Collects interceptors that only a {@code beans.xml} can enable. It runs late, because other extensions may add a
     * priority.
     */
    <T> void collectInterceptors(
            @Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) @WithAnnotations(Interceptor.class)
                    ProcessAnnotatedType<T> event) {
        AnnotatedType<T> type = event.getAnnotatedType();
        if (type.isAnnotationPresent(Interceptor.class) && !type.isAnnotationPresent(Priority.class)) {
            interceptors.add(type);
        }
    }

    /**
     * Validates the deployment and adds the beans. All problems are reported in this phase, because later the container
     * would reject the injection of a final class with only its own message.
     */
    void addBeans(@Observes AfterBeanDiscovery event, BeanManager container) {
        replicated.forEach(type -> enabled.add(type.getJavaClass()));
        injected.addAll(enabled);
        DeploymentReader reader = new DeploymentReader(container, ConfigProvider.getConfig(), problems);
        Optional<Deployment> deployment = reader.read(replicated, bystanders);
        injected.stream().sorted(Comparator.comparing(Class::getName)).forEach(problems.places()::add);
        undiscovered.check(replicated, problems);
        addon.checkCode(enabled, container, problems);
        Optional<Addon.Deployed> used = reader.isConfigured()
                ? Optional.of(addon.deploy(enabled, injected, reader.model().config(), problems))
                : Optional.empty();
        if (problems.rejection().isPresent()) {
            LocalState local = MusterLifecycle.validateRejected(reader.model(), container, interceptors, problems);
            addon.checkTransactions(enabled, local.startingWork(), container, problems);
            problems.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
            problems.rejection().ifPresent(event::addDefinitionError);
        } else if (deployment.isPresent()) {
            MusterLifecycle made = new MusterLifecycle(
                    deployment.get(),
                    used.orElseThrow(),
                    container,
                    InjectionTargets.of(this::archive),
                    CallerSessions.withoutBean());
            lifecycle = made;

            event.<MusterLifecycle>addBean()
                    .beanClass(NodeProducers.class)
                    .types(MusterLifecycle.class, Object.class)
                    .createWith(_ -> made);
            if (used.orElseThrow().needsDatabase()) {
                PersistenceUnits.add(
                        event,
                        container,
                        deployment.get().config().get(CdiKeys.SQL_DATA_SOURCE).orElse(null));
            }
            used.orElseThrow().namedBeans().forEach(bean -> SyntheticBeans.add(event, bean));
            OptionalBeans.addGroups(
                    event, furtherGroups(deployment.get().byGroup().keySet()), this::archive);
        }
    }

    void validate(@Observes AfterDeploymentValidation event, BeanManager container) {
        MusterLifecycle known = lifecycle;
        if (known == null) {
            return;
        }
        archive = ArchiveLookup.manager(container);
        known.measureWith(OptionalBeans.meters(known.deployment().beans(), archive()));
        LocalState local = known.validate(archive(), interceptors, problems, event::addDeploymentProblem);
        addon.checkTransactions(enabled, local.startingWork(), archive(), problems);
        problems.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        problems.rejection().ifPresent(event::addDeploymentProblem);
    }

    private BeanManager archive() {
        return Objects.requireNonNull(archive, "the deployment has not been validated");
    }

    /** Starts the node. The event's payload differs between containers and is not used. */
    void start(@Observes @Priority(EARLY) @Initialized(ApplicationScoped.class) Object event) {
        MusterLifecycle known = lifecycle;
        if (known != null) {
            // Jersey sets the views of the request only on instances that are created after its own start.
            known.createFacades(archive(), type -> ClassMembers.fields(type).noneMatch(Roles::isRequestContext));
            known.start(archive());
        }
    }

    <T> void collectObserver(@Observes ProcessObserverMethod<T, ?> event) {
        startup.track(event);
    }

    /** Starts the services after the application's observers, which may prepare what work needs. */
    void startServices(@Observes @Priority(LATE) @Initialized(ApplicationScoped.class) Object event) {
        MusterLifecycle known = lifecycle;
        if (known != null) {
            startup.afterAll(() -> known.startServices(archive()));
        }
    }

    /** Drains the services before the application's observers run, which may close what running work needs. */
    void drainAtShutdown(@Observes @Priority(MusterLifecycle.DRAIN_PRIORITY) Shutdown event) {
        drain(event);
    }

    /** Drains the services. Containers differ in whether they fire this event or {@code Shutdown} first. */
    void drain(
            @Observes @Priority(MusterLifecycle.DRAIN_PRIORITY) @BeforeDestroyed(ApplicationScoped.class)
                    Object event) {
        stopping = true;
        MusterLifecycle known = lifecycle;
        if (known != null) {
            known.drain();
        }
    }

    void stop(@Observes @Priority(LATE) @BeforeDestroyed(ApplicationScoped.class) Object event) {
        MusterLifecycle known = lifecycle;
        if (known != null && archive != null) {
            known.stopAfterCallers(archive());
        }
    }

    /** Stops the node if it still runs. A failed deployment may not fire the earlier shutdown event. */
    void stopAtLast(@Observes BeforeShutdown event) {

        MusterLifecycle known = lifecycle;
        if (known != null) {
            known.stop();
        }
    }
}
