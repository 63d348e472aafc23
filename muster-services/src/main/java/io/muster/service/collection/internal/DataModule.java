package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
import io.muster.service.collection.ClusterBarrier;
import io.muster.service.collection.ClusterLatch;
import io.muster.service.collection.IdSequence;
import io.muster.service.collection.ReplicatedCollections;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.collection.ReplicatedList;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedMultimap;
import io.muster.service.collection.ReplicatedObject;
import io.muster.service.collection.ReplicatedOnce;
import io.muster.service.collection.ReplicatedPriorityQueue;
import io.muster.service.collection.ReplicatedQueue;
import io.muster.service.collection.ReplicatedRef;
import io.muster.service.collection.ReplicatedSet;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Names;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceModule;
import io.muster.service.internal.ServiceState;
import io.muster.service.internal.SizeLimit;
import io.muster.service.internal.TimerDriver;
import io.muster.service.internal.builds.StoredPlace;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.stalls.Stalls;
import io.muster.spi.CommandHandler;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the group {@code muster-data} and implements {@link ReplicatedCollections} on it. */
public final class DataModule implements ServiceModule, ReplicatedCollections {
    private final DataState state = new DataState();
    private final ServiceState<DataCommand, DataReply> handler =
            new ServiceState<>("collections", DataCommand.class, DataReply.class, state);
    private final CollectionTypes types;
    private final Stalls stalls;
    private final Function<MusterNode, Map<String, List<String>>> ownClaims;
    private volatile @Nullable Running running;

    private record Running(
            ServiceGroup<DataCommand, DataReply> group,
            DataSpace space,
            DataReads reads,
            TimerDriver timers,
            Waiters waiters,
            Runnable unsubscribe,
            CollectionGauges gauges,
            ClaimGuard guard) {}

    /** Creates the module of one node. */
    public DataModule(Stalls stalls) {
        this(stalls, node -> node.claims(node.id()));
    }

    /**
     * Creates a module that gets the node's claims from {@code ownClaims}, for simulated nodes, which have no tickets.
     */
    DataModule(Stalls stalls, Function<MusterNode, Map<String, List<String>>> ownClaims) {
        this.stalls = stalls;
        this.types = new CollectionTypes(stalls.waiting());
        this.ownClaims = ownClaims;
    }

    @Override
    public Map<String, CommandHandler> handlers() {
        return Map.of(DataState.GROUP, handler);
    }

    @Override
    public void start(MusterNode node) {
        ServiceGroup<DataCommand, DataReply> group =
                new ServiceGroup<>(node, DataState.GROUP, handler, DataCommand.Upgrade::new);
        SizeLimit limit = new SizeLimit(
                node, DataState.GROUP, "collections", ServiceKeys.COLLECTIONS_MAX_BYTES, state.table()::bytes);
        if (!group.onClient()) {
            node.telemetry().gauge("muster_collections_bytes", state.table()::bytes);
            state.restrictions().watch(NodeInternals.of(node).limits());
        }
        DataReads reads = new DataReads(group, state.table(), state.restrictions());
        Waiters waiters = new Waiters(node, state.table(), group.onClient() ? reads : null);
        Consumer<Object> onNotice = notice -> {
            waiters.onNotice(notice);
            reads.onNotice(notice);
        };
        Runnable onReset = () -> {
            waiters.wakeAll();
            reads.feed().reset();
        };
        running = new Running(
                group,
                new DataSpace(group, state.table(), limit),
                reads,
                TimerDriver.start(group, new DataCommand.Tick(), DataCommand.SetClock::new, stalls.timersOf(group)),
                waiters,
                node.host().system().withCallbacks(() -> group.subscribe(onNotice, onReset)),
                new CollectionGauges(node.telemetry(), state.table()),
                new ClaimGuard(group, state.restrictions(), () -> ownClaims.apply(node)));
    }

    private Running running() {
        return Objects.requireNonNull(running, "the collections have not started");
    }

