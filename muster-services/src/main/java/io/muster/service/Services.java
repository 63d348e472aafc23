package io.muster.service;

import io.muster.Backup;
import io.muster.ClusterStatus;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.config.ClusterName;
import io.muster.config.JdkModules;
import io.muster.internal.NodeInternals;
import io.muster.service.backup.internal.BackupSchedule;
import io.muster.service.backup.internal.ClusterErasure;
import io.muster.service.backup.internal.CopyResumption;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.internal.DataModule;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.internal.EntityModule;
import io.muster.service.entity.internal.inbox.Inboxes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.Evictable;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkGate;
import io.muster.service.internal.builds.Builds;
import io.muster.service.internal.builds.StartChecks;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.problems.HeapKeeper;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.internal.sql.CurrentTransaction;
import io.muster.service.internal.sql.Database;
import io.muster.service.internal.sql.JdbcSteps;
import io.muster.service.internal.sql.TransactionGuard;
import io.muster.service.internal.stalls.Stalls;
import io.muster.service.job.Jobs;
import io.muster.service.job.StoredSchedules;
import io.muster.service.lock.Locks;
import io.muster.service.outbox.Outbox;
import io.muster.service.outbox.internal.Clients;
import io.muster.service.outbox.internal.OutboxModule;
import io.muster.service.queue.Queues;
import io.muster.service.schedule.ClusterSchedules;
import io.muster.service.schedule.ClusterSingletons;
import io.muster.service.schedule.internal.TaskModule;
import io.muster.service.sharding.Sharding;
import io.muster.service.sharding.internal.ShardModule;
import io.muster.service.sharding.internal.ShardPart;
import io.muster.service.topic.Topics;
import io.muster.service.topic.internal.TopicModule;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.WorkflowRegistry;
import io.muster.service.workflow.Workflows;
import io.muster.service.workflow.internal.journal.state.ClosedStore;
import io.muster.spi.BackupTarget;
import io.muster.spi.CommandHandler;
import io.muster.spi.ContextCarrier;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The services of one node. With CDI, inject the services instead.
 *
 * <pre>{@code
 * try (Services services = Services.start(MusterNode.builder().nodeId("n1"), Service.LOCKS);
 *         Held held = services.locks().lock("export").acquire(Duration.ofSeconds(5))) {
 *     export(held.token());
 * }
 * }</pre>
 *
 * <p>This class is thread-safe.
 */
public final class Services implements AutoCloseable {
    /** The longest time that a module needs after the grace period, to interrupt its work and hand it over. */
    private static final Duration AFTER_GRACE = Duration.ofSeconds(5);

    private final MusterConfig config;
    private final Map<Service, ServiceModule> modules = new EnumMap<>(Service.class);
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean draining = new AtomicBoolean();
    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private final Stalls stalls = new Stalls();
    private final CallContexts contexts = new CallContexts();
    private final Database database;
    private final JdbcSteps sql;
    private final ClosedStore closedWorkflows;
    private final Optional<BackupSchedule> backups;
    private final Optional<AlertWebhook> alerts;
    private @Nullable ShardModule shards;
    private volatile @Nullable MusterNode node;
    private volatile @Nullable ProblemMonitor problems;
    private volatile @Nullable ClusterErasure erasure;
    private volatile boolean ownsNode;
    private volatile Runnable stopKeeper = () -> {};

    private Services(MusterConfig config, Collection<Service> services) {
        this.config = config;
        this.database = new Database(config);
        this.sql = new JdbcSteps(ServiceKeys.externalName(config), database);
        this.closedWorkflows = new ClosedStore(config);
        contexts.use(new TransactionGuard(database));
        stalls.waiting().builds().checks().add(StartChecks.Kind.HEAP, () -> HeapKeeper.tooSmall(node()));
        for (Service service : services) {
            modules.computeIfAbsent(service, this::create);
        }
        this.backups = BackupSchedule.of(config);
        this.alerts = AlertWebhook.of(config);
        if (backups.isPresent() || services.contains(Service.TOPICS) || services.contains(Service.OUTBOX)) {
            modules.computeIfAbsent(Service.LOCKS, this::create);
        }
    }

