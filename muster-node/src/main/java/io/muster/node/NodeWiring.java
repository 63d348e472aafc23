package io.muster.node;

import io.muster.MusterConfig;
import io.muster.config.StorageKeys;
import io.muster.log.LogStore;
import io.muster.node.admin.Administrator;
import io.muster.node.admin.AutomaticRemoval;
import io.muster.node.admin.MembershipRequests;
import io.muster.node.admin.ShardMover;
import io.muster.node.backup.RemoteSnapshots;
import io.muster.node.backup.SnapshotLender;
import io.muster.node.backup.WritePauses;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LoopRequest;
import io.muster.node.catalog.CatalogAgent;
import io.muster.node.catalog.UnusedGroups;
import io.muster.node.client.StatusView;
import io.muster.node.client.Watches;
import io.muster.node.clock.TickClock;
import io.muster.node.components.NodeComponents;
import io.muster.node.divergence.BuildsFile;
import io.muster.node.events.EventHub;
import io.muster.node.groups.ClientDirectory;
import io.muster.node.groups.GenerationChanges;
import io.muster.node.groups.GroupCatalog;
import io.muster.node.groups.GroupFactory;
import io.muster.node.groups.GroupReconciler;
import io.muster.node.groups.GroupTable;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.NodeAccess;
import io.muster.node.groups.NodeHost;
import io.muster.node.groups.ShardDirectory;
import io.muster.node.groups.StateFactory;
import io.muster.node.heap.HeapMonitor;
import io.muster.node.heap.NodeTopology;
import io.muster.node.heap.PauseAnnouncer;
import io.muster.node.history.NodeHistory;
import io.muster.node.history.Retention;
import io.muster.node.loop.LoopInbox;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.AddressBook;
import io.muster.node.peer.KnownMembers;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodeContext;
import io.muster.node.peer.NodeMetadataWriter;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.release.OutlineFile;
import io.muster.node.release.Releases;
import io.muster.node.request.NodeRequests;
import io.muster.node.request.RequestRouter;
import io.muster.node.resync.Repairs;
import io.muster.node.resync.StateAdoption;
import io.muster.node.shutdown.ThreadShutdown;
import io.muster.node.snapshots.SnapshotEvents;
import io.muster.node.snapshots.SnapshotWorker;
import io.muster.node.state.Applier;
import io.muster.node.state.ApplierPool;
import io.muster.node.state.ApplyProgress;
import io.muster.node.state.SnapshotScheduler;
import io.muster.node.storage.DiskSpaceMonitor;
import io.muster.node.storage.ForcedRecovery;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.KeptSnapshots;
import io.muster.node.storage.LogMaintenance;
import io.muster.node.storage.LogWriter;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.ReplicaFloors;
import io.muster.node.telemetry.NodeHealth;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.NodeThreads;
import io.muster.node.voiding.FailedWrites;
import io.muster.spi.CommandHandler;
import io.muster.spi.RunningNode;
import io.muster.status.CopyPause;
import io.muster.transport.Transport;
import io.muster.wire.NodeKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Creates and connects the threads and groups of a node whose storage and transport are open. */
final class NodeWiring {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /**
     * The state machines that the application supplies, with the class loader and application server context in which
     * they run.
     */
    record Application(
            Map<String, CommandHandler> handlers,
            Map<String, Supplier<CommandHandler>> kinds,
            @Nullable GroupCatalog catalog,
            @Nullable ClassLoader classLoader,
            ContainerContext container) {}

    /**
     * The components that are created before the node opens its log. A {@link StartingNode} uses them while it waits
     * for its peers, and the running node then uses the same instances.
     */
    record Shared(
            NodeNetwork network,
            NodeHost host,
            NodeRequests requests,
            EventHub events,
            NodeMetrics metrics,
            CopyPause pause,
            Map<String, Watches> watches) {}

    private final AtomicLong loggedAtLastSnapshot = new AtomicLong();
    private final MusterConfig config;
    private final NodeEnvironment environment;
    private final RandomGenerator random;
    private final Application application;
    private final Shared shared;
    private final NodeHealth health = new NodeHealth();

    private final KnownMembers knownMembers = new KnownMembers();
    private final CallLimiter admission;
    private final TickClock clock;
    private volatile NodePort.@Nullable Opened opened;

