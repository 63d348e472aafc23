package io.muster.node;

import io.muster.DeploymentRejectedException;
import io.muster.Host;
import io.muster.MusterConfig;
import io.muster.NotReadyException;
import io.muster.StorageException;
import io.muster.codes.ConfigCodes;
import io.muster.codes.NodeCodes;
import io.muster.config.ClusterKeys;
import io.muster.config.ClusterName;
import io.muster.config.NewNodeRules;
import io.muster.config.StorageKeys;
import io.muster.heap.HeapBudget;
import io.muster.internal.NodeInternals;
import io.muster.node.bootstrap.AutoRepair;
import io.muster.node.bootstrap.BootstrapHandshake;
import io.muster.node.bootstrap.ClusterFormation;
import io.muster.node.bootstrap.PeerSurvey;
import io.muster.node.bootstrap.RestoreFormation;
import io.muster.node.bootstrap.RestoredCluster;
import io.muster.node.bootstrap.StartupPhase;
import io.muster.node.call.LockedSection;
import io.muster.node.client.GroupView;
import io.muster.node.client.Watches;
import io.muster.node.clock.ServiceClock;
import io.muster.node.events.EventHub;
import io.muster.node.groups.GroupCatalog;
import io.muster.node.groups.NodeHost;
import io.muster.node.peer.NodeMetadataWriter;
import io.muster.node.peer.PeerAdmission;
import io.muster.node.release.MovedState;
import io.muster.node.release.OutlineFile;
import io.muster.node.release.StoredDataCheck;
import io.muster.node.request.NodeRequests;
import io.muster.node.storage.DevelopmentData;
import io.muster.node.storage.ForcedRecovery;
import io.muster.node.storage.GroupIds;
import io.muster.node.storage.InitialVoters;
import io.muster.node.storage.NodeStorage;
import io.muster.node.storage.OfflineDataDirectory;
import io.muster.node.storage.StagedBackup;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import io.muster.spi.CommandHandler;
import io.muster.spi.PeerExtensions;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import io.muster.spi.Telemetry;
import io.muster.status.AbandonedGroups;
import io.muster.status.CopyPause;
import io.muster.transport.HandshakePolicy;
import io.muster.transport.Transport;
import io.muster.wire.ClusterId;
import io.muster.wire.HandshakeInfo;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Collections;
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
 * Decides how a node starts, opens its storage and transport, and passes them to {@link NodeWiring}.
 *
 * <p>If a step fails, the assembly closes what it has opened.
 */
public final class NodeAssembly {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final MusterConfig config;
    private final Map<String, CommandHandler> handlers;
    private final @Nullable GroupCatalog catalog;
    private final boolean createsGroups;
    private final NodeEnvironment environment;
    private final Storage storageProvider;
    private final ContainerContext container = ContainerContext.capture();
    private final RandomGenerator random;
    private final NodeMetrics metrics;
    private final NodeRequests requests = new NodeRequests();
    private final EventHub events;
    private final NodeNetwork network;
    private final CopyPause pause = new CopyPause();
    private final ServiceClock clock;
    private final NodeHost host;
    private final NodeWiring wiring;
    private final Map<String, Watches> watches = new LinkedHashMap<>();
    private volatile AbandonedGroups abandoned = AbandonedGroups.NONE;
    private volatile @Nullable StartingNode starting;
    private boolean movedAside;
    private @Nullable StagedBackup restoring;

    public NodeAssembly(
            MusterConfig config,
            Map<String, CommandHandler> handlers,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            NodeEnvironment environment,
            Storage storageProvider) {
        this(config, handlers, kinds, schema, environment, storageProvider, PeerExtensions.NONE);
    }