    @Override
    public void stop() {
        running().timers().stop();
        running().waiters().stop();
        running().reads().feed().stop();
        running().unsubscribe().run();
    }

    /**
     * Records the type of a collection that the application may open later, so that operators can see its values, and
     * a changed type is found at the start.
     */
    public void declare(String name, Type type) {
        CollectionTypes.Shape shape = types.shape(type);
        types.declare(name, () -> shape);
        tryOut(name, shape.check().of(name, shape.type()));
    }

    private void tryOut(String name, TypeCheck check) {
        Running now = running;
        StoredPlace place = check.place();
        if (place != null && now != null && !now.group().onClient()) {
            check.builds().tryOut(place, () -> decoders(name));
        }
    }

    /** Captures the entries of a collection for decoding. Restrictions do not apply, as no caller gets a value. */
    private Stream<Runnable> decoders(String name) {
        ServiceGroup<DataCommand, DataReply> group = running().group();
        Optional<CollectionLines> lines = group.group()
                .read(Consistency.LINEARIZABLE, group.options().timeout(), () -> {
                    var contents = new CollectionContents(state.table(), types, LogClock.now(group.host()), _ -> {});
                    return contents.info(name).map(contents::all);
                });
        return lines.map(CollectionLines::decoders).orElseGet(Stream::empty);
    }

    /** Runs a query on this node's replica, while no command is applied. */
    public <T> T inspect(Consistency level, Duration timeout, Function<CollectionContents, T> query) {
        return running()
                .group()
                .group()
                .read(
                        level,
                        timeout,
                        () -> query.apply(
                                contentsOf(state, LogClock.now(running().group().host()))));
    }

    /**
     * Returns the contents of a state, read with the classes and the claims of this node.
     *
     * @param now the log time at which entries count as expired
     */
    CollectionContents contentsOf(DataState other, Instant now) {
        return new CollectionContents(other.table(), types, now, name -> {
            running().guard().check(name);
            running().guard().require(name, other.restrictions().of(name));
        });
    }

    /** Returns the past of the collections, if this node's claims allow it to read the named one. */
    public CollectionHistory history(String name) {
        running().guard().check(name);
        return new CollectionHistory(this, types);
    }

    /** Returns an administrator's access to the entries of a map or set. */
    public MapCorrection correct(String name) {
        CollectionTypes.Shape shape = shapeOf(name, "");
        return new MapCorrection(access(name, shape), shape);
    }

    /**
     * Returns the target of an import into any kind of collection.
     *
     * @param exported the type that an export gives the collection, or the empty string
     */
    public CollectionImport importInto(String name, String exported) {
        CollectionTypes.Shape shape = shapeOf(name, exported);
        return new CollectionImport(access(name, shape), shape);
    }

    private CollectionTypes.Shape shapeOf(String name, String exported) {
        return running()
                .group()
                .read(() -> {
                    String stored = state.table().type(name);
                    return Optional.ofNullable(types.find(name, stored))
                            .or(() -> types.known(stored == null ? exported : stored));
                })
                .orElseThrow(() -> CollectionContents.unknownClasses(name));
    }

    private DataAccess access(String name, CollectionTypes.Shape shape) {
        return new DataAccess(
                running().group(),
                state.table(),
                running().reads(),
                running().waiters(),
                running().guard(),
                running().space(),
                Names.check("collection", name),
                shape.type(),
                shape.check().of(name, shape.type()),
                Consistency.LINEARIZABLE,
                true,
                DataAccess.UNBOUNDED);
    }

    private ReplicatedObject<?> view(String name, CollectionTypes.Shape shape) {
        DataAccess access = access(name, shape);
        ReplicatedObject<?> view = shape.view().apply(access);
        types.declare(name, () -> shape);
        tryOut(name, access.stored());
        if (!running().group().onClient()) {
            running().gauges().add(view);
        }
        return view;
    }

    @Override
    public ReplicatedObject<?> of(String name, Type type) {
        return view(name, types.shape(type));
    }