    NodeWiring(
            MusterConfig config,
            NodeEnvironment environment,
            RandomGenerator random,
            Application application,
            Shared shared) {
        this.config = config;
        this.environment = environment;
        this.random = random;
        this.application = application;
        this.shared = shared;
        this.admission = new CallLimiter(config.limits(), environment);
        this.clock = new TickClock(environment.nanoTime(), config.timing(), environment.skipsIdleTicks());
    }

    /** Returns the parts of the node, once {@link #wire} has created them. */
    Optional<NodePort.Opened> opened() {
        return Optional.ofNullable(opened);
    }

    /**
     * Creates the node's groups and threads, starts them, and returns the running node. The callback {@code first}
     * receives the node in the first iteration of the event loop.
     */
    RunningNode wire(
            NodeStorage storage,
            OutlineFile outlines,
            Map<String, Integer> ids,
            Transport transport,
            PeerAdmission peerAdmission,
            NodeMetadataWriter metadata,
            Consumer<RunningNode> first) {
        AddressBook addresses =
                new AddressBook(knownMembers, config, metadata.current().joins());

        NodeContext context =
                new NodeContext(config, storage.cluster(), addresses, transport, peerAdmission, health, shared.metrics);
        NodeSupervisor supervisor = new NodeSupervisor(
                context, transport, addresses, shared.network.discovery(transport), health, admission, shared.events);
        LoopInbox inbox = LoopInbox.forCalls(config.limits().queue());
        RequestRouter router = router(context, inbox, metadata);
        Duties duties = duties(inbox, storage, context, ids);
        NodeLoop loop = new NodeLoop(transport, clock, supervisor, inbox, router, duties.queues());
        NodeThreads threads = threads(supervisor, loop, duties);
        StatusView view = new StatusView(context, clock, health, threads);
        BuildsFile builds = new BuildsFile(storage.files(), metadata.current().directoryId());
        NodeAccess access = access(context, loop, storage, supervisor);
        FailedWrites failedWrites = new FailedWrites(access, storage.files());
        KeptSnapshots kept = new KeptSnapshots(storage.files(), config.node(), environment.clock());
        StateFactory states = new StateFactory(access, builds, kept, failedWrites);
        Set<String> declared = new LinkedHashSet<>(ids.keySet());
        declared.remove(GroupIds.CATALOG_NAME);
        GroupFactory factory = new GroupFactory(access, states, declared.size(), clock, admission, random, view);
        GroupTable table = new GroupTable(
                staticGroups(factory, storage, ids), application.catalog, application.kinds.keySet(), peerAdmission);
        failedWrites.serve(table);
        Releases releases = releases(table.staticGroups(), access, storage, outlines);
        NodeComponents parts =
                new NodeComponents(context, table, view, loop.requests(), storage.snapshots(), releases, environment);
        Repairs repairs = new Repairs(access);
        StateAdoption adoption = new StateAdoption(access, table);
        NodeHistory history =
                new NodeHistory(table.staticGroups(), access, duties.history, builds, outlines, application.container);
        metadata.begin(transport::wakeup, failure -> supervisor.fail(NodeHealth.Part.LOG, failure));
        peerAdmission.begin(parts::statuses, parts::staticGroups, parts::unplaced, parts::endpoints);
        peerAdmission.report(() -> GenerationChanges.established(table), GroupIds.hash(ids.keySet()));
        ReplicaFloors floors = ReplicaFloors.read(storage.files());
        ShardDirectory directory = ShardDirectory.open(access, table, storage, floors);
        var generations = new GenerationChanges(
                access, storage, floors, failure -> supervisor.fail(NodeHealth.Part.NODE, failure));
        supervisor.begin(parts, threads, repairs, generations, directory, clients(access, parts, router));
        watchLimits(parts, supervisor);
        MetricsCollector metrics = new MetricsCollector(parts, transport, shared.network, admission, storage.log());
        RemoteSnapshots snapshots = exchangeSnapshots(parts, metadata.current().incarnation());
        MembershipRequests members = new MembershipRequests(parts, new ShardMover(parts, directory));
        var administration =
                new Administrator(parts, members, snapshots, shared.events, history, adoption, failedWrites);
        opened = new NodePort.Opened(parts, administration);
        var removal = new AutomaticRemoval(parts, shared.requests, shared.host, members);
        if (!config.client()) {
            supervisor.onTick(catalogAgent(parts, factory, storage, generations, outlines)::tick);
            supervisor.onTick(removal.start());
        }
        var shutdown = new ThreadShutdown(parts, threads, metadata, builds, storage.release());
        RunningNode node = new NodeRuntime(parts, shared, metrics, administration, removal, admission, shutdown);
        launch(parts, threads, storage, () -> first.accept(node));
        return node;
    }

