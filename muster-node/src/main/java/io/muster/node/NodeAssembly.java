package io.muster.node;

import io.muster.ConfigKeys;
import io.muster.DeploymentRejectedException;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.StorageException;
import io.muster.apply.TypedStateMachine;
import io.muster.log.LogStore;
import io.muster.node.bootstrap.AutoRepair;
import io.muster.node.bootstrap.BootstrapHandshake;
import io.muster.node.bootstrap.ClusterFormation;
import io.muster.node.bootstrap.PeerSurvey;
import io.muster.node.bootstrap.RestoreFormation;
import io.muster.node.bootstrap.RestoredCluster;
import io.muster.node.bootstrap.StartupPhase;
import io.muster.node.call.CallLimiter;
import io.muster.node.call.GroupLifetime;
import io.muster.node.call.LockedSection;
import io.muster.node.call.Request;
import io.muster.node.client.GroupView;
import io.muster.node.client.StatusView;
import io.muster.node.client.Watches;
import io.muster.node.env.ContainerContext;
import io.muster.node.env.EventHub;
import io.muster.node.env.NodeEnvironment;
import io.muster.node.env.NodeHealth;
import io.muster.node.env.NodeHost;
import io.muster.node.env.NodeLogger;
import io.muster.node.env.NodeMetrics;
import io.muster.node.env.NodeThreads;
import io.muster.node.env.TickClock;
import io.muster.node.groups.GroupCatalog;
import io.muster.node.groups.GroupFactory;
import io.muster.node.groups.GroupReconciler;
import io.muster.node.groups.GroupTable;
import io.muster.node.groups.LocalGroup;
import io.muster.node.groups.ShardDirectory;
import io.muster.node.loop.NodeLoop;
import io.muster.node.peer.AddressBook;
import io.muster.node.peer.KnownMembers;
import io.muster.node.peer.MemberInfo;
import io.muster.node.peer.NodeContext;
import io.muster.node.peer.NodeMetadataWriter;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.request.NodeRequests;
import io.muster.node.request.RequestRouter;
import io.muster.node.snapshots.SnapshotEvents;
import io.muster.node.snapshots.SnapshotWorker;
import io.muster.node.state.Applier;
import io.muster.node.state.ApplierPool;
import io.muster.node.state.ApplyProgress;
import io.muster.node.state.SnapshotScheduler;
import io.muster.node.storage.DiskSpaceMonitor;
import io.muster.node.storage.ForcedRecovery;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.InitialVoters;
import io.muster.node.storage.LogMaintenance;
import io.muster.node.storage.LogWriter;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.OfflineDataDirectory;
import io.muster.node.storage.OrphanedGroups;
import io.muster.node.storage.StagedBackup;
import io.muster.spi.CommandHandler;
import io.muster.spi.PeerExtensions;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import io.muster.spi.Telemetry;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.Transport;
import io.muster.wire.ClusterId;
import io.muster.wire.HandshakeInfo;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a node from its storage, transport, threads and groups.
 *
 * <p>If a step fails, the assembly closes what it has opened.
 */
public final class NodeAssembly {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final MusterConfig config;
    private final Map<String, CommandHandler> handlers;
    private final Map<String, Supplier<CommandHandler>> kinds;
    private final @Nullable GroupCatalog catalog;
    private final NodeEnvironment environment;
    private final Storage kept;
    private final @Nullable ClassLoader classLoader;
    private final ContainerContext container = ContainerContext.capture();
    private final RandomGenerator random;
    private final NodeHealth health = new NodeHealth();
    private final NodeMetrics metrics;
    private final NodeRequests requests = new NodeRequests();
    private final EventHub events;
    private final CallLimiter admission;
    private final TickClock clock;
    private final NodeNetwork network;
    private final Host host;
    private final Map<String, Watches> watches = new LinkedHashMap<>();

    /** Creates an assembly that uses the standard storage. */
    public NodeAssembly(
            MusterConfig config, Map<String, CommandHandler> handlers, long schema, NodeEnvironment environment) {
        this(config, handlers, Map.of(), schema, environment, Storage.STANDARD);
    }

    public NodeAssembly(
            MusterConfig config,
            Map<String, CommandHandler> handlers,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            NodeEnvironment environment,
            Storage kept) {
        this(config, handlers, kinds, schema, environment, kept, PeerExtensions.NONE);
    }