    NodeAssembly(
            MusterConfig config,
            Map<String, CommandHandler> handlers,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            NodeEnvironment environment,
            Storage storageProvider,
            PeerExtensions peers) {
        this.config = config;
        this.metrics = new NodeMetrics(config, new HeapBudget(config, environment.heap(config)), this::internals);
        this.handlers = new LinkedHashMap<>(handlers);
        this.catalog = config.client() ? null : new GroupCatalog();
        this.createsGroups = !kinds.isEmpty();
        if (catalog != null) {
            this.handlers.put(GroupIds.CATALOG_NAME, catalog.handler());
        }
        this.environment = environment;
        this.storageProvider = config.client() ? Storage.STANDARD : storageProvider;
        this.random = environment.random();
        this.network = new NodeNetwork(config, schema, environment, random, peers, container);
        this.events = new EventHub(environment, container);
        ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
        this.clock = new ServiceClock(environment);
        NodePort port = new NodePort(metrics, environment, pause, clock, () -> abandoned, this::opened, this::notReady);
        this.host = new NodeHost(
                environment, classLoader, container, () -> LockedSection.forbid("a wait"), clock.groupTimes(), port);
        this.wiring = new NodeWiring(
                config,
                environment,
                random,
                new NodeWiring.Application(this.handlers, kinds, catalog, classLoader, container),
                new NodeWiring.Shared(network, host, requests, events, metrics, pause, watches));
        GroupView view = () -> NodeCodes.NOT_READY + " this node is starting";
        this.handlers.keySet().forEach(name -> watches.put(name, new Watches(name, config, environment, view)));
    }

    private NodeInternals internals() {
        return NodeInternals.of(host);
    }

    private Optional<NodePort.Opened> opened() {
        return wiring.opened();
    }

