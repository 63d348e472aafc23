package io.muster.node;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.StorageException;
import io.muster.apply.Envelope;
import io.muster.apply.TypedStateMachine;
import io.muster.discovery.Discovery;
import io.muster.log.LogStore;
import io.muster.spi.CommandHandler;
import io.muster.spi.RunningNode;
import io.muster.spi.Storage;
import io.muster.transport.CannotListenException;
import io.muster.transport.DisconnectReason;
import io.muster.transport.Doorkeeper;
import io.muster.transport.LinkBounds;
import io.muster.transport.LinkTiming;
import io.muster.transport.LocalNode;
import io.muster.transport.NioTransport;
import io.muster.transport.Transport;
import io.muster.transport.TransportConfig;
import io.muster.transport.TransportStats;
import io.muster.wire.ClusterId;
import io.muster.wire.Passport;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Puts a node together, from the disk upwards, and wires its parts. Whatever was opened is closed again if a later step
 * fails.
 */
final class NodeAssembly {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final MusterConfig config;
    private final Map<String, CommandHandler> handlers;
    private final Map<String, Supplier<CommandHandler>> kinds;
    private final @Nullable Catalogue catalogue;
    private final long schema;
    private final Surroundings surroundings;
    private final Storage kept;
    private final @Nullable ClassLoader classLoader;
    private final RandomGenerator random;
    private final NodeHealth health = new NodeHealth();
    private final NodeMetrics metrics = new NodeMetrics();
    private final EventHub events;
    private final Admission admission;
    private final TickClock clock;
    private final Map<String, Watches> watches = new LinkedHashMap<>();

    /** Whose data lie where they lie by default. */
    NodeAssembly(MusterConfig config, Map<String, CommandHandler> handlers, long schema, Surroundings surroundings) {
        this(config, handlers, Map.of(), schema, surroundings, Storage.STANDARD);
    }

    NodeAssembly(
            MusterConfig config,
            Map<String, CommandHandler> handlers,
            Map<String, Supplier<CommandHandler>> kinds,
            long schema,
            Surroundings surroundings,
            Storage kept) {
        this.config = config;
        this.handlers = new LinkedHashMap<>(handlers);
        this.kinds = kinds;
        this.catalogue = kinds.isEmpty() ? null : new Catalogue();
        if (catalogue != null) {
            this.handlers.put(GroupIds.CATALOG_NAME, TypedStateMachine.of(catalogue));
        }
        this.schema = schema;
        this.surroundings = surroundings;
        this.kept = kept;
        this.random = surroundings.random();
        this.events = new EventHub(surroundings);
        this.classLoader = Thread.currentThread().getContextClassLoader();
        this.admission = new Admission(config.limits(), surroundings);
        this.clock = new TickClock(surroundings.nanoTime(), config.timing());
        Sight nothing = () -> "MUSTER-0103 this node is starting";
        this.handlers.keySet().forEach(name -> watches.put(name, new Watches(name, config, surroundings, nothing)));
    }

    MusterConfig config() {
        return config;
    }

    EventHub events() {
        return events;
    }

    Surroundings surroundings() {
        return surroundings;
    }

    /** Who waits for something, by group. */
    Map<String, Watches> watches() {
        return watches;
    }

    /** Groups that run as long as the node. */
    Set<String> groupNames() {
        return handlers.keySet();
    }

    /** Whether there may be others. */
    boolean createsGroups() {
        return catalogue != null;
    }

    /**
     * Opens everything and starts the threads, or starts to look for the founders of a cluster that is not there yet.
     */
    RunningNode start() {
        GroupIds.of(handlers.keySet());
        ClusterId cluster = NodeStorage.cluster(config, surroundings, kept);
        boolean allNamed = !Newcomer.joins(config)
                && !config.peers().discovered()
                && config.peers().list().stream().allMatch(peer -> peer.id() != null);
        if (!allNamed && !cluster.known()) {
            demandSomebodyToJoin();
            Newcomer door = new Newcomer(!Newcomer.joins(config), surroundings);
            return waiting(door, transport -> new Founding(config, transport, door, discovery(transport)));
        }
        try {
            return form(
                    NodeStorage.Origin.founding(namedFounders(), config.node().clusterName()), node -> {});
        } catch (StorageException damage) {
            StoredData data = mendable(damage);
            if (data == null || !cluster.known()) {
                throw damage;
            }
            return waiting(
                    new Newcomer(false, surroundings),
                    transport -> new Mending(config, damage, data, cluster, transport, discovery(transport)));
        }
    }

