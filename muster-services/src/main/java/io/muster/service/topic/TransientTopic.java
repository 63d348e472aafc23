package io.muster.service.topic;

/**
 * A topic outside the log. It needs no quorum and stores nothing. This interface is thread-safe.
 *
 * @param <T> the type of the messages
 */
public interface TransientTopic<T> {
    /**
     * Sends a message to the subscribers on all reachable nodes, without waiting. Each subscriber gets it at most once,
     * and gets the messages of one node in order.
     *
     * @param message at most 256 KiB when encoded
     */
    void publish(T message);

    /**
     * Subscribes on this node. A subscriber that falls too far behind ends with {@link CloseReason#TOO_SLOW}.
     *
     * @param handler gets its own copy of each message, on a thread of its own; an exception is logged
     * @return the subscription
     */
    Subscription subscribe(MessageHandler<T> handler);
}
