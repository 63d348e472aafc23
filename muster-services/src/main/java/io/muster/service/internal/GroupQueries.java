package io.muster.service.internal;

import io.muster.CallInterruptedException;
import io.muster.ClusterStatus;
import io.muster.Consistency;
import io.muster.GroupException;
import io.muster.Host;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.NotReadyException;
import io.muster.RequestException;
import io.muster.Requests;
import io.muster.codec.TypeCodec;
import io.muster.internal.NodeInternals;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link GroupQuery queries} on this node's replica of a group, or on the group's leader if there is none here,
 * and serves those of other nodes. A query has no effect, so it is repeated wherever the leader has moved. This class
 * is thread-safe.
 *
 * @param <S> the type of the state that the queries read
 */
public final class GroupQueries<S> {
    private static final Duration RETRY_AFTER = Duration.ofMillis(25);
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(250);

    /**
     * The size of the services' shared thread pool, which also sends transient messages and answers management
     * requests.
     */
    private static final int POOL_THREADS = 32;

    private static final int CHUNK_BYTES = 256 << 10;
    private static final long KEPT_BYTES_MAX = 64 << 20;
    private static final Duration KEPT = Duration.ofSeconds(30);
    private static final TypeCodec<Request> REQUESTS = ServiceCodecs.of(Request.class);
    private static final TypeCodec<Response> RESPONSES = ServiceCodecs.of(Response.class);

    private final Replicas<S> replicas;
    private final String topic;
    private final int longPollsMax;
    private final MusterNode node;
    private final Host host;
    private final Map<String, GroupQuery<S, ?, ?>> served = new ConcurrentHashMap<>();
    private final AtomicInteger longPolls = new AtomicInteger();
    private final Semaphore pooled;
    // The large results that callers are still fetching in chunks, by result number. Guarded by this object.
    private final Map<Long, Kept> kept = new LinkedHashMap<>();
    private long lastKept;

    /**
     * Selects one of the groups that share a request topic.
     *
     * @param group the name of a shard group or of a service's group
     * @param number the position in a shard group, and otherwise 0
     */
    public record Address(String group, int number) {}

    /**
     * This node's replicas of the groups that share a request topic.
     *
     * @param <S> the type of their state
     */
    public interface Replicas<S> {
        /** Returns the name of the Raft group. */
        String name(Address group);

        /** Returns whether this node serves a group from its own replica. */
        boolean holds(Address group);

        /** Runs a query on this node's replica. */
        <T extends @Nullable Object> T read(Address group, Consistency level, Function<S, T> query);

        /**
         * Runs a query on this node's replica, and again after each change signaled for {@code key}, until it has a
         * result.
         */
        <T> Optional<T> await(Address group, Object key, Duration limit, Function<S, @Nullable T> query)
                throws InterruptedException;

        /** Returns the failure of a read that the leader has not answered. */
        MusterException unanswered(Address group, Duration limit, String reason);
    }

    sealed interface Request {}

    /**
     * Asks to run a query. If {@code waitMillis} is positive, the leader waits up to that long for a non-null result.
     */
    record Ask(Address shard, String query, Bytes argument, boolean linearizable, long waitMillis) implements Request {}

    /** Fetches the next chunk of a large result. */
    record More(long result, int offset) implements Request {}

    sealed interface Response {}

    /**
     * A part of the encoded result. {@code result} is the number under which the rest is fetched, or 0 in the last
     * part.
     */
    record Chunk(Bytes bytes, long result) implements Response {}

    record Refused(String reason) implements Response {}

    private record Kept(Bytes bytes, long until) {}

    /**
     * Creates the queries of the groups that share a request topic.
     *
     * @param longPollsMax the most callers that may wait on the leader with a long poll; further callers use short
     *     polls. This keeps all topics together below the limit on {@linkplain Requests#OPEN_MAX open requests} of this
     *     node. Queries from other nodes may use the same fraction of the services' thread pool
     */
    public GroupQueries(MusterNode node, String topic, int longPollsMax, Replicas<S> replicas) {
        this.replicas = replicas;
        this.topic = topic;
        this.longPollsMax = longPollsMax;
        this.pooled = new Semaphore(POOL_THREADS * longPollsMax / Requests.OPEN_MAX);
        this.node = node;
        this.host = node.host();
        // Result numbers start from the clock, so that a late request for a result of an earlier process matches none.
        this.lastKept = host.clock().millis() << 16;
    }

