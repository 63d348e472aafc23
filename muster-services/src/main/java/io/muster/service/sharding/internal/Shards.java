package io.muster.service.sharding.internal;

import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.GroupException;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.ReadTimeoutException;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.codes.ServiceCodes;
import io.muster.config.ClusterKeys;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Members;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceState;
import io.muster.service.internal.SizeLimit;
import io.muster.service.internal.TimerDriver;
import io.muster.service.internal.Waits;
import io.muster.service.internal.Wakeup;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.stalls.Stalls;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This node's access to all shards. No other class reads a replica or subscribes to one. Writes work from any node;
 * on a client, and where a shard is placed on other nodes, only {@link ShardQueries} can read it. This class is
 * thread-safe.
 */
final class Shards {
    private static final Duration POLL = Duration.ofMillis(20);

    private static final ShardQuery<Boolean, Integer> RECORDED =
            ShardQuery.ofState("shard", "count", Boolean.class, Integer.class, (state, _) -> state.shards());

    private final MusterNode node;
    private final DeletionMarks deletions = new DeletionMarks(this);
    private final ShardLayout layout;

    private final FullShards full;
    private final ShardQuery<String, Bytes> storedReply;
    private final WriteOptions options;
    private final Map<ShardId, Replica> replicas = new HashMap<>();
    private final Set<ShardId> replayed = ConcurrentHashMap.newKeySet();
    private final Set<String> verified = ConcurrentHashMap.newKeySet();

    private final Map<String, Integer> counts = new ConcurrentHashMap<>();
    private final Map<ShardId, Size> sizes = new ConcurrentHashMap<>();
    private final boolean placed;
    private final boolean client;
    private final ShardQueries queries;
    private final ShardUsages usages;
    private final ShardQuery<Boolean, Long> charged;
    private volatile boolean stopping;

    /** The cached size of a shard that only other nodes hold, and the monotonic time at which it expires. */
    private record Size(long bytes, long until) {}

    private record Replica(
            ShardState state,
            ShardSpace space,
            ServiceGroup<ShardCommand, ShardReply> group,
            Map<ShardState.ForCallers, List<Wakeup>> callers) {}

    Shards(MusterNode node, ShardLayout layout) {
        this.node = node;
        this.layout = layout;
        this.options = WriteOptions.of(node.config().calls().writeTimeout());
        this.placed = node.config().get(ClusterKeys.PLACEMENT_ENABLED);
        this.client = node.config().client();
        this.queries = new ShardQueries(node, this);
        queries.serve(RECORDED);
        this.usages = new ShardUsages(this);
        this.charged = ShardQuery.ofState("shard", "bytes", Boolean.class, Long.class, (state, _) -> charged(state));
        queries.serve(charged);
        this.full = new FullShards(this);
        this.storedReply = ShardQuery.ofState(
                "shard",
                "reply",
                String.class,
                Bytes.class,
                (state, key) -> ServiceGroup.localReply(node, state.id().name(), key));
        queries.serve(storedReply);
    }

    private ShardCommand upgrade() {
        // The next leader logs its own setting. Until then, a client's must not evict results.
        return new ShardCommand.Upgrade(
                Levels.FLOOR,
                client || keepsResults(),
                Bytes.of(NodeInternals.of(node).newSecret()));
    }

    /** Raises a shard that this node leads to the newest command level, once all members support it. */
    void reachNewest(ShardId id) {
        replica(id).group().reachNewest(new ShardCommand.Upgrade(Levels.KEPT_RETENTIONS));
    }

    boolean stopping() {
        return stopping;
    }

    void beginStop() {
        stopping = true;
    }

    /** Returns whether placement is enabled, so that a shard may have replicas on only some of the nodes. */
    boolean placed() {
        return placed;
    }

    /** Returns whether this node serves a shard from its own replica. */
    boolean holds(ShardId id) {
        return !client && (!placed || replica(id).group().group().isLocal());
    }

    ShardUsages usages() {
        return usages;
    }

    /** Returns whether this node, as a leader, lets a full shard refuse work instead of evicting results. */
    boolean keepsResults() {
        return node.config().get(ServiceKeys.WORKFLOW_WHEN_FULL).equals("refuse");
    }

    ShardQueries queries() {
        return queries;
    }

    /** Returns the name of the group that has all members of the cluster. */
    String clusterGroup() {
        return Members.clusterGroup(node);
    }

    /** Runs a query on this node's replica as it is, or returns the fallback if there is none. */
    <T> T peek(ShardId id, Function<ShardState, T> query, T fallback) {
        try {
            return holds(id) ? local(id, query) : fallback;
        } catch (GroupException dropped) {
            return fallback;
        }
    }

