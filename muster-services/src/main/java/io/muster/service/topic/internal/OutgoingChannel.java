package io.muster.service.topic.internal;

import io.muster.MusterNode;
import io.muster.service.internal.Bytes;
import io.muster.service.topic.ChannelStatus;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.ProducerOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** The producer's end of a channel: the messages that one subscriber has not accepted yet. Not thread-safe. */
final class OutgoingChannel {
    private static final int BYTES_MAX = 8 << 20;

    /** A message, which all channels of a producer share. */
    record Buffered(ChannelExchange.Item item, long since) {}

    private final long subscriber;
    private final ChannelMeter meter;
    private final ProducerOptions options;
    private final ArrayDeque<Buffered> buffer = new ArrayDeque<>();
    private long bytes;
    private long connection;
    private boolean interrupted;
    private int credit;
    private boolean wanted;

    OutgoingChannel(MusterNode node, long subscriber, ProducerOptions options) {
        this.subscriber = subscriber;
        this.options = options;
        this.meter = new ChannelMeter(node, ChannelStatus.Direction.OUTGOING);
    }

    void connect(long number) {
        interrupted |= connection != 0;
        connection = number;
        meter.connect();
    }

    ChannelMeter meter() {
        return meter;
    }

    /** Returns whether the subscriber's options select this node. */
    boolean isWanted() {
        return wanted;
    }

    boolean isEmpty() {
        return buffer.isEmpty();
    }

    boolean isFull() {
        return buffer.size() >= options.buffer() || bytes >= BYTES_MAX;
    }

    /** Only {@code publish}, which never waits, adds to a full buffer. */
    boolean isOverflowing() {
        return bytes >= 2 * BYTES_MAX;
    }

    boolean isTooSlow(long now) {
        return isFull() && Duration.ofNanos(now - buffer.getFirst().since).compareTo(options.maxLag()) >= 0;
    }

    boolean canSend() {
        return credit > 0 && !buffer.isEmpty();
    }

    void add(Buffered message) {
        buffer.add(message);
        bytes += message.item.size();
    }

    /** Returns the next messages within the credit. Only the last may exceed the budget of bytes. */
    ChannelExchange.Part next(long budget) {
        List<ChannelExchange.Item> items = new ArrayList<>();
        long left = budget;
        for (Iterator<Buffered> each = buffer.iterator(); each.hasNext() && left > 0 && items.size() < credit; ) {
            items.add(each.next().item);
            left -= items.getLast().size();
        }
        return new ChannelExchange.Part(subscriber, connection, interrupted, items, meter.reason());
    }

    void onCredit(ChannelExchange.Credit granted) {
        wanted = granted.wanted();
        credit = granted.free();
        while (!buffer.isEmpty() && buffer.getFirst().item.sequence() <= granted.accepted()) {
            ChannelExchange.Item item = buffer.remove().item;
            bytes -= item.size();
            meter.count(item.value());
        }
    }

    /** Ends the channel, and passes its messages to an action. */
    void terminate(CloseReason reason, Consumer<Bytes> undelivered) {
        meter.terminate(reason);
        buffer.forEach(message -> undelivered.accept(message.item.value()));
        buffer.clear();
        bytes = 0;
    }

    ChannelStatus status(String topic, String node) {
        return meter.status(topic, node, subscriber, buffer.size());
    }
}
