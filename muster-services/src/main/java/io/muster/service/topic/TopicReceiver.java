package io.muster.service.topic;

import java.time.Duration;
import java.util.Optional;

/**
 * A subscription of a transient topic from which the application takes messages. This interface is thread-safe.
 *
 * @param <T> the type of the messages
 */
public interface TopicReceiver<T> extends Subscription {
    /**
     * Takes the next message, and waits for one if necessary.
     *
     * @param timeout the longest wait
     * @return empty if none has arrived in time
     * @throws SubscriptionClosedException if the subscription has ended
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    Optional<T> receive(Duration timeout) throws InterruptedException;

    /**
     * Takes the next message without waiting.
     *
     * @return empty if there is none
     * @throws SubscriptionClosedException if the subscription has ended
     */
    Optional<T> tryReceive();
}
