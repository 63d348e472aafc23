package io.muster.cdi.extension;

import io.muster.ApplyContext;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.cdi.Cluster;
import io.muster.cdi.Deterministic;
import io.muster.cdi.Leadership;
import io.muster.cdi.Read;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.replica.DeterministicSources;
import io.muster.cdi.extension.replica.ReplicaInstances;
import io.muster.cdi.extension.routing.CallerSessions;
import io.muster.cdi.extension.routing.RequestSession;
import io.muster.cdi.extension.validation.DeploymentReader;
import io.muster.cdi.guard.MissingExtensionInterceptor;
import io.muster.cdi.service.ServiceDeployment;
import io.muster.read.ClientSession;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Stereotype;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.BeforeShutdown;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessAnnotatedType;
import jakarta.enterprise.inject.spi.ProcessInjectionTarget;
import jakarta.enterprise.inject.spi.ProcessManagedBean;
import jakarta.enterprise.inject.spi.WithAnnotations;
import jakarta.interceptor.Interceptor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * The CDI extension that finds and validates replicated beans, replaces them with facades and runs the node. There is
 * one instance per deployed application.
 *
 * <p>{@link DeploymentReader} does the validation and {@link MusterLifecycle} runs the node. Containers inject this
 * class as a client proxy, so other classes must use its methods and not its fields.
 */
public class MusterExtension implements Extension {
    /** Before what users and runtimes do at the same event, such as opening HTTP. */
    private static final int EARLY = Interceptor.Priority.LIBRARY_BEFORE;
    /** Behind them, so that they can still call. */
    private static final int LATE = Interceptor.Priority.PLATFORM_AFTER;

    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final List<AnnotatedType<?>> replicated = new ArrayList<>();
    private final List<AnnotatedType<?>> bystanders = new ArrayList<>();
    private final List<AnnotatedType<?>> interceptors = new ArrayList<>();
    private final ServiceDiscovery services = new ServiceDiscovery();
    private volatile @Nullable MusterLifecycle lifecycle;

    /** Made by the container. */
    public MusterExtension() {}

    void addInternals(@Observes BeforeBeanDiscovery event) {
        event.addInterceptorBinding(Routed.class);
        ServiceDiscovery.addInternals(event);
        event.addAnnotatedType(CallerInterceptor.class, "muster." + CallerInterceptor.class.getSimpleName());
        event.addAnnotatedType(RouterInterceptor.class, "muster." + RouterInterceptor.class.getSimpleName());
        for (Class<?> type : OptionalBeans.present()) {
            event.addAnnotatedType(type, "muster." + type.getSimpleName());
        }
    }

    <T> void adopt(@Observes ProcessAnnotatedType<T> event) {
        services.adopt(event);
    }

    void collectBean(@Observes ProcessManagedBean<?> event) {
        services.bean(event.getBean().getBeanClass());
    }

    void collectInjectionTarget(@Observes ProcessInjectionTarget<?> event) {
        services.injectionTarget(event.getAnnotatedType().getJavaClass());
    }

    void removeGuard(@Observes ProcessAnnotatedType<MissingExtensionInterceptor> event) {
        event.veto();
    }

    /** Late, so that what other extensions add to the type is in it. */
    <T> void collect(
            @Observes
                    @Priority(Interceptor.Priority.PLATFORM_AFTER)
                    @WithAnnotations({Replicated.class, Stereotype.class})
                    ProcessAnnotatedType<T> event) {
        if (!event.getAnnotatedType().getJavaClass().isAnnotation()
                && !Stereotypes.replicated(event.getAnnotatedType()).isEmpty()) {
            replicated.add(event.getAnnotatedType());
            event.veto();
        }
    }

    /** Subclasses of replicated classes inherit annotated members, so they come here, too. */
    <T> void lookAround(
            @Observes @WithAnnotations({Replicated.class, Write.class, Read.class}) ProcessAnnotatedType<T> event) {
        if (SubclassFilter.is(event.getAnnotatedType())) {
            bystanders.add(event.getAnnotatedType());
        }
    }

