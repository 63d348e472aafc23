package io.muster.cdi.extension;

import io.muster.ClusterEvent;
import io.muster.ClusterStatus;
import io.muster.DeploymentRejectedException;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.BeanMethod;
import io.muster.cdi.extension.model.CdiKeys;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.LocalState;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.StartupCalls;
import io.muster.cdi.extension.replica.BeanCode;
import io.muster.cdi.extension.replica.BeanStateMachine;
import io.muster.cdi.extension.replica.CallObserver;
import io.muster.cdi.extension.replica.CommandTable;
import io.muster.cdi.extension.replica.InjectionTargets;
import io.muster.cdi.extension.replica.ReplicaInstances;
import io.muster.cdi.extension.replica.ReplicaScope;
import io.muster.cdi.extension.routing.CallMeters;
import io.muster.cdi.extension.routing.CallRouter;
import io.muster.cdi.extension.routing.CallerSessions;
import io.muster.cdi.extension.validation.checks.LocalValueCheck;
import io.muster.cdi.extension.validation.flow.ReadAnalysis;
import io.muster.config.ClusterName;
import io.muster.internal.NodeInternals;
import io.muster.spi.CommandHandler;
import jakarta.enterprise.context.spi.Contextual;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the node of one deployed application. The container's thread starts and stops it; any thread may
 * query it.
 *
 * <p>Startup does not wait for a leader. Some runtimes open HTTP later in the same event, and the probes must be
 * reachable to report what the node is waiting for.
 */
public final class MusterLifecycle {
    /**
     * The priority of the observers that call {@link #drain}, far below those that applications use. It is not the
     * smallest integer, because a container may compare priorities by subtraction.
     */
    public static final int DRAIN_PRIORITY = -1_000_000;

    /** The priority of the observers that must follow those of the application. */
    public static final int LAST_PRIORITY = 2_000_000_000;

    private static final Logger LOG = System.getLogger("io.muster.cdi");

    private final Deployment deployment;
    private final Map<Class<?>, ReplicatedBean<?>> byClass;
    private final Addon.Deployed services;
    private final InjectionTargets targets;
    private final CallerSessions sessions;

    /** The code of each group. Analyzing it again would take most of the time of a reset. */
    private final Map<String, BeanCode> codes = new HashMap<>();

    private final StartupCalls startup = new StartupCalls();
    private final LastEvents last = new LastEvents();
    private final BeanCopies copies = new BeanCopies(this);
    private final PublishedEvents published = new PublishedEvents(last);
    private volatile @Nullable ReplicaInstances instances;
    private volatile @Nullable MusterNode running;
    private volatile @Nullable CallRouter router;
    private volatile @Nullable CallObserver observer;
    private volatile @Nullable StandIns standIns;
    private boolean destroyed;
    private @Nullable BeanManager startedIn;
    private volatile @Nullable ClassLoader application;
    private @Nullable String resetRefusal = "it has not started. Call it from a @BeforeEach method";
    private volatile CallMeters meters = CallMeters.NONE;
    private volatile LocalState local = new LocalState(Map.of(), Map.of(), Set.of(), Map.of(), Set.of(), Set.of());
    private volatile ClusterStatus.Phase phase = ClusterStatus.Phase.STARTING;

    public MusterLifecycle(
            Deployment deployment,
            Addon.Deployed services,
            BeanManager container,
            InjectionTargets targets,
            Contextual<? extends CallerSessions.Request> requestSession) {
        this.targets = targets;
        this.services = services;
        this.deployment = deployment;
        this.byClass = deployment.byClass();
        this.sessions = new CallerSessions(container, requestSession, this::node);
    }

