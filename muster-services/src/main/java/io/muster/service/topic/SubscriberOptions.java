package io.muster.service.topic;

import io.muster.Member;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The options of a subscription of a transient topic. Start from {@link #DEFAULT}.
 *
 * @param producers selects the nodes whose messages are wanted; it is asked repeatedly and must not block
 * @param source the only node to receive from, if the subscription is to end with that channel
 * @param buffer the number of messages that may wait for the application
 */
public record SubscriberOptions(Predicate<? super Member> producers, Optional<String> source, int buffer) {
    /** Receives from all nodes, and buffers 1,024 messages. */
    public static final SubscriberOptions DEFAULT = new SubscriberOptions(_ -> true, Optional.empty(), 1024);

    /** Checks the values, and throws {@link IllegalArgumentException} for one out of range. */
    public SubscriberOptions {
        Objects.requireNonNull(producers, "producers");
        Objects.requireNonNull(source, "source");
        if (buffer < 1 || buffer > 1_000_000) {
            throw new IllegalArgumentException("a buffer of " + buffer + " messages: use 1 to 1000000");
        }
    }

    /**
     * {@return options that receive only from some nodes}
     *
     * @param wanted a test such as {@code member -> member.isWithin(Duration.ofMillis(5))}
     */
    public SubscriberOptions withProducers(Predicate<? super Member> wanted) {
        return new SubscriberOptions(wanted, source, buffer);
    }

    /**
     * {@return options that receive only from the {@link TopicProducer} of one node, and end with its channel}
     *
     * @param node the id of the node
     */
    public SubscriberOptions withSource(String node) {
        return new SubscriberOptions(producers, Optional.of(node), buffer);
    }

    /**
     * {@return options with another buffer}
     *
     * @param messages 1 to 1,000,000; a buffer is also full at 8 MiB
     */
    public SubscriberOptions withBuffer(int messages) {
        return new SubscriberOptions(producers, source, messages);
    }
}
