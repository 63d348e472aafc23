package io.muster.service.topic;

import java.time.Duration;
import java.util.List;

/**
 * Sends the messages of a transient topic through one channel for each subscriber that it admits. A channel delivers
 * in order, without a gap or a repetition, until it ends. This interface is thread-safe.
 *
 * @param <T> the type of the messages
 */
public interface TopicProducer<T> extends AutoCloseable {
    /** The result of {@link #trySend}. A message is buffered for all connected consumers or for none. */
    enum Result {
        /** The message is buffered. */
        SENT,
        /** Fewer consumers than {@link ProducerOptions#minConsumers} are connected. */
        OFFLINE,
        /** The buffer of a consumer is full. */
        FULL,
        /** The producer is closed. */
        CLOSED
    }

    /**
     * Waits for enough consumers and for space in their buffers, and buffers a message.
     *
     * @param message the message
     * @param timeout the longest wait
     * @throws io.muster.ServiceException if the time has passed or the producer is closed; nothing was sent
     * @throws InterruptedException if the thread is interrupted while it waits; nothing was sent
     */
    void send(T message, Duration timeout) throws InterruptedException;

    /**
     * Buffers a message if that needs no wait.
     *
     * @param message the message
     * @return {@link Result#SENT}, or why nothing was sent
     */
    Result trySend(T message);

    /** {@return the channels to all known subscribers, including the refused ones} */
    List<ChannelStatus> channels();

    /**
     * Delivers the buffered messages, and ends all channels. It gives up on a consumer that takes no message for five
     * seconds.
     */
    @Override
    void close();
}
