package io.muster.service.topic.internal;

import io.muster.question.Question;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.topic.CloseReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A producer's request to one node. It carries messages and close reasons for the subscribers that the producer knows
 * on that node. The response lists the current subscribers. A repeated request delivers nothing twice.
 *
 * @param incarnation changes whenever the producer's node starts, which restarts its sequence numbers
 */
record ChannelExchange(String from, long incarnation, String topic, String type, List<Part> parts) {
    static final Question<ChannelExchange, Credits> QUESTION = new Question<>(
            "muster-topics-channels", ServiceCodecs.body(ChannelExchange.class), ServiceCodecs.body(Credits.class));

    /** The most subscribers of one topic that a node lists, which bounds the size of requests and responses. */
    static final int SUBSCRIBERS_MAX = 1000;

    /** A message. Sequence numbers grow, but are not consecutive. */
    record Item(long sequence, Bytes value) {
        int size() {
            return value.size() + 40;
        }
    }

    /**
     * The part of a request for one subscriber: its oldest unacknowledged messages, or why its channel has ended.
     *
     * @param connection changes whenever the channel connects, so that the subscriber can detect a missed disconnection
     * @param interrupted whether the channel had an earlier connection, which the subscriber may not know of
     */
    record Part(
            long subscriber,
            long connection,
            boolean interrupted,
            List<Item> items,
            @Nullable CloseReason ended) {}

    /**
     * A subscriber's answer: the last sequence number that it has accepted, and the free places in its buffer.
     *
     * @param progress what the application has taken from that buffer
     */
    record Credit(long subscriber, boolean wanted, long accepted, int free, Progress progress) {}

    /**
     * How far the application has read the buffer of a subscriber.
     *
     * @param sequence the sequence number of the last message taken from the requesting producer
     * @param count the number of messages taken, from all senders
     */
    record Progress(long sequence, long count) {}

    /**
     * The response, with a credit for each current subscriber.
     *
     * @param ended the final credits of those subscribers in the request that have ended
     */
    record Credits(List<Credit> all, List<Credit> ended) {}
}