    /** Interceptors that only a {@code beans.xml} can enable. Late, since other extensions may add the priority. */
    <T> void collectInterceptors(
            @Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) @WithAnnotations(Interceptor.class)
                    ProcessAnnotatedType<T> event) {
        AnnotatedType<T> type = event.getAnnotatedType();
        if (type.isAnnotationPresent(Interceptor.class) && !type.isAnnotationPresent(Priority.class)) {
            interceptors.add(type);
        }
    }

    /**
     * Reports all mistakes here: later, an injection point of a final class would end as a bare message of the
     * container.
     */
    void addBeans(@Observes AfterBeanDiscovery event, BeanManager container) {
        Problems problems = new Problems();
        Optional<Deployment> deployment =
                new DeploymentReader(container, ConfigProvider.getConfig(), problems).read(replicated, bystanders);
        Optional<ServiceDeployment> used = deployment.map(checked -> services.inspect(checked, problems));
        problems.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        problems.rejection().ifPresent(event::addDefinitionError);
        if (deployment.isPresent()) {
            MusterLifecycle made = new MusterLifecycle(deployment.get(), used.orElseThrow(), container);
            lifecycle = made;
            Facade facade = new Facade(container);
            for (ReplicatedBean<?> bean : deployment.get().beans()) {
                SyntheticBeans.add(event, container, bean, made, facade);
            }
            addInjectables(event, made);
            ServiceDiscovery.addNamedBeans(event, used.orElseThrow());
            OptionalBeans.addGroups(event, deployment.get().byGroup().keySet());
        }
    }

    private static void addInjectables(AfterBeanDiscovery event, MusterLifecycle lifecycle) {
        Supplier<MusterNode> node = () -> lifecycle.running().node();
        event.<Cluster>addBean()
                .types(Cluster.class, Object.class)
                .scope(ApplicationScoped.class)
                .createWith(context -> new ClusterView.NodeCluster(node));
        event.<Leadership>addBean()
                .types(Leadership.class, Object.class)
                .scope(ApplicationScoped.class)
                .createWith(context -> new ClusterView.NodeLeadership(node, null));
        event.<CallerSessions>addBean()
                .types(ClientSession.class, RequestSession.class, Object.class)
                .scope(ApplicationScoped.class)
                .createWith(context -> lifecycle.sessions());
        event.<MusterConfig>addBean()
                .types(MusterConfig.class, Object.class)
                .scope(Dependent.class)
                .createWith(context -> lifecycle.deployment().config());
        event.<ApplyContext>addBean()
                .types(ApplyContext.class, Object.class)
                .scope(Dependent.class)
                .createWith(context -> new DeterministicSources.CurrentContext());
        event.<Clock>addBean()
                .types(Clock.class, InstantSource.class, Object.class)
                .qualifiers(Deterministic.Literal.INSTANCE)
                .scope(Dependent.class)
                .createWith(context -> new DeterministicSources.LogClock());
        event.<RandomGenerator>addBean()
                .types(RandomGenerator.class, Object.class)
                .qualifiers(Deterministic.Literal.INSTANCE)
                .scope(Dependent.class)
                .createWith(context -> new DeterministicSources.LogRandom());
    }

    void validate(@Observes AfterDeploymentValidation event, BeanManager container) {
        MusterLifecycle known = lifecycle;
        if (known == null) {
            return;
        }
        Deployment deployment = known.deployment();
        Problems problems = new Problems();
        InterceptorCheck check = new InterceptorCheck(container, interceptors, problems);
        for (ReplicatedBean<?> bean : deployment.beans()) {
            check.check(bean);
            check.checkDecorators(bean);
            try {
                ReplicaInstances.validate(bean, container, deployment.byClass(), problems);
            } catch (RuntimeException e) {
                event.addDeploymentProblem(e);
            }
        }
        StorageLookup.check(container, problems);
        problems.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        problems.rejection().ifPresent(event::addDeploymentProblem);
    }

    /** The payload differs between containers; nobody looks at it. */
    void start(@Observes @Priority(EARLY) @Initialized(ApplicationScoped.class) Object event, BeanManager container) {
        MusterLifecycle known = lifecycle;
        if (known != null) {
            known.start(container);
        }
    }

    /** After the application's own observers, which may prepare what singletons and schedules need. */
    void startServices(
            @Observes @Priority(LATE) @Initialized(ApplicationScoped.class) Object event, BeanManager container) {
        MusterLifecycle known = lifecycle;
        if (known != null) {
            known.startServices(container);
        }
    }

    void stop(@Observes @Priority(LATE) @BeforeDestroyed(ApplicationScoped.class) Object event) {
        stop();
    }

    /** Only a safety net: after a failed deployment the event before may never come. */
    void stopAtLast(@Observes BeforeShutdown event) {
        stop();
    }

    private void stop() {
        MusterLifecycle known = lifecycle;
        if (known != null) {
            known.stop();
        }
    }

    /** Whose calls are whose. */
    CallerSessions sessions() {
        MusterLifecycle known = lifecycle;
        if (known == null) {
            throw new IllegalStateException("the deployment was rejected");
        }
        return known.sessions();
    }

    /** What calls need. Package-private callers only; a method, since a proxy has no fields. */
    MusterLifecycle.Running running() {
        MusterLifecycle known = lifecycle;
        if (known == null) {
            throw new IllegalStateException("the deployment was rejected");
        }
        return known.running();
    }
}