    private ServiceModule create(Service service) {
        return switch (service) {
            case COLLECTIONS -> new DataModule(stalls);
            case LOCKS -> new TaskModule(contexts, stalls, new CurrentTransaction(database::transactions));
            case TOPICS ->
                new TopicModule(
                        () -> ((TaskModule) Objects.requireNonNull(modules.get(Service.LOCKS))).locks(),
                        stalls,
                        contexts);
            case ENTITIES -> new EntityModule(shardModule(), sql, contexts);
            case WORKFLOWS -> new WorkflowModule(config, shardModule(), closedWorkflows, sql, contexts, stalls);
            case OUTBOX ->
                new OutboxModule(
                        database,
                        new Clients(
                                () -> module(Service.WORKFLOWS, WorkflowModule.class),
                                () -> module(Service.ENTITIES, EntityModule.class),
                                () -> module(Service.TOPICS, TopicModule.class)),
                        this::shardModule,
                        this::singletons,
                        contexts,
                        stalls);
        };
    }

    /**
     * Returns the shard module, creating it if necessary. It declares the parts of both entities and workflows even if
     * one is disabled, so that enabling the other service later needs only a rolling restart.
     */
    private ShardModule shardModule() {
        if (shards == null) {
            List<ShardPart<?, ?, ?>> parts = new ArrayList<>();
            parts.add(Inboxes.PART);
            parts.addAll(WorkflowModule.parts(closedWorkflows, stalls.outcomes()));
            shards = new ShardModule(config, parts, stalls);
        }
        return shards;
    }

    /**
     * Returns the shard module, if any, followed by {@code others}. The shards start first because entities and
     * workflows need them. They stop first because their work may use the other services.
     */
    private Stream<ServiceModule> shardsAnd(Collection<ServiceModule> others) {
        return Stream.concat(Stream.ofNullable(shards), others.stream());
    }

    /**
     * Starts a node with services. Closing the result also closes the node.
     *
     * @param builder the node's settings and the application's groups
     * @param services the services to run, the same on all nodes
     * @return the running services
     * @throws io.muster.MusterException if the node cannot start
     */
    public static Services start(MusterNode.Builder builder, Service... services) {
        AtomicReference<Services> prepared = new AtomicReference<>();
        MusterNode node = builder.serviceGroups(config -> {
                    Services made = prepare(config, List.of(services));
                    prepared.set(made);
                    return made.handlers();
                })
                .start();
        Services started = Objects.requireNonNull(prepared.get());
        started.ownsNode = true;
        started.attach(node);
        return started;
    }

    /**
     * Creates services for a node that the caller starts. Give {@link #handlers} to the node, then call {@link
     * #attach}.
     *
     * @param config the node's configuration
     * @param services the services to run, the same on all nodes
     * @return services that do not run yet
     */
    public static Services prepare(MusterConfig config, Collection<Service> services) {
        JdkModules.require("a node with services", "java.sql");
        return new Services(config, services);
    }

    /** {@return the handler of each group of these services, by group name} */
    public Map<String, CommandHandler> handlers() {
        Map<String, CommandHandler> handlers = new LinkedHashMap<>();
        shardsAnd(modules.values()).forEach(module -> handlers.putAll(module.handlers()));
        return handlers;
    }

