package io.muster.service.topic;

import io.muster.Conditions;
import io.muster.Member;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Predicate;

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

    /**
     * Like {@link #subscribe(MessageHandler)}, with options.
     *
     * @param options the producers and the buffer
     * @param handler receives the messages
     * @return the subscription
     */
    Subscription subscribe(SubscriberOptions options, MessageHandler<T> handler);

    /**
     * Subscribes on this node, for an application that takes the messages itself.
     *
     * @param options the producers and the buffer
     * @return the subscription
     */
    TopicReceiver<T> receiver(SubscriberOptions options);

    /**
     * Returns a publisher that gives each of its subscribers a subscription on this node. It signals completion for
     * {@link CloseReason#CLOSED}, and a {@link SubscriptionClosedException} for the other reasons.
     *
     * @param options the producers and the buffer of each subscription
     * @return the publisher
     */
    Flow.Publisher<T> publisher(SubscriberOptions options);

    /**
     * Like {@link #producer(ProducerOptions, Consumer)}, but undelivered messages are only counted.
     *
     * @param options the consumers and their buffers
     * @return the producer
     */
    default TopicProducer<T> producer(ProducerOptions options) {
        return producer(options, _ -> {});
    }

    /**
     * Opens this node's producer of the topic. Until it is closed, {@link #publish} uses its channels too.
     *
     * @param options the consumers and their buffers
     * @param sink receives each message that is given up, once for each channel; it must be thread-safe and not block
     * @return the producer
     * @throws io.muster.ServiceException if this node has an open producer of the topic
     */
    TopicProducer<T> producer(ProducerOptions options, Consumer<Undelivered<T>> sink);

    /**
     * Returns the conditions on the number of subscribers on reachable nodes. They are checked four times a second. The
     * result lists a member once for each of its subscribers.
     *
     * @param nodes selects the nodes that count; it must not block
     * @return the conditions, whose futures behave as those of {@link Conditions}
     */
    Conditions.Count subscribers(Predicate<? super Member> nodes);
}
