package io.muster.service.topic.internal;

import io.muster.MusterNode;
import io.muster.duty.ExponentialBackoff;
import io.muster.question.Asked;
import io.muster.service.internal.Bytes;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.ProducerOptions;
import io.muster.service.topic.Undelivered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The channels of a producer to the subscribers of one node. One exchange is open at a time, which keeps the order.
 * The producer's lock guards this class.
 */
final class ProducerLink {
    /** A node that has not responded for this long has lost its channels. */
    static final Duration SILENCE = Duration.ofSeconds(5);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long IDLE_NANOS = TransientHub.PERIOD.toNanos();
    private static final ExponentialBackoff BACKOFF =
            ExponentialBackoff.doubling(Duration.ofMillis(1), Duration.ofMillis(50));

    private final MusterNode node;
    private final String peer;
    private final ProducerOptions options;
    private final Consumer<Undelivered<Bytes>> undelivered;
    private final LinkedHashMap<Long, OutgoingChannel> channels = new LinkedHashMap<>();
    private @Nullable Asked<ChannelExchange.Credits> response;
    private boolean asked;
    private boolean failed;
    private boolean unannounced = true;
    private long sentAt;
    private long heardAt;
    private Duration backoff = BACKOFF.first();

    ProducerLink(MusterNode node, String peer, ProducerOptions options, Consumer<Undelivered<Bytes>> undelivered) {
        this.node = node;
        this.peer = peer;
        this.options = options;
        this.undelivered = undelivered;
        this.heardAt = node.host().nanoTime();
    }

    Collection<OutgoingChannel> channels() {
        return channels.values();
    }

    /** Returns whether at least one exchange has ended. If the node is reachable, its subscribers are known. */
    boolean wasAsked() {
        return asked;
    }

    /** Returns whether the subscribers, if any, were told the state of their channels or cannot be told. */
    boolean isSettled() {
        return channels.isEmpty() || (response == null && !unannounced);
    }

    void connect(OutgoingChannel channel, LongSupplier numbers) {
        if (!channel.meter().isConnected()) {
            unannounced = true;
            channel.connect(numbers.getAsLong());
        }
    }

    /**
     * Ends a channel. A channel that has ended as too slow keeps that reason, because its subscriber must learn that it
     * has missed messages.
     */
    void terminate(OutgoingChannel channel, CloseReason reason) {
        if (channel.meter().reason() != reason && channel.meter().reason() != CloseReason.TOO_SLOW) {
            unannounced = true;
            if (reason == CloseReason.TOO_SLOW) {
                channel.giveUpAccepted(sink(reason));
            }
            channel.terminate(reason, sink(reason));
        }
    }

    /** Ends the channel of a subscriber that is gone or silent. Its buffered messages count as undelivered. */
    void lose(OutgoingChannel channel) {
        channel.giveUpAccepted(sink(CloseReason.NOT_FOUND));
        terminate(channel, CloseReason.NOT_FOUND);
    }

    private Consumer<Bytes> sink(CloseReason reason) {
        return message -> undelivered.accept(new Undelivered<>(message, Optional.of(peer), reason));
    }

    boolean isSilent(long now) {
        return failed && now - heardAt >= SILENCE.toNanos();
    }

    /** Takes the response of the open exchange if it has arrived. */
    void receive(long now) {
        Asked<ChannelExchange.Credits> ended = response;
        if (ended == null || !ended.isDone()) {
            return;
        }
        response = null;
        asked = true;
        ChannelExchange.Credits credits = ended.now().answer().orElse(null);
        failed = credits == null;
        if (credits == null) {
            return;
        }
        heardAt = now;
        Set<Long> gone = new TreeSet<>(channels.keySet());
        for (ChannelExchange.Credit last : credits.ended()) {
            Optional.ofNullable(channels.get(last.subscriber())).ifPresent(channel -> channel.onCredit(last, now));
        }
        for (ChannelExchange.Credit credit : credits.all()) {
            gone.remove(credit.subscriber());
            channels.computeIfAbsent(credit.subscriber(), id -> new OutgoingChannel(node, id, options))
                    .onCredit(credit, now);
        }
        for (long subscriber : gone) {
            OutgoingChannel channel = Objects.requireNonNull(channels.remove(subscriber));
            if (channel.meter().isConnected() || channel.hasPending()) {
                lose(channel);
            }
        }
    }

    /** Begins an exchange if one is due, and returns the nanoseconds to wait before the next call. */
    long send(long now, Function<List<ChannelExchange.Part>, ChannelExchange> request, Runnable onResponse) {
        if (response != null) {
            return IDLE_NANOS;
        }
        boolean urgent = unannounced || (!failed && channels.values().stream().anyMatch(OutgoingChannel::canSend));
        // Poll while messages are pending, because a subscriber does not report that its buffer has space again.
        boolean blocked = channels.values().stream().anyMatch(OutgoingChannel::hasPending);
        long wait = urgent ? 0 : sentAt + (blocked ? backoff.toNanos() : IDLE_NANOS) - now;
        if (wait > 0) {
            return wait;
        }
        backoff = urgent ? BACKOFF.first() : BACKOFF.next(backoff);
        unannounced = false;
        sentAt = now;
        response = ChannelExchange.QUESTION.ask(node.requests(), peer, request.apply(parts()), TIMEOUT);
        var _ = response.response().whenComplete((_, _) -> onResponse.run());
        return IDLE_NANOS;
    }

    /** Builds the parts of the next request. A channel that sends messages moves to the end, for fairness. */
    private List<ChannelExchange.Part> parts() {
        List<ChannelExchange.Part> parts = new ArrayList<>();
        long budget = failed ? 0 : Math.min(512 << 10, node.config().limits().frameSize() / 4);
        for (OutgoingChannel channel : List.copyOf(channels.values())) {
            ChannelExchange.Part part = channel.next(budget);
            parts.add(part);
            if (!part.items().isEmpty()) {
                budget -= part.items().stream()
                        .mapToInt(ChannelExchange.Item::size)
                        .sum();
                channels.putLast(part.subscriber(), channel);
            }
        }
        return parts;
    }
}