    /**
     * Starts the services' threads, without waiting for a leader. A witness runs no service. A client can call the
     * services, and runs none of their work.
     *
     * @param running the node that was started with {@link #handlers}
     * @throws IllegalStateException if a node is already attached
     */
    public synchronized void attach(MusterNode running) {
        if (node != null) {
            throw new IllegalStateException("these services already run on a node: prepare new ones for each start");
        }
        if (database.source() != null) {
            ClusterName.checkDatabase(config);
        }
        alerts.filter(_ -> !config.client()).ifPresent(webhook -> webhook.start(running));
        if (!config.membership().witness()) {
            sql.start(running.host());
            stalls.start(running);
            shardsAnd(modules.values()).forEach(module -> module.start(running));
            if (shards != null && modules.containsKey(Service.OUTBOX)) {
                shards.deletions().enable();
            }
        }
        ClusterErasure own = new ClusterErasure(running, new RetainedValues(this)::list);
        erasure = own;
        node = running;
        if (running.config().client()) {
            return;
        }
        new CopyResumption(running).serve();
        own.serve();
        if (runs(Service.LOCKS) || runsShards()) {
            NodeInternals.of(running).pause().onWork();
        }
        if (runs(Service.LOCKS)) {
            tasks().addGauges(running.telemetry());
            backups.ifPresent(schedule -> schedule.register(schedules(), running));
        }
        HeapKeeper heap = new HeapKeeper(
                running,
                shardsAnd(modules.values())
                        .filter(Evictable.Source.class::isInstance)
                        .map(Evictable.Source.class::cast)
                        .toList());
        if (!config.membership().witness()) {
            stopKeeper = heap.start();
        }
        problems = new ServiceProblems(this, backups.isPresent())
                .monitor(Stream.concat(shardsAnd(modules.values()), Stream.of(stalls, heap)), alerts);
    }

    /**
     * {@return the node that runs these services}
     *
     * @throws NotReadyException if no node is attached yet
     */
    public MusterNode node() {
        MusterNode known = node;
        if (known == null) {
            throw new NotReadyException(ClusterStatus.Phase.STARTING, "the services have not started yet", null);
        }
        return known;
    }

    /**
     * {@return whether this node runs a service}
     *
     * @param service the service
     */
    public boolean runs(Service service) {
        return modules.containsKey(service) && !config.membership().witness();
    }

    /** {@return the collections; needs {@link Service#COLLECTIONS}} */
    public ReplicatedCollections collections() {
        return module(Service.COLLECTIONS, DataModule.class);
    }

    /** {@return the locks, semaphores and elections; needs {@link Service#LOCKS}} */
    public Locks locks() {
        return module(Service.LOCKS, TaskModule.class).locks();
    }

    /** {@return the topics; needs {@link Service#TOPICS}} */
    public Topics topics() {
        return module(Service.TOPICS, TopicModule.class);
    }

    /** {@return the singletons; needs {@link Service#LOCKS}} */
    public ClusterSingletons singletons() {
        return module(Service.LOCKS, TaskModule.class).singletons();
    }

    /** {@return the schedules; needs {@link Service#LOCKS}} */
    public ClusterSchedules schedules() {
        return module(Service.LOCKS, TaskModule.class).schedules();
    }

    /** {@return the states of all singletons, schedules and durable consumers; needs {@link Service#LOCKS}} */
    public Tasks tasks() {
        return new Tasks(
                module(Service.LOCKS, TaskModule.class).inventory(), (TopicModule) modules.get(Service.TOPICS));
    }

    /** {@return the entity types and their stored messages; needs {@link Service#ENTITIES}} */
    public ClusterEntities entities() {
        return module(Service.ENTITIES, EntityModule.class).entities();
    }

    /** {@return the workflows; needs {@link Service#WORKFLOWS}} */
    public Workflows workflows() {
        return module(Service.WORKFLOWS, WorkflowModule.class).workflows();
    }

    /** {@return the background jobs; needs {@link Service#WORKFLOWS}} */
    public Jobs jobs() {
        return module(Service.WORKFLOWS, WorkflowModule.class).jobs();
    }

    /** {@return the queues; needs {@link Service#WORKFLOWS}} */
    public Queues queues() {
        return module(Service.WORKFLOWS, WorkflowModule.class).queues();
    }

