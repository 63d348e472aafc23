package io.muster.service.entity;

import java.time.Instant;

/**
 * A persisted call that has no result yet.
 *
 * @param messageId its id
 * @param type the name of the entity's type
 * @param entityId the entity's id
 * @param method the stored name of the method
 * @param arguments its MessagePack arguments in Base64; see {@link Entities#arguments}
 * @param state its state
 * @param since the log time at which it entered that state
 * @param deliveries the number of failed deliveries
 * @param failure the last failure, or the empty string
 */
public record StoredMessage(
        String messageId,
        String type,
        String entityId,
        String method,
        String arguments,
        State state,
        Instant since,
        int deliveries,
        String failure) {
    /** The state of a stored message. */
    public enum State {
        /** It waits for its time. */
        DELAYED,
        /** It runs, or waits for its turn or for a leader that knows its type and method. */
        QUEUED,
        /** It has failed, and waits for its next delivery. */
        RETRYING,
        /** It is a dead letter, which is removed after 14 days. */
        DEAD
    }
}
