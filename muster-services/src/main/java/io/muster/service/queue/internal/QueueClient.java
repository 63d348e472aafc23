package io.muster.service.queue.internal;

import io.muster.Consistency;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.config.CountLimits.Limit;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Names;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WriteOutcomes;
import io.muster.service.queue.QueueLimits;
import io.muster.service.queue.QueueStatus;
import io.muster.service.queue.Queues;
import io.muster.service.sharding.internal.PartClient;
import io.muster.service.sharding.internal.PartLogic;
import io.muster.service.sharding.internal.ShardId;
import io.muster.service.sharding.internal.ShardLayout;
import io.muster.service.sharding.internal.ShardModule;
import io.muster.service.sharding.internal.ShardPart;
import io.muster.service.sharding.internal.ShardQuery;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Implements {@link Queues}, and decides whether a queue has room for new work. This class is thread-safe. */
public final class QueueClient implements Queues {
    private static final Limit QUEUES =
            new Limit("queues of a shard", QueueState.QUEUES_MAX, true, "delete queues, or use queue keys for tenants");
    private static final ShardQuery<String, QueueState.Settings> SETTINGS =
            ShardQuery.of(QueueState.PART, "settings", String.class, QueueState.Settings.class, QueueState::settings);
    private static final ShardQuery<Boolean, QueueNames> NAMES = ShardQuery.of(
            QueueState.PART, "names", Boolean.class, QueueNames.class, (state, _) -> new QueueNames(state.queues()));

    private static final ShardQuery<Claim, HeldSlots> HELD = ShardQuery.of(
            QueueState.PART,
            "held",
            Claim.class,
            HeldSlots.class,
            (state, claim) -> state.held(claim.queue()).stream()
                    .filter(held -> held.key() == null || held.key().equals(claim.key()))
                    .findFirst()
                    .orElse(null));

    private final PartClient<QueueState, QueueCommand, QueueCommand.Reply> client;
    private final QueueConfig config;
    private final ShardQuery<String, TicketTable.Load> load;
    private final QueueGauges gauges;
    private final Map<String, Room> rooms = new ConcurrentHashMap<>();

    record QueueNames(List<String> names) {}

    /** How much more work this node admits to a queue without counting the backlog again, and until when. */
    private record Room(AtomicLong left, long until) {}

    /** Starts the queues of a node, whose tickets are in the given part. */
    public <P extends PartLogic<?, ?> & TicketTable.Owner> QueueClient(
            ShardModule shards, QueueConfig config, ShardPart<P, ?, ?> work) {
        this.client = shards.client(QueueState.PART);
        this.config = config;
        this.load = ShardQuery.of(
                work,
                "queue-load",
                String.class,
                TicketTable.Load.class,
                (state, queue) -> state.tickets().load(queue));
        List.of(SETTINGS, NAMES, HELD, load).forEach(client::serve);
        this.gauges = new QueueGauges(
                client,
                load,
                ShardQuery.of(
                        work,
                        "queues",
                        Boolean.class,
                        QueueNames.class,
                        (state, _) -> new QueueNames(state.tickets().queues())),
                config.limits().keySet());
        ShardLayout layout = client.layout();
        NodeInternals.of(client.node())
                .limits()
                .watchEach(
                        QUEUES,
                        () -> layout.all().stream().collect(Collectors.toMap(ShardId::name, shard ->
                                (int) client.peek(shard, QueueState::defined))));
        shards.lead(QueueState.PART, leader -> {
            Map<String, QueueLimits> own = new TreeMap<>(config.limits());
            own.keySet().removeIf(queue -> !home(layout, queue).equals(leader.shard()));
            return new QueueWorker(leader, own);
        });
    }

    /** Returns the slots for which work waits, of the queues whose home is a local shard. */
    public List<HeldSlots> heldIn(ShardId home) {
        return client.examine(
                        home,
                        state -> state.queues().stream()
                                .flatMap(queue -> state.held(queue).stream())
                                .toList())
                .orElse(List.of());
    }

    /** Returns the slots for which a claim waits, or null if it waits for a rate or the end of a pause. */
    public @Nullable HeldSlots holding(Claim claim) {
        return client.read(claim.homeShard(), Consistency.LOCAL, HELD, claim);
    }

    /** Ends the thread of the metrics. */
    public void stop() {
        gauges.stop();
    }

    private static ShardId home(ShardLayout layout, String queue) {
        return layout.locate(ShardId.DEFAULT_GROUP, Claim.HOME_TYPE, queue);
    }

    /** Returns the shard that grants the permits of a queue. */
    public ShardId home(String queue) {
        return home(client.layout(), queue);
    }

    /**
     * Checks that a queue exists and has room. Concurrent callers can exceed the capacity by what they add.
     *
     * @throws OverloadedException if it has no room
     */
    public void checkRoom(String queue, int more) {
        Host host = client.node().host();
        Room room = rooms.get(queue);
        if (room != null
                && Waits.left(host, room.until()).isPositive()
                && room.left().addAndGet(-more) >= 0) {
            return;
        }
        int capacity = require(queue).limits().capacity();
        // Also check the size limit of the queue's home shard, where each queue key with waiting work takes space.
        client.checkRoom(home(queue), 0);
        long left = capacity - load(queue).waiting() - more;
        if (left < 0) {
            throw new OverloadedException(limitOf(queue) + " (capacity " + capacity + ")", Driver.IDLE, null);
        }
        // Other nodes admit work too, so this node caches only 1 % of the free capacity, and only if that is large.
        rooms.put(queue, new Room(new AtomicLong(left < 10_000 ? 0 : left / 100), Waits.deadline(host, Driver.IDLE)));
    }