    /**
     * Returns whether a shard has room for {@code more} bytes. A size from another node is cached for a second, and
     * reused only if it leaves room.
     */
    boolean hasRoom(ShardId id, long more, Duration limit) {
        long maxBytes = limit(id).ceiling();
        boolean holds = holds(id);
        // Try the total size first: it is an upper bound of ShardUsage.charged(), and much cheaper to compute.
        if (holds && peek(id, ShardState::bytes, Long.MAX_VALUE) <= maxBytes(id) - Math.max(0, more)) {
            return true;
        }
        Size known = holds ? null : sizes.get(id);
        if (known != null
                && known.bytes() + more <= maxBytes
                && Waits.left(node.host(), known.until()).isPositive()) {
            return true;
        }
        long bytes = Objects.requireNonNull(queries.read(id, Consistency.LOCAL, charged, true, limit));
        if (!holds) {
            sizes.put(id, new Size(bytes, Waits.deadline(node.host(), Driver.IDLE)));
        }
        return bytes + more <= maxBytes || (holds && leadingTerm(id) == 0 && hasRoomAfterCatchUp(id, more));
    }

    /**
     * Checks the room with a linearizable read. A follower may not have applied the entry with which its caller has
     * just freed space.
     */
    private boolean hasRoomAfterCatchUp(ShardId id, long more) {
        Replica replica = replica(id);
        try {
            return replica.group().group().read(Consistency.LINEARIZABLE, Driver.IDLE, () -> charged(replica.state()))
                            + more
                    <= limit(id).ceiling();
        } catch (MusterException noQuorum) {
            return false;
        }
    }

    /** Adds a shard, before this object is shared. */
    void add(ShardId id, ShardState state, ServiceState<ShardCommand, ShardReply> handler) {
        ServiceGroup<ShardCommand, ShardReply> group = new ServiceGroup<>(node, id.name(), handler, this::upgrade);
        group.findStoredReplies(key -> queries.read(
                id,
                Consistency.LINEARIZABLE,
                storedReply,
                key,
                node.config().calls().readTimeout()));
        replicas.put(id, new Replica(state, new ShardSpace(this, state), group, new ConcurrentHashMap<>()));
    }

    /** Returns the node. */
    MusterNode node() {
        return node;
    }

    /** Returns the shard groups. */
    ShardLayout layout() {
        return layout;
    }

    /** Returns a shard's limit. Only a node with a replica knows how far the heap budget lowers it. */
    long maxBytes(ShardId id) {
        return holds(id) ? limit(id).maxBytes() : limit(id).ceiling();
    }

    SizeLimit limit(ShardId id) {
        return space(id).limit();
    }

    ShardSpace space(ShardId id) {
        return replica(id).space();
    }

    /** Returns the size that callers compare with the fixed limit. It includes the room that the heap lacks. */
    private long charged(ShardState state) {
        ShardUsage usage = usages.of(state);
        return usage.charged() + limit(state.id()).ceiling() - usage.limit();
    }

    FullShards full() {
        return full;
    }

    private Replica replica(ShardId id) {
        Replica replica = replicas.get(id);
        if (replica == null) {
            throw new ServiceException(
                    ServiceCodes.NO_SUCH_SHARD_GROUP,
                    ServiceException.Reason.MISUSE,
                    "node '" + node.id() + "' lacks " + id.name() + ": configure the same shard groups on all nodes");
        }
        return replica;
    }

    ShardReply call(ShardId id, ShardCommand command, WriteOptions options) {
        return replica(id).group().call(command, options);
    }

    Optional<ShardReply> stored(ShardId id, @Nullable String key) {
        return replica(id).group().stored(key);
    }

    CompletableFuture<ShardReply> submit(ShardId id, ShardCommand command, WriteOptions options) {
        return replica(id).group().submit(command, options);
    }

    WriteOptions options() {
        return options;
    }

    <T extends @Nullable Object> T read(ShardId id, Consistency level, Function<ShardState, T> query) {
        Replica replica = replica(id);
        return replica.group().read(level, () -> query.apply(replica.state()));
    }

    <T extends @Nullable Object> T local(ShardId id, Function<ShardState, T> query) {
        return read(id, Consistency.LOCAL, query);
    }

    long leadingTerm(ShardId id) {
        return replica(id).group().leadingTerm();
    }

    /** Returns the leader of a shard as far as this node knows. */
    Optional<String> leader(ShardId id) {
        return leadingTerm(id) > 0
                ? Optional.of(node.id())
                : Optional.ofNullable(node.glance(id.name()).leaderId());
    }

    TimerDriver startTimers(ShardId id, Stalls stalls) {
        return TimerDriver.start(
                replica(id).group(),
                new ShardCommand.Tick(),
                ShardCommand.SetClock::new,
                stalls.timersOf(replica(id).group()));
    }

    /**
     * Subscribes to the notices of a runner's shard for as long as the node runs. The subscriber wakes waiting callers
     * itself, and passes the notices for workers and the outbox to the runner.
     */
    void subscribe(ShardRunner runner) {
        Replica replica = replica(runner.id());
        replica.group().subscribe(new ShardNotices(replica.callers(), runner));
    }