    @Override
    @SuppressWarnings("unchecked") // built from these classes
    public <K, V> ReplicatedMap<K, V> map(String name, Class<K> keyType, Class<V> valueType) {
        return (ReplicatedMap<K, V>) view(name, types.shape(ReplicatedMap.class, keyType, valueType));
    }

    @Override
    @SuppressWarnings("unchecked") // built from this class
    public <E> ReplicatedSet<E> set(String name, Class<E> elementType) {
        return (ReplicatedSet<E>) view(name, types.shape(ReplicatedSet.class, elementType));
    }

    @Override
    @SuppressWarnings("unchecked") // built from this class
    public <E> ReplicatedList<E> list(String name, Class<E> elementType) {
        return (ReplicatedList<E>) view(name, types.shape(ReplicatedList.class, elementType));
    }

    @Override
    @SuppressWarnings("unchecked") // built from these classes
    public <K, V> ReplicatedPriorityQueue<K, V> priorityQueue(String name, Class<K> keyType, Class<V> valueType) {
        return (ReplicatedPriorityQueue<K, V>)
                view(name, types.shape(ReplicatedPriorityQueue.class, keyType, valueType));
    }

    @Override
    @SuppressWarnings("unchecked") // built from this class
    public <T> ReplicatedRef<T> ref(String name, Class<T> type) {
        return (ReplicatedRef<T>) view(name, types.shape(ReplicatedRef.class, type));
    }

    @Override
    @SuppressWarnings("unchecked") // built from this class
    public <T> ReplicatedOnce<T> once(String name, Class<T> type) {
        return (ReplicatedOnce<T>) view(name, types.shape(ReplicatedOnce.class, type));
    }

    @Override
    public ReplicatedCounter counter(String name) {
        return (ReplicatedCounter) of(name, ReplicatedCounter.class);
    }

    @Override
    @SuppressWarnings("unchecked") // built from this class
    public <E> ReplicatedQueue<E> queue(String name, Class<E> elementType) {
        return (ReplicatedQueue<E>) view(name, types.shape(ReplicatedQueue.class, elementType));
    }

    @Override
    @SuppressWarnings("unchecked") // built from these classes
    public <K, V> ReplicatedMultimap<K, V> multimap(String name, Class<K> keyType, Class<V> valueType) {
        return (ReplicatedMultimap<K, V>) view(name, types.shape(ReplicatedMultimap.class, keyType, valueType));
    }

    @Override
    public ClusterLatch latch(String name) {
        return (ClusterLatch) of(name, ClusterLatch.class);
    }

    @Override
    public ClusterBarrier barrier(String name) {
        return (ClusterBarrier) of(name, ClusterBarrier.class);
    }

    @Override
    public IdSequence idSequence(String name) {
        return (IdSequence) of(name, IdSequence.class);
    }

    @Override
    public void delete(String name) {
        write(new DataCommand.Delete(Names.check("collection", name)));
    }

    private void write(DataCommand.Named command) {
        var options = running().group().options();
        RequestKey.write(
                "a change to '" + command.name() + "'",
                null,
                key -> running().guard().write(command, options.withIdempotencyKey(key)));
    }

    @Override
    public void restrict(String name, String claim, String value) {
        RequestKey.refuse("ReplicatedCollections.restrict");
        var required = new Restrictions.Claim(Names.check("claim", claim), Names.check("claim's value", value));
        running().guard().restrict(Names.check("collection", name), required);
    }

    @Override
    public void unrestrict(String name) {
        RequestKey.refuse("ReplicatedCollections.unrestrict");
        // Skips the command if there is no restriction, because it would needlessly raise the command level.
        if (!restrictions(name).isEmpty()) {
            write(new DataCommand.Restrict(name, null));
        }
    }

    @Override
    public Map<String, List<String>> restrictions(String name) {
        return running().guard().current(Names.check("collection", name)).stream()
                .collect(Collectors.groupingBy(
                        Restrictions.Claim::name,
                        TreeMap::new,
                        Collectors.mapping(Restrictions.Claim::value, Collectors.toList())));
    }
}
