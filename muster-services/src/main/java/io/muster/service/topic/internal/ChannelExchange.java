package io.muster.service.topic.internal;

import io.muster.codec.TypeCodec;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.topic.CloseReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request of a producer to one node. It carries messages and refusals for the subscribers that the producer knows
 * there, and the response lists the current subscribers. A repetition delivers nothing twice.
 *
 * @param incarnation differs at each start of the producer's node, when its sequence numbers begin again
 */
record ChannelExchange(String from, long incarnation, String topic, String type, List<Part> parts) {
    static final String TOPIC = "muster-topics-channels";
    static final TypeCodec<ChannelExchange> CODEC = ServiceCodecs.of(ChannelExchange.class);

    /** The most subscribers of one topic that a node lists, which bounds the size of requests and responses. */
    static final int SUBSCRIBERS_MAX = 1000;

    /** A message. Sequence numbers grow, but are not consecutive. */
    record Item(long sequence, Bytes value) {
        int size() {
            return value.size() + 40;
        }
    }

    /**
     * The first unacknowledged messages of a connected channel, or the reason of a terminated one.
     *
     * @param connection differs each time that a channel connects, so a subscriber notices an end that it has missed
     * @param interrupted whether the channel was connected before, of which the subscriber may have heard nothing
     */
    record Part(
            long subscriber,
            long connection,
            boolean interrupted,
            List<Item> items,
            @Nullable CloseReason ended) {}

    /**
     * A subscriber, with the last sequence number that it has accepted and the free places in its buffer.
     *
     * @param progress what its application has taken; null from a release that does not tell
     */
    record Credit(
            long subscriber,
            boolean wanted,
            long accepted,
            int free,
            @Nullable Progress progress) {}

    /**
     * What an application has taken from the buffer of its subscriber.
     *
     * @param sequence the last sequence number of the producer that asks
     * @param count the number of messages of all senders
     */
    record Progress(long sequence, long count) {}

    /**
     * The response.
     *
     * @param ended the last credits of the request's subscribers that have ended; null from a release that does not
     *     tell
     */
    record Credits(List<Credit> all, @Nullable List<Credit> ended) {
        static final TypeCodec<Credits> CODEC = ServiceCodecs.of(Credits.class);
    }
}