    private void watchLimits(NodeComponents parts, NodeSupervisor supervisor) {
        NodeLimits.watch(parts);
        if (config.client()) {
            return;
        }
        // A witness measures nothing, but must wait for a leader that does.
        PauseAnnouncer announcer = new PauseAnnouncer(parts, shared.requests, clock);
        if (!config.membership().witness()) {
            supervisor.watch(new HeapMonitor(
                    config.node().id(),
                    environment,
                    shared.requests,
                    new NodeTopology(parts),
                    announcer,
                    shared.metrics));
        }
    }

    /** Lends this node's snapshots to its peers, and returns the access to theirs. */
    private RemoteSnapshots exchangeSnapshots(NodeComponents parts, long incarnation) {
        WritePauses pauses = new WritePauses(parts);
        new SnapshotLender(parts, shared.host, pauses).serve(shared.requests);
        return new RemoteSnapshots(parts, shared.requests, pauses, incarnation);
    }

    /** Creates the static groups, and records their builds before any of them applies an entry. */
    private Map<String, LocalGroup> staticGroups(GroupFactory factory, NodeStorage storage, Map<String, Integer> ids) {
        Map<String, LocalGroup> localGroups = new LinkedHashMap<>();
        for (Map.Entry<String, Integer> group : ids.entrySet()) {
            String name = group.getKey();
            LocalGroup localGroup = factory.make(
                    name,
                    group.getValue(),
                    application.handlers.getOrDefault(name, CommandHandler.NONE),
                    storage.restored(group.getValue()),
                    new GroupLifetime(name),
                    Objects.requireNonNull(shared.watches.get(name)));
            factory.node().loop().add(localGroup.driver());
            localGroups.put(name, localGroup);
        }
        factory.states().builds().save();
        return localGroups;
    }

    private NodeAccess access(NodeContext context, NodeLoop loop, NodeStorage storage, NodeSupervisor supervisor) {
        return new NodeAccess(
                context,
                loop,
                shared.requests,
                shared.host,
                storage.snapshots(),
                shared.events,
                failure -> supervisor.fail(NodeHealth.Part.APPLIER, failure));
    }

    private static Releases releases(
            Map<String, LocalGroup> groups, NodeAccess access, NodeStorage storage, OutlineFile outlines) {
        Releases releases = new Releases(groups, access, storage, outlines);
        ReadRouting.connect(groups, access, releases);
        return releases;
    }

    private RequestRouter router(NodeContext context, LoopInbox inbox, NodeMetadataWriter metadata) {
        RequestRouter router = new RequestRouter(
                context,
                context.failureDetector(),
                shared.requests,
                environment,
                inbox.wakeSignal(),
                metadata.current().incarnation());
        shared.requests.connect(router);

        return router;
    }

    private ClientDirectory clients(NodeAccess access, NodeComponents parts, RequestRouter router) {
        ClientDirectory directory = new ClientDirectory(access, parts.table(), parts.view(), clock);
        if (config.client()) {
            router.onNotice(ClientDirectory.TOPIC, directory::receive);
        }
        return directory;
    }

    private void launch(NodeComponents parts, NodeThreads threads, NodeStorage storage, Runnable first) {
        parts.loop().offer(new LoopRequest.Run(first));
        shared.network.warnAboutPeers(names(knownMembers));
        health.report(shared.pause);
        String warning = ForcedRecovery.warning(storage.identity());
        if (warning != null) {
            health.warning(warning);
            LOG.log(Level.WARNING, warning);
        }
        health.security(shared.network::warning);
        health.running();
        threads.start();
        LOG.log(
                Level.INFO,
                () -> config.client()
                        ? "client " + config.node().id() + " of cluster "
                                + config.node().clusterName() + " has started"
                        : "node " + config.node().id() + " of cluster "
                                + config.node().clusterName() + " (" + storage.cluster() + ") has started, members "
                                + names(knownMembers));
        parts.releases().start();
    }