    NodeAssembly(
            MusterConfig config,
            Map<String, CommandHandler> handlers,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            NodeEnvironment environment,
            Storage kept,
            PeerExtensions peers) {
        this.config = config;
        this.metrics = new NodeMetrics(config);
        this.handlers = new LinkedHashMap<>(handlers);
        this.kinds = kinds;
        this.catalog = kinds.isEmpty() ? null : new GroupCatalog();
        if (catalog != null) {
            this.handlers.put(GroupIds.CATALOG_NAME, TypedStateMachine.of(catalog));
        }
        this.environment = environment;
        this.kept = kept;
        this.random = environment.random();
        this.network = new NodeNetwork(config, schema, environment, random, peers, container);
        this.events = new EventHub(environment, container);
        this.classLoader = Thread.currentThread().getContextClassLoader();
        this.host = new NodeHost(environment, classLoader, container, () -> LockedSection.forbid("a wait"));
        this.admission = new CallLimiter(config.limits(), environment);
        this.clock = new TickClock(environment.nanoTime(), config.timing());
        GroupView nothing = () -> "MUSTER-0103 this node is starting";
        this.handlers.keySet().forEach(name -> watches.put(name, new Watches(name, config, environment, nothing)));
    }

    MusterConfig config() {
        return config;
    }

    NodeNetwork network() {
        return network;
    }

    Host host() {
        return host;
    }

    NodeRequests requests() {
        return requests;
    }

    Telemetry telemetry() {
        return metrics.telemetry();
    }

    EventHub events() {
        return events;
    }

    NodeEnvironment environment() {
        return environment;
    }

    /** Returns the conditions that callers wait for, by group name. */
    Map<String, Watches> watches() {
        return watches;
    }

    /** Returns the names of the static groups. */
    Set<String> groupNames() {
        return handlers.keySet();
    }

    /** Returns whether groups can be created at run time. */
    boolean createsGroups() {
        return catalog != null;
    }

    /** Starts the node. If it must hear from its peers before it opens its log, returns a {@link StartingNode}. */
    public RunningNode start() {
        Collection<Integer> groups = GroupIds.of(handlers.keySet()).values();
        RestoredCluster restored = new RestoredCluster(config, InitialVoters.named(config));
        ClusterId found = NodeStorage.cluster(config, environment, kept);
        StagedBackup backup = StagedBackup.find(config, environment, kept, groups);
        if (backup != null && !restored.restoreAtOnce(backup, found, this::survey, random)) {
            BootstrapHandshake door = new BootstrapHandshake(config.membership().votes(), environment);
            return waiting(
                    door,
                    peers -> new RestoreFormation(restored, backup, peers, door, network.discovery(peers), random));
        }
        ClusterId cluster = backup == null ? found : NodeStorage.cluster(config, environment, kept);
        boolean allNamed = !BootstrapHandshake.joins(config) && InitialVoters.allNamed(config);
        Collection<ClusterId> others = allNamed && !cluster.known() ? survey().values() : List.of();
        if (!cluster.known() && (!allNamed || others.contains(ClusterId.UNKNOWN))) {
            requirePeerToJoin();
            BootstrapHandshake door = new BootstrapHandshake(!BootstrapHandshake.joins(config), environment);
            return waiting(
                    door, transport -> new ClusterFormation(config, transport, door, network.discovery(transport)));
        }
        NodeStorage.Origin origin = others.stream()
                .filter(restored::matches)
                .findFirst()
                .map(NodeStorage.Origin::joining)
                .orElse(NodeStorage.Origin.founding(
                        restored.voters(), config.node().clusterName()));
        try {
            return form(origin, node -> {});
        } catch (StorageException damage) {
            OfflineDataDirectory data = repairable(damage);
            if (data == null || !cluster.known()) {
                throw damage;
            }
            return waiting(
                    new BootstrapHandshake(false, environment),
                    transport ->
                            new AutoRepair(config, damage, data, cluster, transport, network.discovery(transport)));
        }
    }

    /** Asks the peers for their clusters, except in a simulation, where no peer can answer while this thread waits. */
    private Map<String, ClusterId> survey() {
        HandshakePolicy door = new BootstrapHandshake(true, environment);
        return environment.equals(NodeEnvironment.REAL) && config.storage().dataDirectory() != null
                ? PeerSurvey.run(config, environment, () -> network.openOnFreePort(door))
                : Map.of();
    }

    private void requirePeerToJoin() {
        if (config.peers().single()) {
            throw new DeploymentRejectedException(List.of(
                    "MUSTER-1509 muster.role: a learner needs a cluster to join, but no peer is configured: list"
                            + " members in muster.peers, or set muster.discovery.dns or .file"));
        }
    }

    private RunningNode waiting(HandshakePolicy door, Function<Transport, StartupPhase> beginning) {
        Transport transport = network.open(ClusterId.UNKNOWN, List.of(), door, 0);
        return new StartingNode(this, transport, beginning.apply(transport)).begin();
    }

