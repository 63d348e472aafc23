package io.muster.service.topic;

import java.lang.reflect.Type;
import java.util.List;

/** The topics of a cluster. A topic exists from its first use. This interface is thread-safe. */
public interface Topics {
    /**
     * Returns a topic whose messages are stored on the log.
     *
     * @param <T> the type of the messages
     * @param name the topic's name, at most 100 characters
     * @param type the class of the messages; the first use of a name fixes it
     * @return a lightweight handle
     */
    <T> DurableTopic<T> durable(String name, Class<T> type);

    /**
     * Returns a topic whose messages go directly to the current subscribers.
     *
     * @param <T> the type of the messages
     * @param name the topic's name, at most 100 characters; it is independent of the durable topics
     * @param type the class of the messages
     * @return a lightweight handle
     */
    <T> TransientTopic<T> transientTopic(String name, Class<T> type);

    /**
     * Like {@link #durable(String, Class)}, for a generic type.
     *
     * @param name the topic's name
     * @param type the type of the messages, with all its type arguments
     * @return a lightweight handle
     */
    DurableTopic<?> durable(String name, Type type);

    /**
     * Like {@link #transientTopic(String, Class)}, for a generic type.
     *
     * @param name the topic's name
     * @param type the type of the messages, with all its type arguments
     * @return a lightweight handle
     */
    TransientTopic<?> transientTopic(String name, Type type);

    /** {@return the durable topics, by name} */
    List<TopicStatus> list();

    /**
     * Moves the checkpoint of a consumer, to skip or to repeat messages. A running consumer follows after its batch,
     * unless the offset equals its checkpoint.
     *
     * @param topic the name of a durable topic
     * @param consumer the consumer's name
     * @param offset the offset of the next message to deliver; it is limited to the retained messages
     * @throws io.muster.ServiceException if the topic has no such consumer
     */
    void seek(String topic, String consumer, long offset);

    /**
     * Deletes the checkpoint of a consumer, which then holds back no messages. If it still runs, it starts over.
     *
     * @param topic the name of a durable topic
     * @param consumer the consumer's name
     * @throws io.muster.ServiceException if the topic has no such consumer
     */
    void deleteConsumer(String topic, String consumer);

    /**
     * Deletes a durable topic with its messages and checkpoints. Its offsets are then used again.
     *
     * @param topic the topic's name
     * @throws io.muster.ServiceException if there is no such topic
     */
    void delete(String topic);

    /** {@return this node's ends of the channels of all transient topics} */
    List<ChannelStatus> channels();
}
