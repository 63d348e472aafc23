package io.muster.node.request;

import io.muster.RequestException.Reason;
import io.muster.codes.NodeCodes;
import io.muster.config.ClusterKeys;
import io.muster.duty.Mailbox;
import io.muster.duty.WakeSignal;
import io.muster.node.call.CallFuture;
import io.muster.node.peer.FailureDetector;
import io.muster.node.peer.NodePorts;
import io.muster.node.telemetry.WriteParents;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.SystemThreads;
import io.muster.raft.Payload;
import io.muster.wire.DirectCall;
import io.muster.wire.DirectCall.Response;
import io.muster.wire.FrameCodec;
import io.muster.wire.NodeKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests, calls the handlers of received ones, and tracks both until their response or deadline.
 *
 * <p>{@link #send} may be called from any thread. The other methods belong to the event loop.
 */
public final class RequestRouter {
    private static final int TASKS_MAX = 1 << 20;
    private static final int FAILURE_CHARS_MAX = 512;
    private static final int CLIENT_REQUESTS_MAX = 20_000;

    /** The topics that administer a member. A client has the cluster's secret, but no administrator's token. */
    private static final Set<String> ADMINISTRATION = Set.of(
            "muster.adopt",
            "muster.backup",
            "muster.clock.accept",
            "muster.erase",
            "muster.leave",
            "muster.leave-surplus",
            "muster.placement.snapshot",
            "muster.resume",
            "muster.void");

    /**
     * A sent or received request that awaits its response. Its deadline is in nanoseconds since the router was created.
     */
    private sealed interface Open {
        long id();

        long deadline();
    }

    private record Sent(
            long id, long deadline, long peer, int bytes, String node, String topic, CallFuture<byte[]> result)
            implements Open {}

    private record Received(long id, long deadline, long peer, int bytes, long token, boolean ofClient)
            implements Open {}

    private final NodePorts node;
    private final NodeRequests api;
    private final NodeEnvironment environment;
    private final Mailbox<Runnable> tasks;
    private final long origin;
    private final boolean client;
    private final AtomicLong ids;
    private final MemberProbes probes;
    private final RequestQuota outgoing = new RequestQuota();
    private final RequestQuota incoming = new RequestQuota();
    // One quota for all clients together, under the key 0.
    private final RequestQuota ofClients = new RequestQuota(CLIENT_REQUESTS_MAX);
    private final Map<String, BiConsumer<Long, byte[]>> notices = new HashMap<>();
    private final Map<Long, Sent> sent = new LinkedHashMap<>();
    private final TreeSet<Open> deadlines =
            new TreeSet<>(Comparator.comparingLong(Open::deadline).thenComparingLong(Open::id));

    /**
     * Creates a router that wakes the event loop through {@code loop} when another thread sends a request.
     *
     * @param incarnation a number that differs for each start of the process. Request ids are derived from it, so that
     *     a late response to a request from before a restart cannot match a new request
     */
    public RequestRouter(
            NodePorts node,
            FailureDetector failures,
            NodeRequests api,
            NodeEnvironment environment,
            WakeSignal loop,
            long incarnation) {
        this.node = node;
        this.api = api;
        this.environment = environment;
        this.tasks = new Mailbox<>(Runnable.class, TASKS_MAX, loop);
        this.origin = environment.nanoTime();
        this.client = node.config().client();
        this.ids = new AtomicLong(incarnation ^ origin);
        this.probes = new MemberProbes(
                node.config().get(ClusterKeys.MEMBERS_PROBE_INTERVAL),
                failures,
                node.peerAdmission().peerRegistry().labels(),
                ids::incrementAndGet,
                node::send);
    }

    CompletableFuture<byte[]> send(String to, String topic, byte[] body, Duration timeout) {
        DirectCall.Request request =
                DirectCall.Request.of(ids.incrementAndGet(), (int) Math.max(1, timeout.toMillis()), topic, body);
        Sent open = new Sent(
                request.token(),
                deadline(request),
                NodeKey.of(to),
                body.length,
                to,
                topic,
                new CallFuture<>(environment));
        if (!outgoing.acquire(open.peer, open.bytes)) {
            return CompletableFuture.failedFuture(
                    NodeRequests.failure(Reason.OVERLOADED, to, topic, RequestQuota.LIMITS));
        }
        if (!tasks.offer(() -> transmit(open, request))) {
            outgoing.release(open.peer, open.bytes);
            return CompletableFuture.failedFuture(
                    NodeRequests.failure(Reason.UNREACHABLE, to, topic, "this node is not running"));
        }
        return open.result;
    }

    private long deadline(DirectCall.Request request) {
        return environment.nanoTime() - origin + TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis());
    }

    private void transmit(Sent open, DirectCall.Request request) {
        sent.put(open.id, open);
        deadlines.add(open);
        int frameBytes = node.config().limits().frameSize();
        if (tasks.isClosed()) {
            fail(open, Reason.UNREACHABLE, "this node is not running");
        } else if (FrameCodec.sizeOf(request) > frameBytes) {
            fail(
                    open,
                    Reason.TOO_LARGE,
                    "the body of " + open.bytes + " bytes does not fit in muster.limits.frame-size");
        } else if (open.peer == node.self()) {
            onRequest(open.peer, request);
        } else if (node.peerAdmission().peerRegistry().of(open.peer) == null) {
            fail(
                    open,
                    Reason.UNREACHABLE,
                    node.nameOf(open.peer) == null ? "no member has this id" : "it is not connected");
        } else if (!node.send(open.peer, request)) {
            fail(open, Reason.UNREACHABLE, "it is not connected, or its connection is full");
        }
    }

    /** Registers the receiver of a topic whose requests need no response. The receiver runs on the event loop. */
    public void onNotice(String topic, BiConsumer<Long, byte[]> receiver) {
        notices.put(topic, receiver);
    }

    private boolean acquire(long peer, int bytes, boolean ofClient) {
        if (!incoming.acquire(peer, bytes)) {
            return false;
        }
        if (ofClient && !ofClients.acquire(0, bytes)) {
            incoming.release(peer, bytes);
            return false;
        }
        return true;
    }

    private void release(Received open) {
        incoming.release(open.peer, open.bytes);
        if (open.ofClient) {
            ofClients.release(0, open.bytes);
        }
    }

    /**
     * Runs the handler that is registered for the topic of a peer's request, outside the event loop. Replies with an
     * error if the topic has no handler or the peer has too many open requests. Latency probes are answered directly.
     */
    public void onRequest(long peer, DirectCall.Request request) {
        Function<byte[], CompletableFuture<byte[]>> handler = api.handler(request.topic());
        int bytes = request.payload().size() - request.topicBytes();
        BiConsumer<Long, byte[]> notice = notices.get(request.topic());
        boolean ofClient = node.clients().contains(peer);
        if (notice != null) {
            notice.accept(peer, request.body());
        } else if (request.topic().equals(WriteParents.TOPIC)) {
            // Records the trace parent on this thread, so that it is known before the write that follows on the
            // connection.
            if (node.metrics().telemetry().tracesWrites()) {
                node.metrics().telemetry().parents().receive(request.body());
            }
        } else if (ofClient && ADMINISTRATION.contains(request.topic())) {
            String refusal = NodeCodes.ADMINISTRATION_ON_CLIENT + " a client administers nothing: call a member";
            respond(peer, failed(request.token(), refusal));
        } else if (handler == null && request.topic().equals(MemberProbes.TOPIC)) {
            boolean valid = probes.onRequest(peer, request.body());
            respond(peer, new Response(request.token(), valid ? Response.OK : Response.FAILED, Payload.EMPTY));
        } else if (handler == null) {
            respond(peer, new Response(request.token(), Response.NOT_SERVED, Payload.EMPTY));
        } else if (!acquire(peer, bytes, ofClient)) {
            respond(peer, new Response(request.token(), Response.OVERLOADED, Payload.EMPTY));
        } else {
            Received open =
                    new Received(ids.incrementAndGet(), deadline(request), peer, bytes, request.token(), ofClient);
            deadlines.add(open);
            Runnable task = () -> call(handler, request.body(), open);
            if (environment.hasSystemThreads() && isOwnWork(request.topic())) {
                SystemThreads.CALLBACKS.run("muster-request", task);
            } else {
                environment.run("muster-request", task);
            }
        }
    }

    /**
     * Returns whether a peer's requests with this topic are served on Muster's internal pool of platform threads. That
     * applies to the built-in topics, which start with {@code muster.}.
     *
     * <p>The {@code muster.entities} topics are excluded. Their requests are only passed on to another thread, so they
     * do not need the pool.
     */
    private static boolean isOwnWork(String topic) {
        return topic.startsWith("muster.") && !topic.startsWith("muster.entities");
    }

    private void call(Function<byte[], CompletableFuture<byte[]>> handler, byte[] body, Received open) {
        CompletableFuture<byte[]> result;
        try {
            result = Objects.requireNonNull(handler.apply(body), "the handler returned no future");
        } catch (Throwable e) {
            environment.rethrowIfFatal(e);
            result = CompletableFuture.failedFuture(e);
        }
        var _ = result.whenComplete((value, thrown) -> {
            Response response = response(open.token, value, thrown);
            tasks.offer(() -> finish(open, response));
        });
    }

    private static Response response(long token, byte @Nullable [] value, @Nullable Throwable thrown) {
        if (thrown != null) {
            boolean wrapped = thrown instanceof CompletionException && thrown.getCause() != null;
            return failed(token, String.valueOf(wrapped ? thrown.getCause() : thrown));
        }
        if (value == null) {
            return failed(token, "the result is null");
        }
        return value.length > DirectCall.BODY_BYTES_MAX
                ? failed(
                        token,
                        "the result has " + value.length + " bytes, at most " + DirectCall.BODY_BYTES_MAX
                                + " are allowed")
                : new Response(token, Response.OK, Payload.wrap(value.clone()));
    }

    private static Response failed(long token, String text) {
        String cut = text.substring(0, Math.min(text.length(), FAILURE_CHARS_MAX));
        return new Response(token, Response.FAILED, Payload.wrap(cut.getBytes(StandardCharsets.UTF_8)));
    }

    private void finish(Received open, Response response) {
        if (deadlines.remove(open)) {
            release(open);
            if (!respond(open.peer, response)) {
                respond(open.peer, failed(open.token, "the connection has no space for the result"));
            }
        }
    }

    private boolean respond(long peer, Response response) {
        if (peer == node.self()) {
            onResponse(peer, response);
            return true;
        }
        return node.send(peer, response);
    }

    /**
     * Completes the future of a request that this node sent, with the result or error in the peer's response. A
     * response that matches no pending request is treated as the answer to a latency probe.
     */
    public void onResponse(long peer, Response response) {
        Sent open = sent.get(response.token());
        if (open == null || open.peer != peer) {
            probes.onResponse(peer, response.token(), environment.nanoTime() - origin);
            return;
        }
        byte[] payload = response.payload().toArray();
        switch (response.status()) {
            case Response.OK -> {
                remove(open);
                open.result.settle(payload);
            }
            case Response.NOT_SERVED -> fail(open, Reason.NOT_SERVED, "it has no handler for this topic");
            case Response.OVERLOADED -> fail(open, Reason.OVERLOADED, RequestQuota.LIMITS);
            default -> fail(open, Reason.HANDLER_FAILED, new String(payload, StandardCharsets.UTF_8));
        }
    }

    /** Fails the open requests to a peer whose connection has closed. */
    public void onDisconnected(long peer) {
        for (Sent open : List.copyOf(sent.values())) {
            if (open.peer == peer) {
                fail(open, Reason.NO_RESPONSE, "the connection was lost");
            }
        }
    }

    /** Runs the tasks that other threads have queued, and ends the requests whose deadline has passed. */
    public void poll(long nowNanos) {
        tasks.drain(Runnable::run);
        if (!client) {
            // Clients send no probes, because a member would then keep the labels of every client that it has met.
            probes.poll(nowNanos - origin);
        }
        while (!deadlines.isEmpty() && deadlines.first().deadline() <= nowNanos - origin) {
            switch (deadlines.removeFirst()) {
                case Sent open -> fail(open, Reason.NO_RESPONSE, "no response within the timeout");
                case Received open -> release(open);
            }
        }
    }

    /** Returns true if the queue of tasks that other threads submit for {@link #poll} is empty. */
    public boolean isIdle() {
        return tasks.isEmpty();
    }

    /**
     * Fails every node-to-node request that this node has sent and that still awaits its response. Requests sent after
     * this call fail too.
     */
    public void close() {
        tasks.close(Runnable::run);
        List.copyOf(sent.values()).forEach(open -> fail(open, Reason.NO_RESPONSE, "this node has stopped"));
    }

    private void fail(Sent open, Reason reason, String text) {
        remove(open);
        open.result.settleFailure(NodeRequests.failure(reason, open.node, open.topic, text));
    }

    private void remove(Sent open) {
        sent.remove(open.id);
        deadlines.remove(open);
        outgoing.release(open.peer, open.bytes);
    }
}
