package io.muster.service.topic;

import java.time.Instant;

/**
 * A message of a durable topic.
 *
 * @param <T> the type of the value
 * @param offset the position in the topic, from 0; use it to recognize a repeated delivery. Offsets are
 *     consecutive, except that they jump ahead after a restore or a forced new cluster
 * @param time the log time at which it was stored
 * @param value what was published
 * @param missed how many messages directly before this one were trimmed before this reader got them
 */
public record TopicMessage<T>(long offset, Instant time, T value, long missed) {}
