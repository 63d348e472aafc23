package io.muster.cdi.extension.lite;

import io.muster.cdi.extension.MusterLifecycle;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.LocalState;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.muster.inspect.Resettable;
import io.muster.spi.PeerAuthenticator;
import io.muster.spi.PeerDiscovery;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/** Checks the recorded classes, and starts and stops the node with the application. */
@Singleton
public class LiteLifecycle {
    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final BeanManager container;
    private final LiteApplication application;
    private @Nullable MusterLifecycle lifecycle;

    /** The unused parameters keep Quarkus from removing beans that Muster only looks up at run time. */
    @Inject
    @SuppressWarnings("UnusedVariable")
    LiteLifecycle(
            BeanManager container,
            LiteApplication application,
            Instance<RequestContextController> kept,
            Instance<Resettable> forTests,
            @Any Instance<PeerAuthenticator> authenticators,
            @Any Instance<PeerDiscovery> discovery) {
        this.container = container;
        this.application = application;
    }

    @Produces
    @Singleton
    synchronized MusterLifecycle lifecycle() {
        if (lifecycle == null) {
            lifecycle = deploy();
        }
        return lifecycle;
    }

    @SuppressWarnings("unchecked") // the bean is resolved by this class
    private MusterLifecycle deploy() {
        List<AnnotatedType<?>> replicated = new ArrayList<>();
        List<AnnotatedType<?>> bystanders = new ArrayList<>();
        for (Class<?> type : application.classes()) {
            (Stereotypes.isReplicated(type) ? replicated : bystanders).add(new ReflectedType<>(type, container));
        }
        Problems problems = new Problems();
        application.classes().forEach(problems.places()::add);
        Addon addon = Addon.create();
        addon.checkCode(application.classes(), container, problems);

        DeploymentReader reader = new DeploymentReader(container, ConfigProvider.getConfig(), problems);
        Optional<MusterLifecycle> made = reader.read(replicated, bystanders)
                .map(deployment -> new MusterLifecycle(
                        deployment,
                        addon.deploy(application.classes(), application.classes(), deployment.config(), problems),
                        container,
                        new ReflectedTargets(container),
                        (Bean<RequestState>) container.resolve(container.getBeans(RequestState.class))));
        if (made.isEmpty() && reader.isConfigured()) {
            addon.deploy(
                    application.classes(), application.classes(), reader.model().config(), problems);
        }
        LocalState local = made.isEmpty()
                ? MusterLifecycle.validateRejected(reader.model(), container, List.of(), problems)
                : made.get().validate(container, List.of(), problems, failure -> {
                    throw failure;
                });
        addon.checkTransactions(application.classes(), local.startingWork(), container, problems);
        problems.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        problems.rejection().ifPresent(rejection -> {
            throw rejection;
        });
        return made.orElseThrow();
    }

    void start(
            @Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE) Startup event,
            @NodeStarted Event<Object> started) {
        SubclassCheck.run(lifecycle(), application.classes(), container);
        QuarkusRequests.hideFromReplicas();
        lifecycle().start(container);
        started.fire(new Object());
    }

    void startServices(@Observes @Priority(MusterLifecycle.LAST_PRIORITY) Startup event) {
        lifecycle().startServices(container);
    }

    /** Drains the services before the application's observers run, which may close what running work needs. */
    void drainAtShutdown(@Observes @Priority(MusterLifecycle.DRAIN_PRIORITY) Shutdown event) {
        drain(event);
    }

    /** Drains the services. Containers differ in whether they fire this event or {@code Shutdown} first. */
    void drain(
            @Observes @Priority(MusterLifecycle.DRAIN_PRIORITY) @BeforeDestroyed(ApplicationScoped.class)
                    Object event) {
        deployed().ifPresent(MusterLifecycle::drain);
    }

    void stop(
            @Observes @Priority(MusterLifecycle.LAST_PRIORITY) @BeforeDestroyed(ApplicationScoped.class) Object event) {
        deployed().ifPresent(known -> known.stopAfterCallers(container));
    }

    /**
     * Stops the node even after a failed start, which fires no shutdown event. A reload in development mode needs the
     * node's port and data directory.
     */
    @PreDestroy
    void stopNode() {
        deployed().ifPresent(MusterLifecycle::stop);
    }

    private synchronized Optional<MusterLifecycle> deployed() {
        return Optional.ofNullable(lifecycle);
    }
}