    private void demandSomebodyToJoin() {
        if (config.peers().single()) {
            throw new DeploymentRejectedException(
                    List.of("MUSTER-1509 muster.role: a learner joins a cluster, and there is nobody to ask: name some"
                            + " members in muster.peers, or set muster.discovery.dns or .file"));
        }
    }

    private RunningNode waiting(Doorkeeper door, Function<Transport, Beginning> beginning) {
        Transport transport = open(ClusterId.UNKNOWN, List.of(), door, 0);
        return new StartingNode(this, transport, beginning.apply(transport)).begin();
    }

    /** The data that the others may give to this node again; null if that is for a person to decide. */
    private @Nullable StoredData mendable(StorageException damage) {
        Path directory = config.storage().dataDirectory();
        boolean alone = !config.peers().discovered()
                && config.peers().list().stream()
                        .allMatch(peer -> config.node().id().equals(peer.id()));
        if (directory == null
                || alone
                || kept != Storage.STANDARD
                || damage.reason() != StorageException.Reason.CORRUPT
                || !config.membership().autopilot().repair()) {
            return null;
        }
        StoredData data = new StoredData(directory, kept, surroundings);
        if (data.repairedBefore()) {
            LOG.log(
                    Level.ERROR,
                    () -> "MUSTER-0203 the data of node " + config.node().id()
                            + " were damaged before, and what was put"
                            + " aside then is still in " + directory
                            + ": look at the disk. Delete it to let the node be"
                            + " repaired by itself again");
            return null;
        }
        return data;
    }

