package io.muster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Requests from one member to another, outside the log. Any member can reach any other, and itself, without a leader.
 *
 * <p>A request is delivered at most once and is never retried. Requests are not ordered. This interface is thread-safe.
 */
public interface Requests {
    /** The maximum size of a request body or a result: 1 MiB. */
    int BODY_BYTES_MAX = 1 << 20;

    /**
     * The maximum number of unanswered requests from one node to another. The bodies of these requests may total at
     * most 64 MiB.
     */
    int OPEN_MAX = 1_000;

    /**
     * Sends a request to the handler of a topic on one node. This method does not block, and does not wait for a
     * connection.
     *
     * @param node the id of a member, which may be this node
     * @param topic the topic, 1 to 255 bytes in UTF-8
     * @param body the body, which is copied
     * @param timeout the maximum time to wait for the result
     * @return the handler's result, completed outside the event loop; or a {@link RequestException}, whose outcome is
     *     definite if the handler was not called
     * @throws IllegalArgumentException if the topic is empty or too long, or the timeout is not positive
     */
    CompletableFuture<byte[]> send(String node, String topic, byte[] body, Duration timeout);

    /**
     * Registers this node's handler of a topic. This is possible while the node is still starting.
     *
     * @param topic the topic, 1 to 255 bytes in UTF-8; names that start with {@code muster.} are reserved for Muster
     * @param handler called outside the event loop, possibly by several threads at once. It must not block: it starts
     *     the work and returns a future of the result.
     * @return a handle that unregisters the handler when closed; requests that it has received still complete
     * @throws IllegalArgumentException if the topic is empty or too long
     * @throws IllegalStateException if the topic already has a handler on this node
     */
    AutoCloseable serve(String topic, Function<byte[], CompletableFuture<byte[]>> handler);
}
