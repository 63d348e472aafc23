package io.muster.service.topic;

import java.util.List;

/**
 * The state of a durable topic.
 *
 * @param name the topic's name
 * @param type the name of its messages' type
 * @param firstOffset the offset of the oldest retained message
 * @param nextOffset the offset that the next message gets
 * @param bytes the size of the retained messages, as {@link Retention#maxBytes} counts it
 * @param retention its bounds
 * @param consumers its consumers, by name
 */
public record TopicStatus(
        String name,
        String type,
        long firstOffset,
        long nextOffset,
        long bytes,
        Retention retention,
        List<Checkpoint> consumers) {
    /**
     * The position of a consumer.
     *
     * @param consumer the consumer's name
     * @param offset the offset of the next message that it handles
     * @param lag the number of messages from there to the end of the topic
     */
    public record Checkpoint(String consumer, long offset, long lag) {}

    /** Copies the list. */
    public TopicStatus {
        consumers = List.copyOf(consumers);
    }
}
