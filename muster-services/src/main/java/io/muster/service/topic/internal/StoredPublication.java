package io.muster.service.topic.internal;

import io.muster.service.internal.Bytes;

/**
 * A message for a durable topic that is kept until it is published. This record is a storage format.
 *
 * @param topic the name of the topic
 * @param type the stored name of the type of its messages
 * @param value the encoded message
 */
public record StoredPublication(String topic, String type, Bytes value) {}