    /**
     * Runs the checks that need bean resolution, and returns what they have learned about the beans.
     *
     * @param interceptors those that only a {@code beans.xml} can enable
     * @param onFailure receives the container's own exceptions about injection points
     */
    public LocalState validate(
            BeanManager container,
            List<AnnotatedType<?>> interceptors,
            Problems problems,
            Consumer<RuntimeException> onFailure) {
        InterceptorCheck check = new InterceptorCheck(container, interceptors, problems);

        for (ReplicatedBean<?> bean : deployment.beans()) {
            check.check(bean);
            check.checkDecorators(bean);
            try {
                ReplicaInstances.validate(bean, container, targets, deployment.byClass(), problems);

            } catch (RuntimeException e) {
                onFailure.accept(e);
            }
        }
        local = LocalValueCheck.check(deployment, container, problems);
        StorageLookup.check(container, problems);
        return local;
    }

    /** Adds the problems that need bean resolution to a deployment that fails before {@link #validate}. */
    public static LocalState validateRejected(
            Deployment deployment, BeanManager container, List<AnnotatedType<?>> interceptors, Problems problems) {
        InterceptorCheck check = new InterceptorCheck(container, interceptors, problems);
        for (ReplicatedBean<?> bean : deployment.beans()) {
            check.check(bean);
            check.checkDecorators(bean);
        }
        LocalState found = LocalValueCheck.check(deployment, container, problems);
        StorageLookup.check(container, problems);
        return found;
    }

    /** Returns whether a method is a write that can start a job, a workflow or a publication. */
    boolean startsWork(BeanMethod method) {
        return local.startingWork().contains(method.invoker().method());
    }

    /** Sets the meters for calls of replicated beans. On CDI Lite, the runtime measures them itself. */
    void measureWith(CallMeters measuring) {
        meters = measuring;
    }

    List<String> testFailures() {
        CallObserver calls = observer;
        return calls == null ? List.of() : calls.failures();
    }

    CallMeters meters() {
        return meters;
    }

    public Addon.Deployed services() {
        return services;
    }

    /** Creates the facades of the enabled beans. Before the start, their constructors cannot repeat a write. */
    public Map<ReplicatedBean<?>, Object> createFacades(BeanManager container, Predicate<Class<?>> wanted) {
        Map<ReplicatedBean<?>, Object> facades = new HashMap<>();
        standIns = new StandIns(
                byClass.keySet(), bean -> new ReplicaInstances(List.of(bean), container, targets, byClass).of(bean));
        for (Bean<?> bean : container.getBeans(Object.class, Any.Literal.INSTANCE)) {
            ReplicatedBean<?> model = byClass.get(bean.getBeanClass());
            if (model != null && wanted.test(model.javaClass())) {
                facades.put(model, instance(bean, container));
            }
        }
        standIns = null;
        return facades;
    }

    /** Returns the instance on which a call from the constructor of a facade runs, or null for any other call. */
    @Nullable
    Object standIn(ReplicatedBean<?> bean) {
        StandIns known = standIns;
        return known == null ? null : known.of(bean);
    }

    private static <T> Object instance(Bean<T> bean, BeanManager container) {
        return container.getContext(bean.getScope()).get(bean, container.createCreationalContext(bean));
    }

    /** Creates the replica instances and starts the node. Further calls have no effect. */
    public synchronized void start(BeanManager container) {
        if (running != null || phase != ClusterStatus.Phase.STARTING) {
            return;
        }
        startedIn = container;
        application = Thread.currentThread().getContextClassLoader();
        resetRefusal = ResetGuard.refusal(deployment.config(), container);
        if (resetRefusal == null) {
            services.allowReset(startup);
        }
        startNode(container);
        startup.setRecording(resetRefusal == null);
    }

    /** Replaces the node of a test by an empty one, and repeats the calls of the application's start. */
    synchronized void reset() {
        String refusal = startup.hasOverflowed()
                ? "the application's start made over " + StartupCalls.CALLS_MAX + " calls. Load less data in tests"
                : resetRefusal;
        if (refusal != null) {
            throw new IllegalStateException("TestNode.reset() cannot reset this node, because " + refusal);
        }
        BeanManager container = Objects.requireNonNull(startedIn);
        NodeInternals previous = NodeInternals.of(node());
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        thread.setContextClassLoader(application);
        try {
            services.abandonWork();
            stop();
            Runnable replay = startup.replay();
            sessions.clear();
            services.renew();
            startNode(container);
            NodeInternals.of(node()).takeOver(previous);
            node().groups()
                    .forEach(group -> node().awaitLeader(
                                    group, deployment.config().calls().writeTimeout()));
            replay.run();
            published.awaitDelivery(node().host(), deployment.config().calls().writeTimeout());
            published.fireMissed(container);
            services.start(container);
        } finally {
            thread.setContextClassLoader(outer);
        }
    }