    private static String limitOf(String queue) {
        return "queue '" + queue + "'";
    }

    /** Returns whether a failure says that a queue is full or does not exist. */
    public static boolean isRefusalBy(String queue, MusterException failure) {
        return failure instanceof OverloadedException full
                ? full.limit().startsWith(limitOf(queue))
                : failure.code().equals(ServiceCodes.NO_SUCH_QUEUE);
    }

    private QueueState.Settings require(String queue) {
        QueueState.Settings settings = settings(queue);
        if (settings == null) {
            throw unknown(queue);
        }
        return settings;
    }

    /**
     * Returns the stored settings of a queue, or else this node's configured ones, which the leader of the home shard
     * may not have stored yet.
     */
    private QueueState.@Nullable Settings settings(String queue) {
        QueueState.Settings stored =
                client.read(home(Names.checkQueue(queue)), Consistency.LINEARIZABLE, SETTINGS, queue);
        QueueLimits configured = config.limits().get(queue);
        return stored != null || configured == null ? stored : new QueueState.Settings(configured, null, false);
    }

    private TicketTable.Load load(String queue) {
        TicketTable.Load sum = TicketTable.Load.NONE;
        for (ShardId shard : client.layout().of(ShardId.DEFAULT_GROUP)) {
            sum = sum.plus(Objects.requireNonNull(client.read(shard, Consistency.LINEARIZABLE, load, queue)));
        }
        return sum;
    }

    private static ServiceException unknown(String queue) {
        return new ServiceException(
                ServiceCodes.NO_SUCH_QUEUE,
                ServiceException.Reason.NOT_FOUND,
                "there is no queue '" + queue + "': set muster.queue." + queue
                        + ".concurrency on all nodes, or call Queues.setLimits");
    }

    @Override
    public List<QueueStatus> list() {
        Set<String> names = new TreeSet<>(config.limits().keySet());
        for (ShardId shard : client.layout().of(ShardId.DEFAULT_GROUP)) {
            names.addAll(Objects.requireNonNull(client.read(shard, Consistency.LINEARIZABLE, NAMES, true))
                    .names());
        }
        return names.stream().map(this::describe).toList();
    }

    @Override
    public QueueStatus status(String name) {
        QueueStatus status = describe(name);
        if (status.limits().isEmpty() && status.waiting() + status.running() == 0) {
            throw unknown(name);
        }
        return status;
    }

    private QueueStatus describe(String name) {
        QueueState.Settings settings = settings(name);
        TicketTable.Load work = load(name);
        return new QueueStatus(
                name,
                Optional.ofNullable(settings).map(QueueState.Settings::limits),
                settings != null && settings.overriding() != null,
                settings != null && settings.paused(),
                work.waiting(),
                work.running(),
                work.waiting() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(work.oldest())));
    }

    @Override
    public void setLimits(String name, QueueLimits limits) {
        call(name, new QueueCommand.SetLimits(name, Objects.requireNonNull(limits, "limits")));
    }

    @Override
    public void resetLimits(String name) {
        call(name, new QueueCommand.SetLimits(name, null));
    }

    @Override
    public void pause(String name) {
        call(name, new QueueCommand.Pause(name, true));
    }

    @Override
    public void resume(String name) {
        call(name, new QueueCommand.Pause(name, false));
    }

    @Override
    public void delete(String name) {
        TicketTable.Load work = load(Names.checkQueue(name));
        if (work.waiting() + work.running() > 0) {
            throw inUse(name);
        }
        call(name, new QueueCommand.Delete(name));
    }

    private static ServiceException inUse(String queue) {
        return conflict("the queue '" + queue + "' has work: wait for its end, or cancel it");
    }

    private static ServiceException conflict(String text) {
        return new ServiceException(ServiceCodes.QUEUE_CONFLICT, ServiceException.Reason.CONFLICT, text);
    }

    private void call(String queue, QueueCommand command) {
        RequestKey.refuse("a change to the settings of queue '" + queue + "'");
        WriteOutcomes.run(() -> send(queue, command));
    }

    private void send(String queue, QueueCommand command) {
        ShardId home = home(Names.checkQueue(queue));
        QueueCommand.Reply reply = client.call(home, command, client.options());
        QueueLimits configured = config.limits().get(queue);
        if (reply == QueueCommand.Reply.UNKNOWN && configured != null) {
            client.call(home, new QueueCommand.Configure(queue, configured), client.options());
            reply = client.call(home, command, client.options());
        }
        rooms.remove(queue);
        switch (reply) {
            case OK -> {}
            case UNKNOWN -> throw unknown(queue);
            case IN_USE -> throw inUse(queue);
            case TOO_MANY ->
                throw conflict(home.name() + " has " + QueueState.QUEUES_MAX
                        + " queues: delete one, or use queue keys for tenants instead of a queue for each");
        }
    }
}