    /** Starts to answer other nodes. */
    public void start() {
        node.requests().serve(topic, body -> {
            Request request = Objects.requireNonNull(REQUESTS.decode(body));
            // A long poll gets its own thread, because it would occupy one of the bounded pool for its whole wait.
            Executor threads = request instanceof Ask ask && ask.waitMillis() > 0
                    ? task -> host.start("muster-query", task)
                    : this::executeShort;
            return new CompletableFuture<byte[]>().completeAsync(() -> RESPONSES.encode(answer(request)), threads);
        });
    }

    /**
     * Runs a query on the shared pool, or on a new thread if this topic's share of the pool is in use. The share is
     * limited because even a short query may wait for a quorum.
     */
    private void executeShort(Runnable task) {
        if (!pooled.tryAcquire()) {
            host.start("muster-query", task);
            return;
        }
        host.system().execute("muster-query", () -> {
            try {
                task.run();
            } finally {
                pooled.release();
            }
        });
    }

    /** Registers a query, so that other nodes can send it to this one. */
    public void serve(GroupQuery<S, ?, ?> query) {
        served.put(query.name(), query);
    }

    /**
     * Runs a query. On a node without a replica, {@code LOCAL} reads the leader's replica. If {@code limit} is zero,
     * the leader is asked only once.
     */
    public <A, T> @Nullable T read(
            Address group, Consistency level, GroupQuery<S, A, T> query, A argument, Duration limit) {
        long deadline = Waits.deadline(host, limit);
        while (true) {
            String reason = "its replica on this node is being dropped";
            try {
                if (replicas.holds(group)) {
                    return replicas.<@Nullable T>read(group, level, query.with(argument));
                }
                Duration patience = limit.isPositive()
                        ? Waits.max(RETRY_AFTER, Waits.min(Waits.left(host, deadline), silence()))
                        : silence();
                Response response = ask(group, query, argument, level != Consistency.LOCAL, Duration.ZERO, patience);
                if (response instanceof Chunk whole) {
                    return query.results().decode(whole.bytes().array());
                }
                reason = ((Refused) response).reason();
            } catch (GroupException e) {
                // The local replica is being dropped, so the next iteration asks the leader.
            } catch (InterruptedException e) {
                throw interrupted();
            }
            if (!Waits.left(host, deadline).isPositive()) {
                throw replicas.unanswered(group, limit, reason);
            }
            try {
                host.sleep(RETRY_AFTER);
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }
    }

    private static CallInterruptedException interrupted() {
        Thread.currentThread().interrupt();
        return new CallInterruptedException("a read", null);
    }

    /** Waits until a query returns a non-null value, and returns empty if {@code limit} passes first. */
    public <A, T> Optional<T> await(Address group, GroupQuery<S, A, T> query, A argument, Duration limit)
            throws InterruptedException {
        long deadline = Waits.deadline(host, limit);
        while (true) {
            Duration left = Waits.max(Duration.ZERO, Waits.left(host, deadline));
            Optional<T> found;
            try {
                found = replicas.holds(group)
                        ? replicas.<T>await(group, query.key(argument), left, query.with(argument))
                        : poll(group, query, argument, left);
            } catch (GroupException dropped) {
                found = Optional.empty();
                host.sleep(RETRY_AFTER);
            }
            if (found.isPresent() || !Waits.left(host, deadline).isPositive()) {
                return found;
            }
        }
    }

    private <A, T> Optional<T> poll(Address group, GroupQuery<S, A, T> query, A argument, Duration left)
            throws InterruptedException {
        boolean waits = longPolls.incrementAndGet() <= longPollsMax;
        Response response;
        try {
            response =
                    ask(group, query, argument, false, waits ? Waits.min(left, Driver.IDLE) : Duration.ZERO, silence());
        } finally {
            longPolls.decrementAndGet();
        }
        T found = response instanceof Chunk whole
                ? query.results().decode(whole.bytes().array())
                : null;
        if (found == null && (!waits || response instanceof Refused)) {
            host.sleep(Waits.min(left, waits ? RETRY_AFTER : BETWEEN_POLLS));
        }
        return Optional.ofNullable(found);
    }

    /** Returns the whole result from the leader as one chunk, or a refusal. */
    private <A> Response ask(
            Address group,
            GroupQuery<S, A, ?> query,
            A argument,
            boolean linearizable,
            Duration wait,
            Duration patience)
            throws InterruptedException {
        ClusterStatus status = node.glance(replicas.name(group));
        if (status.phase() == ClusterStatus.Phase.STOPPED || status.phase() == ClusterStatus.Phase.HALTED) {
            throw new NotReadyException(status.phase(), "this node no longer runs", null);
        }
        String leader = status.leaderId();
        if (leader == null) {
            return new Refused("it has no known leader");
        }
        Bytes encoded = Bytes.of(query.arguments().encode(argument));
        long millis = wait.plusNanos(999_999).toMillis();
        Response response =
                send(leader, new Ask(group, query.name(), encoded, linearizable, millis), wait.plus(patience));
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        while (response instanceof Chunk chunk) {
            whole.writeBytes(chunk.bytes().array());
            if (chunk.result() == 0) {
                return new Chunk(Bytes.of(whole.toByteArray()), 0);
            }
            response = send(leader, new More(chunk.result(), whole.size()), silence());
        }
        return response;
    }

    /**
     * Returns how long to wait for the leader's answer. A leader that is silent for longer has probably been replaced.
     */
    private Duration silence() {
        return Waits.max(Driver.IDLE, node.config().timing().electionTimeout());
    }

    private Response send(String leader, Request request, Duration limit) throws InterruptedException {
        CompletableFuture<byte[]> answer = node.requests().send(leader, topic, REQUESTS.encode(request), limit);
        try {
            return Waits.done(host, answer, limit.plus(Driver.IDLE))
                    ? Objects.requireNonNull(RESPONSES.decode(Waits.result(answer)))
                    : new Refused("node '" + leader + "' did not answer");
        } catch (RequestException e) {
            return new Refused(e.getMessage());
        }
    }

    private Response answer(Request request) {
        try {
            return switch (request) {
                case More more -> chunk(more.result(), more.offset());
                case Ask ask -> {
                    GroupQuery<S, ?, ?> query = served.get(ask.query());
                    yield query == null
                            ? new Refused("node '" + node.id() + "' does not serve the query " + ask.query())
                            : firstChunk(run(query, ask));
                }
            };
        } catch (MusterException e) {
            return new Refused(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Refused("node '" + node.id() + "' is stopping");
        }
    }

    private <A, T> Bytes run(GroupQuery<S, A, T> query, Ask ask) throws InterruptedException {
        A argument =
                Objects.requireNonNull(query.arguments().decode(ask.argument().array()));
        Duration wait = Waits.min(Duration.ofMillis(ask.waitMillis()), Driver.IDLE);
        T result = wait.isPositive()
                ? replicas.<T>await(ask.shard(), query.key(argument), wait, query.with(argument))
                        .orElse(null)
                : replicas.<@Nullable T>read(
                        ask.shard(),
                        ask.linearizable() ? Consistency.LINEARIZABLE : Consistency.LOCAL,
                        query.with(argument));
        return Bytes.of(query.results().encode(result));
    }

    private Response firstChunk(Bytes result) {
        return result.size() <= CHUNK_BYTES ? new Chunk(result, 0) : keep(result);
    }

    private synchronized Response keep(Bytes result) {
        forgetOld();
        long bytes =
                kept.values().stream().mapToLong(each -> each.bytes().size()).sum();
        if (!kept.isEmpty()
                && bytes + result.size() > NodeInternals.of(node).heap().buffer(KEPT_BYTES_MAX)) {
            return new Refused("node '" + node.id() + "' is sending too many large results");
        }
        kept.put(++lastKept, new Kept(result, Waits.deadline(host, KEPT)));
        return chunk(lastKept, 0);
    }

    /** Releases the large results that their callers have abandoned. */
    public synchronized void forgetOld() {
        kept.values().removeIf(each -> !Waits.left(host, each.until()).isPositive());
    }

    private synchronized Response chunk(long result, int offset) {
        Kept found = kept.get(result);
        if (found == null) {
            return new Refused("the rest of a large result is no longer kept");
        }
        int end = Math.min(found.bytes().size(), offset + CHUNK_BYTES);
        boolean last = end == found.bytes().size();
        if (last) {
            kept.remove(result);
        }
        return new Chunk(Bytes.of(Arrays.copyOfRange(found.bytes().array(), offset, end)), last ? 0 : result);
    }
}
