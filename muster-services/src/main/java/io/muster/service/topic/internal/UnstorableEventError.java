package io.muster.service.topic.internal;

import io.muster.CommandRejectedException;

/**
 * Thrown when a change stream cannot store an event of the write that is being applied. The write has already changed
 * the state, so this is an {@code Error}, which makes the group void the write.
 */
final class UnstorableEventError extends Error {
    private static final long serialVersionUID = 1L;

    UnstorableEventError(String topic, CommandRejectedException cause) {
        super("the change stream to topic '" + topic + "' cannot store an event (" + cause.getMessage()
                + "). Correct the type of the event, or publish a reference to its data");
    }
}
