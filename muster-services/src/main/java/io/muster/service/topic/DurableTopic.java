package io.muster.service.topic;

import java.lang.reflect.Type;
import java.util.List;

/**
 * A topic on the log. All consumers see its messages in the same order. This interface is thread-safe.
 *
 * @param <T> the type of the messages
 */
public interface DurableTopic<T> {
    /**
     * Appends a message, and waits until a majority has stored it. In the write of a replicated bean, it does not
     * wait: the message is part of that write, and is appended once.
     *
     * @param message at most 256 KiB when encoded
     * @return its offset, or -1 in a write
     * @throws io.muster.OverloadedException if the topic is full and refuses messages; nothing was stored
     */
    default long publish(T message) {
        return publishAll(List.of(message));
    }

    /**
     * Appends several messages, either all or none.
     *
     * @param messages at least one, together within {@code muster.limits.command-size}
     * @return the offset of the first; or -1 in a write, whose messages all arrive in order, but not as one step
     * @throws io.muster.OverloadedException if the topic is full and refuses messages; nothing was stored
     */
    long publishAll(List<? extends T> messages);

    /**
     * Reads retained messages without a consumer.
     *
     * @param offset the first offset that is wanted
     * @param limit the most messages, from 1 to 1,000; large messages make the page shorter
     * @return the messages from the offset or from the oldest retained one; empty at the end of the topic
     */
    List<TopicMessage<T>> read(long offset, int limit);

    /**
     * Runs a named consumer. If several nodes run the same name, one of them is active at a time. A new consumer
     * starts at the oldest retained message, and a known one at its checkpoint. Delivery is at least once and in order.
     *
     * @param consumer the consumer's name, at most 100 characters
     * @param handler gets each message; after an exception it gets the same message again
     * @return a handle that stops the consumer on this node; the checkpoint stays
     */
    Subscription consume(String consumer, MessageHandler<TopicMessage<T>> handler);

    /**
     * Sets the retention, for the whole cluster and until it is set again.
     *
     * @param retention replaces {@link Retention#DEFAULT}
     */
    void retain(Retention retention);

    /** {@return the current offsets, size and consumers} */
    TopicStatus status();

    /** {@return the name of the topic} */
    String name();

    /** {@return the type of the messages} */
    Type messageType();
}
