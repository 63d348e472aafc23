package io.muster.service.topic.internal;

import io.muster.MusterNode;
import io.muster.internal.NodeInternals;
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

/**
 * The producer's end of a channel: the messages that one subscriber's application has not taken yet. Not thread-safe.
 */
final class OutgoingChannel {
    private static final int BYTES_MAX = 8 << 20;

    private final long subscriber;
    private final long bytesMax;
    private final ChannelMeter meter;
    private final ProducerOptions options;
    private final ArrayDeque<ChannelExchange.Item> buffer = new ArrayDeque<>();

    /**
     * The messages that wait in the subscriber's buffer, whose size bounds this queue. They go to the sink as
     * undelivered if the subscriber drops them.
     */
    private final ArrayDeque<ChannelExchange.Item> accepted = new ArrayDeque<>();

    private long bytes;
    private long connection;
    private boolean interrupted;
    private int credit;
    private boolean wanted;
    private long taken;
    private long progressAt;
    private long answeredAt;

    OutgoingChannel(MusterNode node, long subscriber, ProducerOptions options) {
        this.subscriber = subscriber;
        this.options = options;
        this.bytesMax = NodeInternals.of(node).heap().buffer(BYTES_MAX);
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
        return buffer.size() >= options.buffer() || bytes >= bytesMax;
    }

    /** Returns whether the buffer holds twice its limit in bytes. Only {@code publish} adds to a full buffer. */
    boolean isOverflowing() {
        return bytes >= 2 * bytesMax;
    }

    boolean isTooSlow() {
        return isFull() && hasStalledFor(options.maxLag());
    }

    /**
     * Returns whether the subscriber has made no progress for {@code time}. This is measured up to its latest answer,
     * so a delay of the network or of the producer does not count.
     */
    boolean hasStalledFor(Duration time) {
        return Duration.ofNanos(answeredAt - progressAt).compareTo(time) >= 0;
    }

    /** Returns when the subscriber was last known to take messages or to have space. */
    long progressAt() {
        return progressAt;
    }

    /** Returns whether any message has not been taken by the subscriber's application yet. */
    boolean hasPending() {
        return !buffer.isEmpty() || !accepted.isEmpty();
    }

    boolean canSend() {
        return credit > 0 && !buffer.isEmpty();
    }

    void add(ChannelExchange.Item message) {
        buffer.add(message);
        bytes += message.size();
    }

    /**
     * Returns the subscriber's part of the next request, with as many messages as it has room for. Only the last
     * message may exceed the {@code budget} of bytes.
     */
    ChannelExchange.Part next(long budget) {
        List<ChannelExchange.Item> items = new ArrayList<>();
        long left = budget;
        for (Iterator<ChannelExchange.Item> each = buffer.iterator();
                each.hasNext() && left > 0 && items.size() < credit; ) {
            items.add(each.next());
            left -= items.getLast().size();
        }
        return new ChannelExchange.Part(subscriber, connection, interrupted, items, meter.reason());
    }

    void onCredit(ChannelExchange.Credit granted, long now) {
        ChannelExchange.Progress progress = granted.progress();
        if (connection == 0 || credit > 0 || granted.free() > 0 || progress.count() != taken) {
            progressAt = now;
        }
        taken = progress.count();
        answeredAt = now;
        wanted = granted.wanted();
        credit = granted.free();
        while (!buffer.isEmpty() && buffer.getFirst().sequence() <= granted.accepted()) {
            ChannelExchange.Item item = buffer.remove();
            bytes -= item.size();
            meter.count(item.value());
            accepted.add(item);
        }
        while (!accepted.isEmpty() && accepted.getFirst().sequence() <= progress.sequence()) {
            accepted.remove();
        }
    }

    /**
     * Passes the messages in the subscriber's buffer to an action, because the subscriber has lost them or may have.
     */
    void giveUpAccepted(Consumer<Bytes> undelivered) {
        accepted.forEach(message -> undelivered.accept(message.value()));
        accepted.clear();
    }

    /** Ends the channel, and passes the messages that the subscriber has not accepted to an action. */
    void terminate(CloseReason reason, Consumer<Bytes> undelivered) {
        meter.terminate(reason);
        buffer.forEach(message -> undelivered.accept(message.value()));
        buffer.clear();
        bytes = 0;
    }

    ChannelStatus status(String topic, String node) {
        return meter.status(topic, node, subscriber, buffer.size());
    }
}