    /** {@return the stored schedules; needs {@link Service#WORKFLOWS}} */
    public StoredSchedules storedSchedules() {
        return module(Service.WORKFLOWS, WorkflowModule.class).schedules();
    }

    /** {@return the transactional outbox; needs {@link Service#OUTBOX} and a database} */
    public Outbox outbox() {
        return module(Service.OUTBOX, OutboxModule.class).outbox();
    }

    /** {@return where to register the code of workflows; needs {@link Service#WORKFLOWS}} */
    public WorkflowRegistry workflowRegistry() {
        return module(Service.WORKFLOWS, WorkflowModule.class).catalog();
    }

    /**
     * {@return a message for each relay on this node that has undelivered messages and makes no progress} The list also
     * names up to 100 executions, entities and consumers that wait because this node's build cannot run them.
     */
    public List<String> stalls() {
        return stalls.reported();
    }

    /** {@return whether this node runs shards, which entities and workflows need} */
    public boolean runsShards() {
        return shards != null && !config.membership().witness();
    }

    /** {@return the status and the operations of the shards; needs entities or workflows} */
    public Sharding sharding() {
        String id = node().id();
        if (!runsShards()) {
            throw new ServiceException(
                    ServiceCodes.NOT_ENABLED,
                    ServiceException.Reason.MISUSE,
                    "node '" + id + "' runs no shards: call a node that runs entities or workflows");
        }
        return shardModule().sharding();
    }

    /**
     * Writes a backup of all groups, as {@link io.muster.Administration#backup(OutputStream, Duration)} does.
     *
     * @param out receives the backup, and is not closed
     * @param timeout how long the snapshots may take
     * @return the description of the backup
     * @throws io.muster.MusterException if the backup fails
     */
    public Backup backup(OutputStream out, Duration timeout) {
        return node().administration().backup(out, timeout);
    }

    /**
     * Adds a receiver of the scheduled backups that this node writes. Add the same targets on all nodes.
     *
     * @param target the target; it gets nothing unless {@code muster.backup.cron} is set
     */
    public void addBackupTarget(BackupTarget target) {
        backups.ifPresentOrElse(schedule -> schedule.addTarget(target), BackupSchedule::warnOfUnusedTarget);
    }

    /**
     * Sets the database of the methods with {@code sql = true}, which wait until there is one.
     *
     * @param database a pool of connections to PostgreSQL, MariaDB or MySQL
     * @throws io.muster.DeploymentRejectedException if the cluster was created without a name, and still has none
     */
    public void useDataSource(DataSource database) {
        ClusterName.checkDatabase(config);
        this.database.use(Objects.requireNonNull(database, "database"));
    }

    /**
     * {@return an internal object of these services} Only Muster's own modules know the types, which may change in any
     * release.
     *
     * @param <T> its type
     * @param type its class
     * @throws ClassCastException if there is no such object
     */
    public <T> T unwrap(Class<T> type) {
        if (type == ClusterErasure.class) {
            return type.cast(Objects.requireNonNull(erasure, "not started"));
        }
        if (type == Builds.class) {
            return type.cast(stalls.waiting().builds());
        }
        if (type == WorkGate.class) {
            return type.cast(contexts.gate());
        }
        if (type == WorkflowModule.class) {
            return type.cast(enabled(Service.WORKFLOWS));
        }
        if (type == EntityModule.class) {
            return type.cast(enabled(Service.ENTITIES));
        }
        if (type == TaskModule.class) {
            return type.cast(enabled(Service.LOCKS));
        }
        if (type == TopicModule.class) {
            return type.cast(enabled(Service.TOPICS));
        }
        return type.cast(type == ProblemMonitor.class ? Objects.requireNonNull(problems, "not started") : database);
    }

    /**
     * Adds a carrier of context, unless one of its class is known. Add the same carriers on all nodes, before
     * registering workflows and entities.
     *
     * @param carrier the carrier
     */
    public void addContextCarrier(ContextCarrier carrier) {
        contexts.add(Objects.requireNonNull(carrier, "carrier"));
    }

