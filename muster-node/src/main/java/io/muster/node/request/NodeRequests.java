package io.muster.node.request;

import io.muster.RequestException;
import io.muster.Requests;
import io.muster.wire.DirectCall;
import io.muster.wire.LinkFrames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Requests} of a node: validates calls and holds the handlers. It exists before the event loop, so that a
 * starting node can register handlers. Thread-safe.
 */
public final class NodeRequests implements Requests {
    private static final Duration TIMEOUT_MAX = Duration.ofMillis(Integer.MAX_VALUE);

    private final Map<String, Function<byte[], CompletableFuture<byte[]>>> handlers = new ConcurrentHashMap<>();
    private volatile @Nullable RequestRouter router;

    @Override
    public CompletableFuture<byte[]> send(String node, String topic, byte[] body, Duration timeout) {
        checkTopic(topic);
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("the timeout of a request must be positive, but is " + timeout);
        }
        if (body.length > BODY_BYTES_MAX) {
            String text =
                    "the body has " + body.length + " bytes, at most " + BODY_BYTES_MAX + " are allowed; split it";
            return CompletableFuture.failedFuture(failure(RequestException.Reason.TOO_LARGE, node, topic, text));
        }
        RequestRouter running = router;
        if (running == null) {
            return CompletableFuture.failedFuture(
                    failure(RequestException.Reason.UNREACHABLE, node, topic, "this node is starting"));
        }
        return running.send(node, topic, body, timeout.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : timeout);
    }

    @Override
    public AutoCloseable serve(String topic, Function<byte[], CompletableFuture<byte[]>> handler) {
        checkTopic(topic);
        if (handlers.putIfAbsent(topic, handler) != null) {
            throw new IllegalStateException(
                    "topic '" + LinkFrames.printable(topic) + "' already has a handler on this node; close that first");
        }
        // A second close must not remove a later registration of the same handler.
        AtomicBoolean open = new AtomicBoolean(true);
        return () -> {
            if (open.getAndSet(false)) {
                handlers.remove(topic);
            }
        };
    }

    /**
     * Sets the router that sends requests to other nodes. This object exists before the event loop does, so the router
     * cannot be passed to the constructor.
     */
    public void connect(RequestRouter running) {
        router = running;
    }

    @Nullable
    Function<byte[], CompletableFuture<byte[]>> handler(String topic) {
        return handlers.get(topic);
    }

    static RequestException failure(RequestException.Reason reason, String node, String topic, String text) {
        return new RequestException(
                reason, LinkFrames.printable("request '" + topic + "' to node '" + node + "': " + text));
    }

    private static void checkTopic(String topic) {
        int bytes = topic.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > DirectCall.TOPIC_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a topic must have 1 to " + DirectCall.TOPIC_BYTES_MAX + " bytes in UTF-8, but has " + bytes);
        }
    }
}