    /** Returns the refusal of the {@link StartingNode}. Only such a node can be reached before it is wired. */
    private NotReadyException notReady() {
        return Objects.requireNonNull(starting).notReady(null);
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

    NodeMetrics metrics() {
        return metrics;
    }

    EventHub events() {
        return events;
    }

    NodeEnvironment environment() {
        return environment;
    }

    /**
     * Returns each group's {@link Watches} by group name. A {@code Watches} object lets callers wait for a condition,
     * such as the election of a leader.
     */
    Map<String, Watches> watches() {
        return watches;
    }

    /** Returns the names of the static groups, which the application declares at startup. */
    Set<String> groupNames() {
        return handlers.keySet();
    }

    /** Returns whether groups can be created at run time. */
    boolean createsGroups() {
        return createsGroups;
    }

    /**
     * Starts and returns the node. If the node needs answers from its peers before it can open its log, the result is a
     * {@link StartingNode}, which completes the startup later.
     */
    public RunningNode start() {
        if (config.client()) {
            return startClient();
        }
        NewNodeRules.checkDirectory(config);
        network.checkStoredMembers(storageProvider);
        requireUnusedIfRetired();
        List<Integer> groups = GroupIds.of(handlers.keySet()).values().stream()
                .filter(id -> createsGroups || id != GroupIds.CATALOG)
                .toList();
        RestoredCluster restored = new RestoredCluster(config, InitialVoters.named(config));
        ClusterId found = NodeStorage.cluster(config, environment, storageProvider);
        ClusterName.onStart(config);
        StagedBackup backup = StagedBackup.find(config, environment, storageProvider, groups);
        restoring = backup;
        if (backup != null && !restored.restoreAtOnce(backup, found, this::survey, random)) {
            BootstrapHandshake policy =
                    new BootstrapHandshake(config.membership().votes(), environment);
            return waiting(
                    policy,
                    peers -> new RestoreFormation(restored, backup, peers, policy, network.discovery(peers), random));
        }
        ClusterId cluster = backup == null ? found : NodeStorage.cluster(config, environment, storageProvider);
        if (!cluster.known() && !formsWithoutAsking()) {
            requirePeerToJoin();
            BootstrapHandshake policy = new BootstrapHandshake(!BootstrapHandshake.joins(config), environment)
                    .withGroups(GroupIds.hash(handlers.keySet()));
            return waiting(
                    policy, transport -> new ClusterFormation(config, transport, policy, network.discovery(transport)));
        }
        if (!cluster.known() && !environment.isSimulated()) {
            ClusterName.onNewCluster(config);
        }
        NodeStorage.Origin origin = NodeStorage.Origin.bootstrapping(
                restored.voters(), config.node().clusterName());
        try {
            return form(origin.beside(establishedGroups(found)), _ -> {});
        } catch (StorageException damage) {
            OfflineDataDirectory data = repairable(damage);
            if (data == null || !cluster.known()) {
                throw damage;
            }
            return waiting(
                    BootstrapHandshake.damaged(environment),
                    transport ->
                            new AutoRepair(config, damage, data, cluster, transport, network.discovery(transport)));
        }
    }

    private void requireUnusedIfRetired() {
        for (String name : config.storage().retired()) {
            if (handlers.containsKey(name) && !name.equals(GroupIds.CATALOG_NAME)) {
                throw new DeploymentRejectedException(List.of(ConfigCodes.DATA_DIRECTORY
                        + " muster.groups.retired: this application has the group '" + name
                        + "'. Remove the name from this key, or remove the group's beans"));
            }
        }
    }

    /** Returns whether this node lists no other, or the environment starts all nodes together. */
    private boolean formsWithoutAsking() {
        return !BootstrapHandshake.joins(config)
                && InitialVoters.allNamed(config)
                && (InitialVoters.named(config).ids().size() == 1 || environment.startsNodesTogether());
    }

    /** Starts a client, which learns its cluster from the first member that it reaches. Its calls wait for that. */
    private RunningNode startClient() {
        if (createsGroups()) {
            throw new DeploymentRejectedException(
                    List.of(NodeCodes.CLIENT_WITH_GROUP_KINDS + " muster.role: a client cannot call groups that"
                            + " are created at run time. Register no kinds of groups on it, or run"
                            + " this node as a learner"));
        }
        return form(NodeStorage.Origin.joining(ClusterId.UNKNOWN), _ -> {});
    }

    /**
     * Asks each peer which cluster it belongs to, and returns the cluster ids by node id. The map is empty on a node
     * without storage. It is also empty in a simulation, where no peer can answer while this thread waits.
     */
    private Map<String, ClusterId> survey() {
        HandshakePolicy policy = new BootstrapHandshake(true, environment);
        return canSurvey() ? PeerSurvey.run(config, environment, () -> network.openOnFreePort(policy)) : Map.of();
    }

    /** Asks a member of the stored cluster which groups have begun again while this node was down. */
    private Map<Integer, Long> establishedGroups(ClusterId stored) {
        HandshakePolicy policy = new BootstrapHandshake(false, environment);
        return stored.known() && canSurvey()
                ? PeerSurvey.established(stored, config, environment, () -> network.openOnFreePort(policy))
                : Map.of();
    }

    private boolean canSurvey() {
        return environment.equals(NodeEnvironment.REAL) && config.storage().dataDirectory() != null;
    }

    private void requirePeerToJoin() {
        if (config.peers().single()) {
            throw new DeploymentRejectedException(List.of(ConfigCodes.INCONSISTENT
                    + " muster.role: a learner needs a cluster to join, but no peer is configured: list"
                    + " members in muster.peers, or set muster.discovery.dns or .file"));
        }
    }

    private RunningNode waiting(HandshakePolicy policy, Function<Transport, StartupPhase> startupPhase) {
        Transport transport = network.open(ClusterId.UNKNOWN, List.of(), policy, 0);
        StartingNode node = new StartingNode(this, transport, startupPhase.apply(transport));
        starting = node;
        return node.begin();
    }

    /**
     * Decides whether this node may automatically replace its damaged data with a copy from its peers. Returns the data
     * directory to repair, or null if an operator must handle the damage.
     */
    @SuppressWarnings("ReferenceEquality") // Storage.STANDARD is a singleton
    private @Nullable OfflineDataDirectory repairable(StorageException damage) {
        Path directory = config.storage().dataDirectory();
        boolean alone = !config.peers().discovered()
                && config.peers().list().stream()
                        .allMatch(peer -> config.node().id().equals(peer.id()));
        if (directory == null
                || alone
                || storageProvider != Storage.STANDARD
                || damage.reason() != StorageException.Reason.CORRUPT
                || config.get(ClusterKeys.PLACEMENT_ENABLED)
                || !config.membership().autopilot().repair()) {
            return null;
        }
        OfflineDataDirectory data = new OfflineDataDirectory(directory, storageProvider, environment);
        if (data.repairedBefore()) {
            LOG.log(
                    Level.ERROR,
                    () -> NodeCodes.LOG_DAMAGED + " the data of node "
                            + config.node().id()
                            + " was damaged before, and the files of that repair are still in " + directory
                            + ": check the disk. Delete them to let the node"
                            + " repair itself again");
            return null;
        }
        return data;
    }

    /**
     * Opens the storage and the transport, and starts the threads.
     *
     * @param first a callback that receives the node in the first iteration of the event loop, before any leader is
     *     announced; the callback may run before this method returns
     */
    RunningNode form(NodeStorage.Origin origin, Consumer<RunningNode> first) {
        Map<String, Integer> ids = GroupIds.of(handlers.keySet());
        NodeStorage storage = NodeStorage.open(
                config,
                origin,
                ids.values(),
                config.client() ? Set.of() : GroupIds.placed(ids, config),
                environment,
                storageProvider);
        OutlineFile outlines;
        String unfit;
        try {
            StagedBackup.discardUnused(config);
            outlines = new OutlineFile(storage);
            boolean expendable = !movedAside && DevelopmentData.isExpendable(config, storageProvider);
            unfit = checkData(storage, outlines, ids, expendable);
            if (unfit != null && !expendable) {
                throw new DeploymentRejectedException(List.of(unfit));
            }
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
        if (unfit != null) {
            storage.close();
            moveAside(unfit);
            return form(origin, first);
        }
        try {
            NodeMetadataWriter metadata = new NodeMetadataWriter(storage.metadata(), environment);
            PeerAdmission peerAdmission =
                    new PeerAdmission(config, commands(), serviceCommands(), metadata, environment);
            if (!config.client() && !config.membership().witness()) {
                MovedState build = new MovedState(config, storage, outlines, handlers, ids);
                peerAdmission.comparePlaces(build.places(), build::checkAgainst);
            }
            pause.identify(RestoredCluster.resumeCode(storage.cluster()), config.get(StorageKeys.RESTORE_RESUME));
            peerAdmission.peerRegistry().share(pause);
            clock.use(peerAdmission.clockGuard().clock());
            List<ClusterId> givenUp = new RestoredCluster(config, InitialVoters.named(config))
                    .abandoned(storage.cluster(), ForcedRecovery.givenUp(storage.identity()));
            Transport transport = network.open(
                    storage.cluster(),
                    givenUp,
                    config.client() ? peerAdmission.asClient() : peerAdmission,
                    metadata.current().incarnation());
            try {
                return wiring.wire(storage, outlines, ids, transport, peerAdmission, metadata, first);
            } catch (RuntimeException e) {
                transport.close();
                throw e;
            }
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    /** Returns why this build does not fit the stored data, or null. */
    private @Nullable String checkData(
            NodeStorage storage, OutlineFile outlines, Map<String, Integer> ids, boolean expendable) {
        MovedState places = new MovedState(config, storage, outlines, handlers, ids);
        if (restoring != null) {
            places.onRestored(restoring.description());
        }
        String problem = places.check();
        if (problem != null) {

            return problem;
        }
        abandoned = places.abandoned();
        return new StoredDataCheck(config, storage, outlines, expendable).check(handlers, ids);
    }

    private void moveAside(String reason) {
        movedAside = true;
        Path aside = DevelopmentData.moveAside(
                Objects.requireNonNull(config.storage().dataDirectory()));
        LOG.log(
                Level.WARNING,
                "this development node starts empty, and has moved its data to " + aside
                        + ". To use the data again, move it" + " back. " + reason);
    }

    private Set<Integer> serviceCommands() {
        Set<Integer> all = new TreeSet<>();
        handlers.forEach((group, handler) -> all.addAll(group.startsWith("muster-") ? handler.commands() : Set.of()));
        return all;
    }

    /**
     * Returns the ids of all state machine command types that this node can apply. Handshakes carry these ids to the
     * peers. Returns an empty set if there are too many to fit into a handshake.
     */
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
        return Collections.unmodifiableSet(all);
    }
}