    /**
     * Opens everything and starts the threads.
     *
     * @param first gets the node in the first turn of its loop, before that tells anybody of a leader: the calling
     *     thread may come back later than that
     */
    RunningNode form(NodeStorage.Origin origin, Consumer<RunningNode> first) {
        Map<String, Integer> ids = GroupIds.of(handlers.keySet());
        NodeStorage storage = NodeStorage.open(config, origin, ids.values(), surroundings, kept);
        try {
            new FormerGroups(storage, ids.values(), createsGroups())
                    .settle(config.storage().retired(), ids.keySet());
            DiaryKeeper diary = new DiaryKeeper(storage.diary(), surroundings);
            Acquaintances acquaintances = new Acquaintances(config, commands(), diary, surroundings);
            List<ClusterId> givenUp = LastSurvivor.givenUp(storage.identity());
            Transport transport =
                    open(storage.cluster(), givenUp, acquaintances, diary.now().life());
            try {
                return wire(storage, ids, transport, acquaintances, diary, first);
            } catch (RuntimeException e) {
                transport.close();
                throw e;
            }
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    /** What this build can apply, in all groups; nothing if that is more than a handshake holds. */
    private Set<Integer> commands() {
        Set<Integer> all = new TreeSet<>();
        handlers.values().forEach(handler -> all.addAll(handler.commands()));
        if (all.size() > Passport.COMMANDS_MAX) {
            LOG.log(
                    Level.WARNING,
                    () -> "this application has " + all.size() + " commands, and more than " + Passport.COMMANDS_MAX
                            + " are not compared with those of other members: call new ones only once all run this"
                            + " version");
            return Set.of();
        }
        return all;
    }

    private VoterList namedFounders() {
        TreeSet<String> ids = new TreeSet<>();
        ids.add(config.node().id());
        for (MusterConfig.Peer peer : config.peers().list()) {
            String id = peer.id();
            if (id != null) {
                ids.add(id);
            }
        }
        return VoterList.of(ids);
    }

    /** With the number of the process as it stands in the diary, 0 if it does not. */
    private Transport open(ClusterId cluster, List<ClusterId> givenUp, Doorkeeper door, long life) {
        MusterConfig.Node node = config.node();
        long incarnation = life == 0 ? random.nextLong() | 1 : life;
        LocalNode self = new LocalNode(node.id(), cluster, givenUp, node.clusterName(), incarnation, schema);
        MusterConfig.Limits limits = config.limits();
        LinkBounds bounds = new LinkBounds(
                limits.frameSize(),
                entryBytes(),
                LinkBounds.DEFAULT.outboxBytes(),
                limits.connections(),
                LinkBounds.DEFAULT.greeting(),
                LinkBounds.DEFAULT.greetingPerAddress());
        LinkTiming timing = LinkTiming.of(
                config.timing().heartbeatInterval(), config.timing().electionTimeout(), limits.handshakeTimeout());
        try {
            return surroundings.transport(new TransportConfig(node.host(), node.port(), self, timing, bounds, door));
        } catch (CannotListenException e) {
            DeploymentRejectedException said = new DeploymentRejectedException(List.of(String.valueOf(e.getMessage())));
            said.initCause(e);
            throw said;
        }
    }

    /** Where more addresses come from, null if from nowhere. */
    @Nullable
    Discovery discovery(Transport transport) {
        MusterConfig.Peers peers = config.peers();
        String name = peers.discoveryDns();
        Path file = peers.discoveryFile();
        int port = config.node().port();
        if (file != null) {
            return Discovery.inFile(file, peers.pollInterval(), transport::wakeup);
        }
        // on a port that the system chose nobody else is to be found
        return name == null || port == 0
                ? null
                : Discovery.byName(name, port, peers.pollInterval(), surroundings.resolver(), transport::wakeup);
    }

    private int entryBytes() {
        return config.limits().commandSize() + Envelope.OVERHEAD_MAX;
    }

    private RunningNode wire(
            NodeStorage storage,
            Map<String, Integer> ids,
            Transport transport,
            Acquaintances acquaintances,
            DiaryKeeper diary,
            Consumer<RunningNode> first) {
        Roster roster = new Roster();
        AddressBook addresses = new AddressBook(roster, config, diary.now().joins());
        NodeContext context =
                new NodeContext(config, storage.cluster(), addresses, transport, acquaintances, health, metrics);
        NodeLife life = new NodeLife(context, transport, addresses, discovery(transport), health, admission, events);
        NodeLoop loop = new NodeLoop(transport, clock, life, config.limits().queue());
        NodeThreads threads = threads(life, loop, storage, context, ids.values());
        long silence = clock.silence(config.timing());
        PeerLiveness liveness = new PeerLiveness(context.self(), silence, life);
        StatusView view = new StatusView(context, liveness, clock, health, threads);
        GroupMaker maker =
                new GroupMaker(ids.size(), clock, admission, events, surroundings, random, health, context, loop, view);
        Map<String, LocalGroup> units = new LinkedHashMap<>();
        for (Map.Entry<String, Integer> group : ids.entrySet()) {
            String name = group.getKey();
            LocalGroup unit = maker.make(
                    name,
                    group.getValue(),
                    handlers.getOrDefault(name, CommandHandler.NONE),
                    storage.restored(group.getValue()),
                    new Tenure(name),
                    Objects.requireNonNull(watches.get(name)));
            loop.add(unit.driver());
            units.put(name, unit);
        }
        GroupTable table = new GroupTable(units, catalogue, kinds.keySet());
        NodeParts parts = new NodeParts(
                config,
                roster,
                table,
                health,
                admission,
                events,
                view,
                metrics,
                threads,
                storage.log(),
                diary,
                storage.letGo(),
                gauges(transport, liveness),
                surroundings);
        diary.begin(transport::wakeup, failure -> life.fail(NodeHealth.Part.LOG, failure));
        acquaintances.begin(parts::statuses, parts::lasting, () -> parts.endpoints(context));
        life.begin(parts, liveness, keeper(maker, table, storage));
        RunningNode node = new NodeRuntime(parts, loop.requests());
        loop.requests().offer(new Request.Run(() -> first.accept(node)));
        launch(threads, roster, storage);
        return node;
    }

    private void launch(NodeThreads threads, Roster roster, NodeStorage storage) {
        warnAboutPeers(roster);
        String warning = LastSurvivor.warning(storage.identity());
        if (warning != null) {
            health.warning(warning);
            LOG.log(Level.WARNING, warning);
        }
        health.running();
        threads.start();
        LOG.log(
                Level.INFO,
                () -> "node " + config.node().id() + " of cluster "
                        + config.node().clusterName() + " (" + storage.cluster() + ") has started, members "
                        + names(roster));
    }

    private @Nullable GroupKeeper keeper(GroupMaker maker, GroupTable table, NodeStorage storage) {
        Catalogue known = catalogue;
        LocalGroup list = table.lasting().get(GroupIds.CATALOG_NAME);
        if (known == null || list == null) {
            return null;
        }
        known.begin(list.state()::members);
        return new GroupKeeper(maker, table, known, list, storage, kinds);
    }

    private NodeThreads threads(
            NodeLife life, NodeLoop loop, NodeStorage storage, NodeContext context, Collection<Integer> groups) {
        LogStore log = storage.log();
        MusterConfig.Snapshots how = config.snapshots();
        Watermark watermark = new Watermark(storage.files(), config.storage(), health, metrics);
        Housekeeper keeper = new Housekeeper(log, health, watermark);
        LogWriter writer = new LogWriter(log, loop.events(), keeper.bell()::wake, health::room);
        CourierNews news = new CourierNews(loop.events(), loop.requests(), context);
        SnapshotCourier courier = new SnapshotCourier(
                storage.snapshots(), SnapshotCourier.pace(how.throttle()), random.nextLong() >>> 2, news);
        List<Applier> appliers = new ArrayList<>();
        for (int left = Appliers.needed(groups.size(), !kinds.isEmpty()); left > 0; left--) {
            Pulse pulse = new Pulse(surroundings::nanoTime);
            SnapshotTaker taker = new SnapshotTaker(
                    storage.snapshots(),
                    how,
                    courier.tasks(),
                    loop.events(),
                    metrics,
                    () -> log.stats().bytes(),
                    pulse);
            appliers.add(new Applier(loop.events(), metrics, classLoader, storage.snapshots(), taker, pulse));
        }
        loop.serve(writer.tasks(), Appliers.of(appliers, groups), courier);
        return new NodeThreads(
                surroundings.worker(loop, loop.bell(), e -> life.fail(NodeHealth.Part.NODE, e)),
                surroundings.worker(writer, writer.bell(), e -> life.fail(NodeHealth.Part.LOG, e)),
                appliers.stream()
                        .map(each -> surroundings.worker(each, each.bell(), e -> life.fail(NodeHealth.Part.APPLIER, e)))
                        .toList(),
                surroundings.worker(keeper, keeper.bell(), e -> life.fail(NodeHealth.Part.LOG, e)),
                surroundings.worker(courier, courier.bell(), e -> life.fail(NodeHealth.Part.LOG, e)));
    }

    /**
     * A later edit of the peer list gives addresses; who votes does not change by it, and whoever edits it must know.
     */
    private void warnAboutPeers(Roster roster) {
        TreeSet<String> named = new TreeSet<>();
        for (MusterConfig.Peer peer : config.peers().list()) {
            String id = peer.id();
            if (id != null) {
                named.add(id);
            }
        }
        named.add(config.node().id());
        TreeSet<String> members = new TreeSet<>(names(roster));
        boolean names = config.peers().list().stream().anyMatch(peer -> peer.id() != null);
        if (names && !members.isEmpty() && !named.equals(members)) {
            LOG.log(
                    Level.WARNING,
                    () -> "MUSTER-0602 muster.peers names " + named + ", but the members of this cluster are " + members
                            + ": the list only gives addresses, it never changes who is a member");
        }
    }

    private static List<String> names(Roster roster) {
        return roster.members().values().stream().map(Profile::id).toList();
    }

    private static Map<String, LongSupplier> gauges(Transport transport, PeerLiveness liveness) {
        Map<String, LongSupplier> gauges = new TreeMap<>();
        gauges.put("muster_members_healthy", liveness::reached);
        if (transport instanceof NioTransport sockets) {
            TransportStats stats = sockets.stats();
            gauges.put("muster_transport_connections", stats::open);
            gauges.put(
                    "muster_transport_messages_total{dir=\"in\",lane=\"control\"}",
                    () -> stats.count(TransportStats.Counter.MESSAGES_IN));
            gauges.put(
                    "muster_transport_messages_total{dir=\"out\",lane=\"control\"}",
                    () -> stats.count(TransportStats.Counter.MESSAGES_OUT));
            gauges.put(
                    "muster_transport_messages_total{dir=\"in\",lane=\"bulk\"}",
                    () -> stats.count(TransportStats.Counter.CALLS_IN));
            gauges.put(
                    "muster_transport_messages_total{dir=\"out\",lane=\"bulk\"}",
                    () -> stats.count(TransportStats.Counter.CALLS_OUT));
            gauges.put("muster_transport_bytes_total{dir=\"in\"}", () -> stats.count(TransportStats.Counter.BYTES_IN));
            gauges.put(
                    "muster_transport_bytes_total{dir=\"out\"}", () -> stats.count(TransportStats.Counter.BYTES_OUT));
            for (TransportStats.Counter counter : List.of(
                    TransportStats.Counter.ACCEPTED,
                    TransportStats.Counter.ESTABLISHED,
                    TransportStats.Counter.DROPPED_UNCONNECTED,
                    TransportStats.Counter.DROPPED_FULL,
                    TransportStats.Counter.DROPPED_TOO_LARGE,
                    TransportStats.Counter.PAUSED,
                    TransportStats.Counter.ACCEPT_FAILURES)) {
                String name = counter.name().toLowerCase(Locale.ROOT);
                gauges.put("muster_transport_" + name + "_total", () -> stats.count(counter));
            }
            for (DisconnectReason reason : DisconnectReason.values()) {
                String label = "{reason=\"" + reason.name().toLowerCase(Locale.ROOT) + "\"}";
                gauges.put("muster_transport_disconnects_total" + label, () -> stats.disconnects(reason));
                gauges.put("muster_handshake_refused_total" + label, () -> stats.refusals(reason));
            }
        }
        return gauges;
    }
}
