package io.muster.service.topic;

import io.muster.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The options of a {@link TopicProducer}. Start from {@link #DEFAULT}.
 *
 * @param consumers selects the nodes whose subscribers are admitted; it is asked repeatedly and must not block
 * @param claims the values that the ticket of a subscriber's node must have, by claim
 * @param minConsumers the number of consumers that a send waits for
 * @param maxConsumers the number of consumers beyond which subscribers are refused
 * @param buffer the number of messages that may wait for one consumer
 * @param maxLag how long a consumer whose buffer is full may take no message before it is cut off
 */
public record ProducerOptions(
        Predicate<? super Member> consumers,
        Map<String, Set<String>> claims,
        int minConsumers,
        int maxConsumers,
        int buffer,
        Duration maxLag) {
    /** Admits up to 1,000 subscribers of any node, waits for one, buffers 1,024 messages, and allows a lag of 5 s. */
    public static final ProducerOptions DEFAULT =
            new ProducerOptions(_ -> true, Map.of(), 1, 1000, 1024, Duration.ofSeconds(5));

    /** Checks the values, and throws {@link IllegalArgumentException} for one out of range. */
    public ProducerOptions {
        Objects.requireNonNull(consumers, "consumers");
        claims = Map.copyOf(claims);
        if (minConsumers < 0 || maxConsumers < Math.max(1, minConsumers)) {
            throw new IllegalArgumentException("from " + minConsumers + " to " + maxConsumers
                    + " consumers: use a minimum from 0, and a maximum from 1 that is not below it");
        }
        if (buffer < 1 || buffer > 1_000_000) {
            throw new IllegalArgumentException("a buffer of " + buffer + " messages: use 1 to 1000000");
        }
        if (!maxLag.isPositive()) {
            throw new IllegalArgumentException("a lag of " + maxLag + ": use a positive time");
        }
    }

    /**
     * {@return options that admit only the subscribers of some nodes}
     *
     * @param wanted a test such as {@code member -> member.hasLabel("gpu")}
     */
    public ProducerOptions withConsumers(Predicate<? super Member> wanted) {
        return new ProducerOptions(wanted, claims, minConsumers, maxConsumers, buffer, maxLag);
    }

    /**
     * {@return options that also require a claim in the ticket (the credential) of a subscriber's node}
     *
     * @param name the name of the claim
     * @param value one of its values
     */
    public ProducerOptions withClaim(String name, String value) {
        Set<String> values = new HashSet<>(claims.getOrDefault(name, Set.of()));
        values.add(value);
        Map<String, Set<String>> all = new HashMap<>(claims);
        all.put(name, Set.copyOf(values));
        return new ProducerOptions(consumers, all, minConsumers, maxConsumers, buffer, maxLag);
    }

    /**
     * {@return options whose sends wait for a number of consumers}
     *
     * @param count the number; with 0, a message without a consumer is undelivered
     */
    public ProducerOptions withMinConsumers(int count) {
        return new ProducerOptions(consumers, claims, count, maxConsumers, buffer, maxLag);
    }

    /**
     * {@return options that refuse further subscribers with {@link CloseReason#NO_CAPACITY}}
     *
     * @param count the greatest number of consumers
     */
    public ProducerOptions withMaxConsumers(int count) {
        return new ProducerOptions(consumers, claims, minConsumers, count, buffer, maxLag);
    }

    /**
     * {@return options with another buffer for each consumer}
     *
     * @param messages 1 to 1,000,000; a buffer is also full at 8 MiB
     */
    public ProducerOptions withBuffer(int messages) {
        return new ProducerOptions(consumers, claims, minConsumers, maxConsumers, messages, maxLag);
    }

    /**
     * {@return options with another limit on how long a consumer with a full buffer may take no message}
     *
     * @param time the limit; with a very long one, a consumer that hangs stops the producer
     */
    public ProducerOptions withMaxLag(Duration time) {
        return new ProducerOptions(consumers, claims, minConsumers, maxConsumers, buffer, time);
    }
}
