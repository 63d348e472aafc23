package io.muster.service.sharding.internal;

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
import io.muster.ServiceException;
import io.muster.codec.TypeCodec;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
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
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link ShardQuery}s on this node's replica, or on the shard's leader if there is none here, and serves those of
 * other nodes. A query has no effect, so it is repeated wherever the shard has moved. This class is thread-safe.
 */
final class ShardQueries {
    private static final String TOPIC = "muster.shards.query";
    private static final Duration RETRY_AFTER = Duration.ofMillis(25);
    private static final Duration BETWEEN_POLLS = Duration.ofMillis(250);
    /** Waiting callers beyond these poll, so that they leave room among the open requests of this node. */
    private static final int LONG_POLLS_MAX = Requests.OPEN_MAX / 2;

    private static final int CHUNK_BYTES = 256 << 10;
    private static final long KEPT_BYTES_MAX = 64 << 20;
    private static final Duration KEPT = Duration.ofSeconds(30);
    private static final TypeCodec<Request> REQUESTS = ServiceCodecs.of(Request.class);
    private static final TypeCodec<Response> RESPONSES = ServiceCodecs.of(Response.class);

    private final Shards shards;
    private final MusterNode node;
    private final Host host;
    private final Map<String, ShardQuery<?, ?>> served = new ConcurrentHashMap<>();
    private final AtomicInteger longPolls = new AtomicInteger();
    // Guarded by this object.
    private final Map<Long, Kept> kept = new LinkedHashMap<>();
    private long lastKept;

    sealed interface Request {}

    /** Runs a query; with a wait, until its result is not null. */
    record Ask(ShardId shard, String query, Bytes argument, boolean linearizable, long waitMillis) implements Request {}

    /** Fetches the next chunk of a large result. */
    record More(long result, int offset) implements Request {}

    sealed interface Response {}

    /** A part of the encoded result; {@code result} is 0 in the last one. */
    record Chunk(Bytes bytes, long result) implements Response {}

    record Refused(String reason) implements Response {}

    private record Kept(Bytes bytes, long until) {}

    ShardQueries(MusterNode node, Shards shards) {
        this.shards = shards;
        this.node = node;
        this.host = node.host();
        // A late request for a result of an earlier process must find none.
        this.lastKept = host.clock().millis() << 16;
    }

    void start() {
        node.requests().serve(TOPIC, body -> {
            Request request = Objects.requireNonNull(REQUESTS.decode(body));
            // A long poll would keep a thread of the bounded pool for its whole wait.
            Executor threads = request instanceof Ask ask && ask.waitMillis() > 0
                    ? task -> host.start("muster-shard-query", task)
                    : task -> host.system().execute("muster-shard-query", task);
            return new CompletableFuture<byte[]>().completeAsync(() -> RESPONSES.encode(answer(request)), threads);
        });
    }

    void serve(ShardQuery<?, ?> query) {
        served.put(query.name(), query);
    }

    <A, T> @Nullable T read(ShardId shard, Consistency level, ShardQuery<A, T> query, A argument, Duration limit) {
        long deadline = Waits.deadline(host, limit);
        while (true) {
            String reason = "its replica on this node is being dropped";
            try {
                if (shards.holds(shard)) {
                    return shards.<@Nullable T>read(shard, level, query.with(argument));
                }
                Response response = ask(shard, query, argument, level != Consistency.LOCAL, Duration.ZERO);
                if (response instanceof Chunk whole) {
                    return query.results().decode(whole.bytes().array());
                }
                reason = ((Refused) response).reason();
            } catch (GroupException e) {
                // The next round asks the leader.
            } catch (InterruptedException e) {
                throw interrupted();
            }
            if (!Waits.left(host, deadline).isPositive()) {
                throw new ServiceException(
                        "MUSTER-0935",
                        ServiceException.Reason.UNAVAILABLE,
                        shard.name() + " is placed on other nodes and did not answer within " + limit + ", because "
                                + reason + ": try again");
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

    /** Waits until a query returns a value, and returns empty at the limit. */
    <A, T> Optional<T> await(ShardId shard, ShardQuery<A, T> query, A argument, Duration limit)
            throws InterruptedException {
        long deadline = Waits.deadline(host, limit);
        while (true) {
            Duration left = Waits.max(Duration.ZERO, Waits.left(host, deadline));
            Optional<T> found;
            try {
                found = shards.holds(shard)
                        ? shards.<T>await(shard, query.key(argument), left, query.with(argument))
                        : poll(shard, query, argument, left);
            } catch (GroupException dropped) {
                found = Optional.empty();
                host.sleep(RETRY_AFTER);
            }
            if (found.isPresent() || !Waits.left(host, deadline).isPositive()) {
                return found;
            }
        }
    }

    private <A, T> Optional<T> poll(ShardId shard, ShardQuery<A, T> query, A argument, Duration left)
            throws InterruptedException {
        boolean waits = longPolls.incrementAndGet() <= LONG_POLLS_MAX;
        Response response;
        try {
            response = ask(shard, query, argument, false, waits ? Waits.min(left, Driver.IDLE) : Duration.ZERO);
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
    private <A> Response ask(ShardId shard, ShardQuery<A, ?> query, A argument, boolean linearizable, Duration wait)
            throws InterruptedException {
        ClusterStatus status = node.glance(shard.name());
        if (status.phase() == ClusterStatus.Phase.STOPPED || status.phase() == ClusterStatus.Phase.HALTED) {
            throw new NotReadyException(status.phase(), "this node no longer runs", null);
        }
        String leader = status.leaderId();
        if (leader == null) {
            return new Refused("it has no known leader");
        }
        Bytes encoded = Bytes.of(query.arguments().encode(argument));
        long millis = wait.plusNanos(999_999).toMillis();
        Response response = send(leader, new Ask(shard, query.name(), encoded, linearizable, millis), wait);
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        while (response instanceof Chunk chunk) {
            whole.writeBytes(chunk.bytes().array());
            if (chunk.result() == 0) {
                return new Chunk(Bytes.of(whole.toByteArray()), 0);
            }
            response = send(leader, new More(chunk.result(), whole.size()), Duration.ZERO);
        }
        return response;
    }

    private Response send(String leader, Request request, Duration wait) throws InterruptedException {
        // A leader that is silent for longer has been replaced.
        Duration limit = wait.plus(Waits.max(Driver.IDLE, node.config().timing().electionTimeout()));
        CompletableFuture<byte[]> answer = node.requests().send(leader, TOPIC, REQUESTS.encode(request), limit);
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
                    ShardQuery<?, ?> query = served.get(ask.query());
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

    private <A, T> Bytes run(ShardQuery<A, T> query, Ask ask) throws InterruptedException {
        A argument =
                Objects.requireNonNull(query.arguments().decode(ask.argument().array()));
        Duration wait = Waits.min(Duration.ofMillis(ask.waitMillis()), Driver.IDLE);
        T result = wait.isPositive()
                ? shards.<T>await(ask.shard(), query.key(argument), wait, query.with(argument))
                        .orElse(null)
                : shards.<@Nullable T>read(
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
        if (!kept.isEmpty() && bytes + result.size() > KEPT_BYTES_MAX) {
            return new Refused("node '" + node.id() + "' is sending too many large results");
        }
        kept.put(++lastKept, new Kept(result, Waits.deadline(host, KEPT)));
        return chunk(lastKept, 0);
    }

    /** Releases the large results that their callers have abandoned. */
    synchronized void forgetOld() {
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