    /** Repeats a local query after each notice for a key, and every second, until it has a result. */
    <T> Optional<T> await(
            ShardId id, ShardState.ForCallers key, Duration limit, Function<ShardState, @Nullable T> query)
            throws InterruptedException {
        Host host = node.host();
        long deadline = Waits.deadline(host, limit);
        Wakeup wakeup = new Wakeup(host);
        Map<ShardState.ForCallers, List<Wakeup>> callers = replica(id).callers();
        callers.merge(
                key,
                List.of(wakeup),
                (one, other) -> Stream.concat(one.stream(), other.stream()).toList());
        try {
            while (true) {
                T found = unlessBusy(id, query);
                Duration left = Waits.left(host, deadline);
                if (found != null || !left.isPositive()) {
                    return Optional.ofNullable(found);
                }
                wakeup.await(Waits.min(left, Driver.IDLE));
            }
        } finally {
            callers.computeIfPresent(
                    key,
                    (_, all) -> all.size() == 1
                            ? null
                            : all.stream().filter(each -> !each.equals(wakeup)).toList());
        }
    }

    /**
     * Runs a local query, or returns null on timeout. A replica that loads a snapshot may be unreadable for longer than
     * {@code muster.read.timeout}.
     */
    private <T> @Nullable T unlessBusy(ShardId id, Function<ShardState, @Nullable T> query) {
        try {
            return this.<@Nullable T>local(id, query);
        } catch (ReadTimeoutException e) {
            return null;
        }
    }

    /** Returns the number of shards that the first shard of a group has recorded, or 0 if that is not known yet. */
    int recorded(String group) {
        Integer known = counts.get(group);
        if (known != null) {
            return known;
        }
        int recorded = placed || client ? recordedAnywhere(group) : local(new ShardId(group, 0), ShardState::shards);
        if (recorded != 0) {
            counts.put(group, recorded);
        }
        return recorded;
    }

    /**
     * Returns the recorded number of shards from any local replica, or else from shard 0; or 0 if it is not known.
     * Every shard that has had a leader has recorded the same number.
     */
    private int recordedAnywhere(String group) {
        for (ShardId id : layout.of(group)) {
            int recorded = peek(id, ShardState::shards, 0);
            if (recorded != 0) {
                return recorded;
            }
        }
        try {
            return Objects.requireNonNull(
                    queries.read(new ShardId(group, 0), Consistency.LOCAL, RECORDED, true, Duration.ZERO));
        } catch (ServiceException | ReadTimeoutException unreachable) {
            return 0;
        }
    }

    /** Waits until a replica has replayed its log after the node's start and can be read. A write waits likewise. */
    void awaitReplay(ShardId id, Duration limit) {
        if (replayed.contains(id)) {
            return;
        }
        long deadline = Waits.deadline(node.host(), limit);
        while (!replayed.contains(id)) {
            try {
                peek(id, ShardState::token, 0L);
                replayed.add(id);
            } catch (NotReadyException e) {
                if (e.phase() != ClusterStatus.Phase.RECOVERING
                        || !Waits.left(node.host(), deadline).isPositive()) {
                    throw e;
                }
                Waits.doneUninterruptibly(node.host(), new CompletableFuture<>(), POLL);
            }
        }
    }

    /** Refuses a call unless this node's number of shards is the recorded one. A new cluster must first record it. */
    void verify(String group, Duration limit) {
        WorkflowThread.forbid("an entity");
        if (verified.contains(group)) {
            return;
        }
        int configured = layout.count(group);
        long deadline = Waits.deadline(node.host(), limit);
        (placed ? layout.of(group) : List.of(new ShardId(group, 0))).forEach(id -> awaitReplay(id, limit));
        while (recorded(group) == 0 && Waits.left(node.host(), deadline).isPositive()) {
            Waits.doneUninterruptibly(node.host(), new CompletableFuture<>(), POLL);
        }
        int recorded = recorded(group);
        if (recorded == 0) {
            throw new ServiceException(
                    ServiceCodes.SHARDS_WITHOUT_LEADER,
                    ServiceException.Reason.UNAVAILABLE,
                    "the shard group '" + group
                            + (client ? "' has no leader that this client reaches" : "' has not had a leader yet")
                            + ": try again when a quorum is running,"
                            + " with a voter that has the group's label, if any");
        }
        if (recorded != configured) {
            String key =
                    group.equals(ShardId.DEFAULT_GROUP) ? "muster.shards" : "muster.shard-group." + group + ".shards";
            throw new ServiceException(
                    ServiceCodes.OTHER_SHARD_COUNT,
                    ServiceException.Reason.MISUSE,
                    "node '" + node.id() + "' has " + key + "=" + configured + ", but the cluster was created with "
                            + recorded + ": set " + key + "=" + recorded + " and restart the node");
        }
        verified.add(group);
    }

    /** Returns the estimated size of a shard on this node, 0 if it holds none. */
    long bytes(ShardId id) {
        return peek(id, ShardState::bytes, 0L);
    }

    /** Like {@link #bytes}, but 0 while the replica cannot be read, as during its recovery. */
    long bytesIfKnown(ShardId id) {
        try {
            return bytes(id);
        } catch (MusterException unreadable) {
            return 0;
        }
    }

    DeletionMarks deletions() {
        return deletions;
    }
}
