package io.muster.service.topic;

import java.util.Optional;

/**
 * A message that a {@link TopicProducer} has given up. If a connection was lost, the subscriber may still have it.
 *
 * @param <T> the type of the message
 * @param message the message
 * @param node the node of the subscriber that it was for; empty if there was no subscriber
 * @param reason why it was given up
 */
public record Undelivered<T>(T message, Optional<String> node, CloseReason reason) {}