    private void startNode(BeanManager container) {
        sessions.start();
        services.declare(container);
        ReplicaInstances plain = new ReplicaInstances(deployment.beans(), container, targets, deployment.byClass());
        instances = plain;
        destroyed = false;
        plain.inject();
        plain.recordLocalState(local);
        CallObserver calls = CallObserver.of(deployment, plain);
        observer = calls;
        Map<String, CommandHandler> handlers = new LinkedHashMap<>();
        Map<String, BeanStateMachine> machines = new HashMap<>();
        List<String> hazards = new ArrayList<>();
        deployment.byGroup().forEach((group, beans) -> {
            BeanStateMachine machine = machine(group, beans, plain, container);
            hazards.addAll(machine.hazards());
            machines.put(group, machine);
            handlers.put(group, machine);
        });
        if (!hazards.isEmpty() && !CdiKeys.onlyWarns(deployment.config())) {
            throw new DeploymentRejectedException(hazards);
        }
        hazards.forEach(hazard -> LOG.log(Level.WARNING, hazard));
        // The node may replay a write, which calls a facade, before its start returns.
        router = new CallRouter(
                this,
                this::node,
                plain,
                machines,
                deployment.config().calls(),
                ReadAnalysis.threadBoundReads(container),
                local.contextUses());
        router.recordIn(startup);
        MusterNode node = MusterNode.start(
                services.needsDatabase() ? ClusterName.withDatabase(deployment.config()) : deployment.config(),
                services.after(handlers),
                0,
                StorageLookup.find(container),
                PeerBeans.find(container));
        running = node;
        phase = ClusterStatus.Phase.RUNNING;
        // Register before the services do: only the first listener receives the events since the node's start.
        StartupGate events = new StartupGate(event -> deliver(event, container));
        try {
            node.listen(events);
            services.attach(node, container);
            services.listProblems(() -> calls == null ? List.of() : calls.findings());
            published.start(node.host());
        } catch (RuntimeException | Error e) {
            events.discard();
            stopAfter(e);
            throw e;
        }
        events.open();
        LOG.log(
                Level.DEBUG,
                () -> "node " + node.id() + " started with "
                        + deployment.beans().size() + " replicated beans in groups " + machines.keySet());
    }

    private BeanStateMachine machine(
            String group, List<ReplicatedBean<?>> beans, ReplicaInstances plain, BeanManager container) {
        BeanCode code = codes.computeIfAbsent(group, _ -> new BeanCode(beans, container));
        BeanStateMachine machine = new BeanStateMachine(
                this, new CommandTable(group, beans), beans, plain, published.queue(group, container), code);
        machine.observeWith(observer);
        machine.copyWith(use -> copies.run(
                beans, container, local, () -> new ReplicaInstances(beans, container, targets, byClass), code, use));
        machine.classify(local.startingWork(), local.storingNothing());
        return machine;
    }

    /** Starts singletons, schedules and other background work of the services. */
    public synchronized void startServices(BeanManager container) {
        startup.setRecording(false);
        if (running != null) {
            try {
                meters.register();
                services.start(container);
            } catch (RuntimeException | Error e) {
                stopAfter(e);
                throw e;
            }
        }
    }

    /**
     * Stops the node after a failed start, without masking {@code failure}. The container may fire no shutdown event in
     * that case, and the node would continue to lead without its beans.
     */
    private void stopAfter(Throwable failure) {
        try {
            stop();
        } catch (RuntimeException | Error e) {
            if (!e.equals(failure)) {
                failure.addSuppressed(e);
            }
        }
    }