    /**
     * Sets the scope, such as a request context, in which carriers, tasks, elections and topic handlers run.
     *
     * @param scope runs a piece of code inside the scope, and returns its result
     */
    public void useContextScope(ContextScope scope) {
        contexts.useScope(scope::run);
    }

    /** A scope of the application's container. */
    public interface ContextScope {
        /**
         * Runs code inside the scope, which it opens unless it is open.
         *
         * @param <R> the type of the result
         * @param code the code
         * @return its result
         * @throws Exception what the code has thrown
         */
        <R extends @Nullable Object> R run(Callable<R> code) throws Exception;
    }

    private <M extends ServiceModule> M module(Service service, Class<M> type) {
        ServiceModule module = enabled(service);
        node();
        return type.cast(module);
    }

    private ServiceModule enabled(Service service) {
        String name = service.name().toLowerCase(Locale.ROOT);
        if (!runs(service)) {
            throw new ServiceException(
                    ServiceCodes.NOT_ENABLED,
                    ServiceException.Reason.MISUSE,
                    modules.containsKey(service)
                            ? "node '" + node().id() + "' is a witness and runs no service: call another node"
                            : "the service '" + name + "' is not enabled: inject it into a bean, set muster.services="
                                    + name + ", or pass it to Services.start");
        }
        return Objects.requireNonNull(modules.get(service));
    }

    /**
     * Stops taking work on this node, and waits for the work that is running: activities, entity calls, singletons,
     * scheduled runs and consumers. Work that outlasts {@code muster.shutdown.grace} is interrupted.
     *
     * <p>Call this method before closing what that work uses, such as a connection pool. This node can still call all
     * services until {@link #close}, but only other nodes run that work. Further calls wait for the first.
     */
    public void drain() {
        MusterNode known = node;
        if (known == null || config.membership().witness()) {
            return;
        }
        alerts.ifPresent(AlertWebhook::announceStop);
        Host host = known.host();
        Duration grace = contexts.gate().grace(config.get(ServiceKeys.SHUTDOWN_GRACE));
        if (shards != null && !draining.get()) {
            shards.vacate();
        }
        if (draining.compareAndSet(false, true)) {
            known.prepareToClose();
            CompletableFuture<?>[] all = shardsAnd(modules.values())
                    .map(module -> module.startDrain(host, grace))
                    .toArray(CompletableFuture<?>[]::new);
            try {
                Waits.doneUninterruptibly(host, CompletableFuture.allOf(all), grace.plus(AFTER_GRACE));
            } finally {
                drained.complete(true);
            }
        }
        Waits.doneUninterruptibly(host, drained, grace.plus(AFTER_GRACE));
    }

    /** {@return whether this node has stopped taking work, through {@link #drain} or {@link #close}} */
    public boolean draining() {
        return draining.get();
    }

    /**
     * Stops the services, after a {@link #drain}. Holders of locks get the rest of the same grace period. A caller that
     * has started the node itself calls this again after closing the node, so that the store of closed workflows is
     * kept even if the JVM ends at once. Further calls have no other effect.
     */
    @Override
    public void close() {
        MusterNode known = node;
        if (known == null) {
            return;
        }
        if (!closed.compareAndSet(false, true)) {
            closedWorkflows.closeIfStopped(known);
            return;
        }
        // Stops the webhook first, so that an orderly stop raises no alerts.
        alerts.ifPresent(AlertWebhook::stop);
        try {
            drain();
            if (!config.membership().witness()) {
                shardsAnd(List.copyOf(modules.values()).reversed()).forEach(ServiceModule::stop);
                stalls.stop();
                stopKeeper.run();
            }
        } finally {
            if (ownsNode) {
                known.close();
            }
            closedWorkflows.closeAfter(known);
        }
    }
}
