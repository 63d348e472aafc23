package io.muster.service.topic;

/**
 * Receives the messages of a topic, one at a time.
 *
 * @param <M> what it receives
 */
@FunctionalInterface
public interface MessageHandler<M> {
    /**
     * Handles a message.
     *
     * @param message the message
     * @throws Exception if it could not be handled
     */
    void handle(M message) throws Exception;
}