    /** Hands an event to the observers of the application. The node calls this on its own thread, in order. */
    private void deliver(ClusterEvent event, BeanManager container) {
        Thread thread = Thread.currentThread();
        ClassLoader outer = thread.getContextClassLoader();
        thread.setContextClassLoader(application);
        try {
            if (last.takes(event, container)) {
                return;
            }
            container.getEvent().select(ClusterEvent.class).fireAsync(event).exceptionally(failure -> {
                logAsyncFailures(event, failure);
                return event;
            });
            container.getEvent().select(ClusterEvent.class).fire(event);
        } catch (Throwable e) {
            // The container may be gone before the last events of the stop are delivered.
            LOG.log(
                    phase == ClusterStatus.Phase.STOPPED ? Level.DEBUG : Level.WARNING,
                    "an observer of " + event + " failed",
                    e);
        } finally {
            thread.setContextClassLoader(outer);
        }
    }

    /** CDI reports the exceptions of all asynchronous observers as suppressed exceptions of one failure. */
    private static void logAsyncFailures(ClusterEvent event, Throwable failure) {
        Throwable[] suppressed = failure.getSuppressed();
        for (Throwable each : suppressed.length == 0 ? new Throwable[] {failure} : suppressed) {
            LOG.log(Level.WARNING, "an asynchronous observer of " + event + " failed", each);
        }
    }

    /** Ends the work of the services, which needs the application's beans. The node still answers calls. */
    public synchronized void drain() {
        if (running != null) {
            services.drain();
        }
    }

    /** Destroys the beans that may call Muster as they end, and then stops the node. */
    public void stopAfterCallers(BeanManager container) {
        try {
            if (running != null) {
                drain();
                new ClosingCallers(container, byClass.keySet()).destroy(last);
            }
        } finally {
            stop();
        }
    }

    /** Stops the node and destroys the replica instances. Does nothing if they are stopped or never started. */
    public synchronized void stop() {
        phase = ClusterStatus.Phase.STOPPING;
        sessions.stop();
        MusterNode known = running;
        if (known != null) {
            try {
                services.stop();
            } finally {
                known.close();
            }
            published.stop();
            running = null;
            // Stop the services again to close the store of closed workflows. It can close only after the node, and the
            // JVM may exit next.
            services.stop();
        }
        ReplicaInstances plain = instances;
        if (plain != null && !destroyed) {
            destroyed = true;
            plain.destroy();
        }
        phase = ClusterStatus.Phase.STOPPED;
    }

    /** Returns the client sessions of the application's callers. */
    CallerSessions sessions() {
        return sessions;
    }

    Deployment deployment() {
        return deployment;
    }

    /** Returns the router. A call outside a write or read also needs a running node. */
    CallRouter router() {
        BeanCopies.Copy copy = copies.current();
        CallRouter known = copy == null ? router : copy.router();
        if (known == null || (running == null && ReplicaScope.current() == null)) {
            throw notReady();
        }
        return known;
    }

    MusterNode node() {
        MusterNode known = running;
        if (known == null) {
            throw notReady();
        }
        return known;
    }

    /** Returns the replica instances, or null before the start. */
    @Nullable
    ReplicaInstances instances() {
        BeanCopies.Copy copy = copies.current();
        return copy == null ? instances : copy.instances();
    }

    /** Returns the replicated bean whose class a facade extends, or null. */
    @Nullable
    ReplicatedBean<?> beanOf(Object facade) {
        ReplicatedBean<?> bean = null;
        for (Class<?> at = facade.getClass(); bean == null && at != null; at = at.getSuperclass()) {
            bean = byClass.get(at);
        }
        return bean;
    }

    private NotReadyException notReady() {
        String text = phase == ClusterStatus.Phase.STARTING
                ? "the node has not started yet; make the call from an observer of Startup, or later"
                : "the application is stopping";
        return new NotReadyException(phase, text, null);
    }
}