    private CatalogAgent catalogAgent(
            NodeComponents parts,
            GroupFactory factory,
            NodeStorage storage,
            GenerationChanges generations,
            OutlineFile outlines) {
        List<Integer> running = parts.groups().values().stream()
                .map(group -> group.driver().id())
                .toList();
        return new CatalogAgent(
                parts,
                shared.requests,
                generations,
                new GroupReconciler(factory, parts.table(), storage, application.kinds),
                new UnusedGroups(factory.node(), storage, running),
                outlines.names());
    }

    /** The work loops of the node's threads other than the event loop. */
    private record Duties(
            LogWriter writer,
            LogMaintenance maintenance,
            SnapshotWorker snapshots,
            ApplierPool appliers,
            Retention history) {
        NodeLoop.Workers queues() {
            return new NodeLoop.Workers(writer.tasks(), appliers::tasks, snapshots.tasks(), snapshots.chunks());
        }
    }

    private Duties duties(LoopInbox inbox, NodeStorage storage, NodeContext context, Map<String, Integer> groups) {
        LogStore log = storage.log();
        MusterConfig.Snapshots snapshotConfig = config.snapshots();
        DiskSpaceMonitor diskMonitor = new DiskSpaceMonitor(storage.files(), config.storage(), health, shared.metrics);
        Retention history = new Retention(config, environment, storage);
        LogMaintenance maintenance = new LogMaintenance(storage, health, diskMonitor, history);
        LogWriter writer = new LogWriter(
                log,
                inbox.events(),
                maintenance.wakeSignal()::wake,
                health::logSpace,
                fsync -> shared.metrics.telemetry().fsync().time(environment::nanoTime, fsync));
        SnapshotEvents snapshotEvents = new SnapshotEvents(inbox.events(), inbox.requests(), context);
        SnapshotWorker snapshotWorker = new SnapshotWorker(
                storage.snapshots(),
                SnapshotWorker.pace(snapshotConfig.throttle()),
                random.nextLong() >>> 2,
                snapshotEvents);
        // A simulation uses one processor, so that it does not depend on the machine that runs it.
        int processors = environment.hasSystemThreads() ? Runtime.getRuntime().availableProcessors() : 1;
        ApplierPool appliers = ApplierPool.of(groups, !application.kinds.isEmpty(), processors, () -> {
            ApplyProgress applyProgress = new ApplyProgress(environment::nanoTime);
            SnapshotScheduler scheduler = new SnapshotScheduler(
                    storage.snapshots(),
                    snapshotConfig,
                    snapshotWorker.tasks(),
                    inbox.events(),
                    shared.metrics,
                    () -> log.stats().bytes(),
                    applyProgress);
            scheduler.identify(NodeKey.of(config.node().id()));
            scheduler.respect(context.previousBuild());
            scheduler.share(loggedAtLastSnapshot);
            scheduler.holdTo(StorageKeys.explicitThresholds(config));
            return new Applier(
                    inbox.events(),
                    shared.metrics,
                    application.classLoader,
                    application.container,
                    storage.snapshots(),
                    scheduler,
                    applyProgress);
        });
        return new Duties(writer, maintenance, snapshotWorker, appliers, history);
    }

    private NodeThreads threads(NodeSupervisor supervisor, NodeLoop loop, Duties duties) {
        Consumer<Throwable> logFailed = e -> supervisor.fail(NodeHealth.Part.LOG, e);
        return new NodeThreads(
                environment.worker(loop, loop.wakeSignal(), e -> supervisor.fail(NodeHealth.Part.NODE, e)),
                environment.worker(duties.writer, duties.writer.wakeSignal(), logFailed),
                duties.appliers.all().stream()
                        .map(each -> environment.worker(
                                each, each.wakeSignal(), e -> supervisor.fail(NodeHealth.Part.APPLIER, e)))
                        .toList(),
                environment.worker(duties.maintenance, duties.maintenance.wakeSignal(), logFailed),
                environment.worker(duties.snapshots, duties.snapshots.wakeSignal(), logFailed));
    }

    private static List<String> names(KnownMembers knownMembers) {
        return knownMembers.members().values().stream().map(MemberInfo::id).toList();
    }
}