    /** Returns the data directory if it may be repaired from the peers, or null if an operator must decide. */
    private @Nullable OfflineDataDirectory repairable(StorageException damage) {
        Path directory = config.storage().dataDirectory();
        boolean alone = !config.peers().discovered()
                && config.peers().list().stream()
                        .allMatch(peer -> config.node().id().equals(peer.id()));
        if (directory == null
                || alone
                || kept != Storage.STANDARD
                || damage.reason() != StorageException.Reason.CORRUPT
                || config.text(ConfigKeys.named("muster.placement.enabled")).equals(Optional.of("true"))
                || !config.membership().autopilot().repair()) {
            return null;
        }
        OfflineDataDirectory data = new OfflineDataDirectory(directory, kept, environment);
        if (data.repairedBefore()) {
            LOG.log(
                    Level.ERROR,
                    () -> "MUSTER-0203 the data of node " + config.node().id()
                            + " was damaged before, and the files moved"
                            + " aside then is still in " + directory
                            + ": check the disk. Delete them to let the node"
                            + " repair itself again");
            return null;
        }
        return data;
    }

    /**
     * Opens the storage and the transport, and starts the threads.
     *
     * @param first receives the node in the first loop iteration, before any leader is announced; this method may
     *     return later than that
     */
    RunningNode form(NodeStorage.Origin origin, Consumer<RunningNode> first) {
        Map<String, Integer> ids = GroupIds.of(handlers.keySet());
        NodeStorage storage =
                NodeStorage.open(config, origin, ids.values(), GroupIds.placed(ids, config), environment, kept);
        try {
            StagedBackup.discardUnused(config);
            new OrphanedGroups(storage, ids.values(), createsGroups())
                    .settle(config.storage().retired(), ids.keySet());
            NodeMetadataWriter metadata = new NodeMetadataWriter(storage.metadata(), environment);
            PeerAdmission peerAdmission = new PeerAdmission(config, commands(), metadata, environment);
            List<ClusterId> givenUp = new RestoredCluster(config, InitialVoters.named(config))
                    .abandoned(storage.cluster(), ForcedRecovery.givenUp(storage.identity()));
            Transport transport = network.open(
                    storage.cluster(), givenUp, peerAdmission, metadata.now().life());
            try {
                return wire(storage, ids, transport, peerAdmission, metadata, first);
            } catch (RuntimeException e) {
                transport.close();
                throw e;
            }
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    /** Returns the command ids of all groups, or an empty set if they do not fit into a handshake. */
    private Set<Integer> commands() {
        Set<Integer> all = new TreeSet<>();
        handlers.values().forEach(handler -> all.addAll(handler.commands()));
        if (all.size() > HandshakeInfo.COMMANDS_MAX) {
            LOG.log(
                    Level.WARNING,
                    () -> "this application has " + all.size() + " commands, and more than "
                            + HandshakeInfo.COMMANDS_MAX
                            + " are not compared with those of other members: call new ones only once all run this"
                            + " version");
            return Set.of();
        }
        return all;
    }

    private RunningNode wire(
            NodeStorage storage,
            Map<String, Integer> ids,
            Transport transport,
            PeerAdmission peerAdmission,
            NodeMetadataWriter metadata,
            Consumer<RunningNode> first) {
        KnownMembers knownMembers = new KnownMembers();
        AddressBook addresses =
                new AddressBook(knownMembers, config, metadata.now().joins());
        NodeContext context =
                new NodeContext(config, storage.cluster(), addresses, transport, peerAdmission, health, metrics);
        NodeSupervisor life = new NodeSupervisor(
                context, transport, addresses, network.discovery(transport), health, admission, events);
        NodeLoop loop = new NodeLoop(transport, clock, life, config.limits().queue());
        loop.route(router(context, loop, metadata));
        NodeThreads threads = threads(life, loop, storage, context, ids);
        StatusView view = new StatusView(context, clock, health, threads);
        GroupFactory maker = new GroupFactory(
                ids.size(), clock, admission, events, environment, random, health, context, loop, view);
        Map<String, LocalGroup> units = new LinkedHashMap<>();
        for (Map.Entry<String, Integer> group : ids.entrySet()) {
            String name = group.getKey();
            LocalGroup unit = maker.make(
                    name,
                    group.getValue(),
                    handlers.getOrDefault(name, CommandHandler.NONE),
                    storage.restored(group.getValue()),
                    new GroupLifetime(name),
                    Objects.requireNonNull(watches.get(name)));
            loop.add(unit.driver());
            units.put(name, unit);
        }
        GroupTable table = new GroupTable(units, catalog, kinds.keySet());
        NodeComponents parts = new NodeComponents(
                config,
                knownMembers,
                table,
                health,
                admission,
                events,
                view,
                metrics,
                threads,
                storage.log(),
                storage.snapshots(),
                metadata,
                storage.release(),
                environment);
        metadata.begin(transport::wakeup, failure -> life.fail(NodeHealth.Part.LOG, failure));
        peerAdmission.begin(parts::statuses, parts::staticGroups, parts::unplaced, () -> parts.endpoints(context));
        ShardDirectory directory = ShardDirectory.open(maker, table, requests, storage);
        life.begin(parts, keeper(maker, table, storage), directory);
        RunningNode node = new NodeRuntime(
                parts,
                loop.requests(),
                requests,
                new MetricsCollector(parts, transport, context, network),
                host,
                directory,
                network);
        loop.requests().offer(new Request.Run(() -> first.accept(node)));
        launch(threads, knownMembers, storage);
        return node;
    }

    private RequestRouter router(NodeContext context, NodeLoop loop, NodeMetadataWriter metadata) {
        RequestRouter router = new RequestRouter(
                context, requests, environment, loop.bell(), metadata.now().life());
        requests.connect(router);
        return router;
    }

    private void launch(NodeThreads threads, KnownMembers knownMembers, NodeStorage storage) {
        network.warnAboutPeers(names(knownMembers));
        String warning = ForcedRecovery.warning(storage.identity());
        if (warning != null) {
            health.warning(warning);
            LOG.log(Level.WARNING, warning);
        }
        health.security(network::warning);
        health.running();
        threads.start();
        LOG.log(
                Level.INFO,
                () -> "node " + config.node().id() + " of cluster "
                        + config.node().clusterName() + " (" + storage.cluster() + ") has started, members "
                        + names(knownMembers));
    }

    private @Nullable GroupReconciler keeper(GroupFactory maker, GroupTable table, NodeStorage storage) {
        GroupCatalog known = catalog;
        LocalGroup list = table.staticGroups().get(GroupIds.CATALOG_NAME);
        if (known == null || list == null) {
            return null;
        }
        known.begin(list.state()::members);
        return new GroupReconciler(maker, table, known, list, storage, kinds);
    }

    private NodeThreads threads(
            NodeSupervisor life, NodeLoop loop, NodeStorage storage, NodeContext context, Map<String, Integer> groups) {
        LogStore log = storage.log();
        MusterConfig.Snapshots how = config.snapshots();
        DiskSpaceMonitor diskMonitor = new DiskSpaceMonitor(storage.files(), config.storage(), health, metrics);
        LogMaintenance keeper = new LogMaintenance(storage, health, diskMonitor);
        LogWriter writer =
                new LogWriter(log, loop.events(), keeper.bell()::wake, health::room, fsync -> metrics.telemetry()
                        .fsync()
                        .time(environment::nanoTime, fsync));
        SnapshotEvents news = new SnapshotEvents(loop.events(), loop.requests(), context);
        SnapshotWorker snapshotWorker = new SnapshotWorker(
                storage.snapshots(), SnapshotWorker.pace(how.throttle()), random.nextLong() >>> 2, news);
        // A simulation must not depend on its machine.
        int processors = environment.hasSystemThreads() ? Runtime.getRuntime().availableProcessors() : 1;
        ApplierPool appliers = ApplierPool.of(groups, !kinds.isEmpty(), processors, () -> {
            ApplyProgress applyProgress = new ApplyProgress(environment::nanoTime);
            SnapshotScheduler scheduler = new SnapshotScheduler(
                    storage.snapshots(),
                    how,
                    snapshotWorker.tasks(),
                    loop.events(),
                    metrics,
                    () -> log.stats().bytes(),
                    applyProgress);
            return new Applier(
                    loop.events(), metrics, classLoader, container, storage.snapshots(), scheduler, applyProgress);
        });
        loop.serve(writer.tasks(), appliers, snapshotWorker);
        return new NodeThreads(
                environment.worker(loop, loop.bell(), e -> life.fail(NodeHealth.Part.NODE, e)),
                environment.worker(writer, writer.bell(), e -> life.fail(NodeHealth.Part.LOG, e)),
                appliers.all().stream()
                        .map(each -> environment.worker(each, each.bell(), e -> life.fail(NodeHealth.Part.APPLIER, e)))
                        .toList(),
                environment.worker(keeper, keeper.bell(), e -> life.fail(NodeHealth.Part.LOG, e)),
                environment.worker(snapshotWorker, snapshotWorker.bell(), e -> life.fail(NodeHealth.Part.LOG, e)));
    }

    private static List<String> names(KnownMembers knownMembers) {
        return knownMembers.members().values().stream().map(MemberInfo::id).toList();
    }
}
