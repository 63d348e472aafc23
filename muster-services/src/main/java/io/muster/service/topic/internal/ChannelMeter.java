package io.muster.service.topic.internal;

import io.muster.MusterNode;
import io.muster.service.internal.Bytes;
import io.muster.service.topic.ChannelStatus;
import io.muster.service.topic.CloseReason;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The state and the statistics of one end of a channel. The lock of its owner guards it. */
final class ChannelMeter {
    private final MusterNode node;
    private final ChannelStatus.Direction direction;
    private final String labels;
    private final LongAdder allMessages;
    private final LongAdder allBytes;
    private ChannelStatus.State state = ChannelStatus.State.CONNECTING;
    private @Nullable CloseReason reason;
    private long since;
    private long messages;
    private long bytes;

    ChannelMeter(MusterNode node, ChannelStatus.Direction direction) {
        this.node = node;
        this.direction = direction;
        this.labels = "{direction=\"" + direction.name().toLowerCase(Locale.ROOT) + '"';
        this.allMessages = node.telemetry().counter("muster_topic_channel_messages_total" + labels + '}');
        this.allBytes = node.telemetry().counter("muster_topic_channel_bytes_total" + labels + '}');
        this.since = node.host().nanoTime();
    }

    boolean isConnected() {
        return state == ChannelStatus.State.CONNECTED;
    }

    @Nullable
    CloseReason reason() {
        return reason;
    }

    void connect() {
        if (!isConnected()) {
            enter(ChannelStatus.State.CONNECTED, null);
        }
    }

    void terminate(CloseReason why) {
        if (reason != why) {
            enter(ChannelStatus.State.TERMINATED, why);
            node.telemetry()
                    .counter("muster_topic_channels_closed_total" + labels + ",reason=\""
                            + why.name().toLowerCase(Locale.ROOT) + "\"}")
                    .increment();
        }
    }

    private void enter(ChannelStatus.State next, @Nullable CloseReason why) {
        state = next;
        reason = why;
        since = node.host().nanoTime();
    }

    void count(Bytes message) {
        messages++;
        bytes += message.size();
        allMessages.increment();
        allBytes.add(message.size());
    }

    ChannelStatus status(String topic, String other, long subscriber, int buffered) {
        return new ChannelStatus(
                topic,
                direction,
                other,
                subscriber,
                state,
                Optional.ofNullable(reason),
                messages,
                bytes,
                buffered,
                Duration.ofNanos(node.host().nanoTime() - since));
    }
}
