package io.muster.service.topic;

import java.time.Duration;
import java.util.Optional;

/**
 * One end of a channel, which carries the messages of a transient topic from one node to one subscriber.
 *
 * @param topic the name of the topic
 * @param direction which end this is
 * @param node the id of the node at the other end
 * @param subscriber a number that identifies the subscriber on its node
 * @param state whether messages flow
 * @param reason why the channel is terminated; empty in the other states
 * @param messages the number of messages that the subscriber's buffer has accepted
 * @param bytes their encoded size
 * @param buffered the number of messages that wait at this end
 * @param age how long the channel has been in this state
 */
public record ChannelStatus(
        String topic,
        Direction direction,
        String node,
        long subscriber,
        State state,
        Optional<CloseReason> reason,
        long messages,
        long bytes,
        int buffered,
        Duration age) {
    /** The end of a channel. */
    public enum Direction {
        /** The producer's end. */
        OUTGOING,
        /** The subscriber's end. */
        INCOMING
    }

    /** The state of a channel. */
    public enum State {
        /** The subscriber waits for the producer that it has named. */
        CONNECTING,
        /** Messages flow. */
        CONNECTED,
        /** The channel was refused or has ended. It connects again when the reason no longer holds. */
        TERMINATED
    }
}
