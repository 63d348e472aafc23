package io.muster.service.topic.internal;

import io.muster.CommandRejectedException;
import io.muster.Host;
import io.muster.Member;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.WriteOutcomes;
import io.muster.service.topic.ChannelStatus;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.ProducerOptions;
import io.muster.service.topic.TopicProducer;
import io.muster.service.topic.Undelivered;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Implements {@link TopicProducer}. Its driver thread connects subscribers and sends messages. Thread-safe. */
final class ChannelProducer<T> implements TopicProducer<T> {
    private static final Duration FLUSH = Duration.ofSeconds(5);
    private static final Duration AFTER_FLUSH = Duration.ofSeconds(2);

    private final TransientHub hub;
    private final Host host;
    private final String topic;
    private final MessageType<T> type;
    private final ProducerOptions options;
    private final MemberFilter consumers;
    private final MessageHandler<Undelivered<T>> sink;
    private final LongAdder undeliveredCount;
    private final Driver driver;
    private final CompletableFuture<Boolean> surveyed = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private final Map<String, ProducerLink> links = new TreeMap<>();
    private final Map<OutgoingChannel, ProducerLink> connected = new LinkedHashMap<>();
    private final List<Undelivered<Bytes>> givenUp = new ArrayList<>();
    private volatile CompletableFuture<Boolean> progress = new CompletableFuture<>();
    private volatile @Nullable Thread driverThread;
    private @Nullable CloseReason closing;
    private boolean stopping;
    private long flushUntil;
    private long endBy;

    ChannelProducer(
            TransientHub hub,
            String topic,
            MessageType<T> type,
            ProducerOptions options,
            MessageHandler<Undelivered<T>> sink) {
        this.hub = hub;
        this.host = hub.node().host();
        this.topic = topic;
        this.type = type;
        this.options = options;
        this.consumers = new MemberFilter(topic, options.consumers());
        this.sink = sink;
        this.undeliveredCount = hub.node().telemetry().counter("muster_topic_messages_undelivered_total");
        this.driver = Driver.forUserCode(host, "muster-topic-producer");
    }

    /** Starts the driver, and waits briefly until the present subscribers are connected. */
    void start() {
        driver.start(this::step);
        Waits.doneUninterruptibly(host, surveyed, Driver.IDLE);
    }

    @Override
    public void send(T message, Duration timeout) throws InterruptedException {
        Bytes value = encode(message);
        long deadline = Waits.deadline(host, timeout);
        while (true) {
            CompletableFuture<Boolean> next = progress;
            Result result = offer(value, false);
            if (result == Result.SENT) {
                return;
            }
            Duration left = Waits.left(host, deadline);
            if (result == Result.CLOSED || !left.isPositive()) {
                throw notSent(result, timeout);
            }
            Waits.done(host, next, left);
        }
    }

    private ServiceException notSent(Result result, Duration timeout) {
        String why = switch (result) {
            case OFFLINE ->
                "fewer than " + options.minConsumers() + " consumers have connected within " + timeout
                        + "; channels() shows the refused ones";
            case FULL -> "the buffer of a consumer has stayed full for " + timeout + "; try again, or lower maxLag";
            default -> "the producer is closed; open another";
        };
        return new ServiceException(
                ServiceCodes.NOTHING_SENT,
                result == Result.CLOSED ? ServiceException.Reason.CLOSED : ServiceException.Reason.UNAVAILABLE,
                "a message of topic '" + topic + "' was not sent: " + why);
    }

    @Override
    public Result trySend(T message) {
        return offer(encode(message), false);
    }

    private Bytes encode(T message) {
        WorkflowThread.forbid("a topic");
        RequestKey.refuse("a message of a TopicProducer");
        return type.encode(message);
    }

    /** Buffers a message of {@code publish}, which waits neither for consumers nor for space. */
    void publish(TransientHub.Message message) {
        if (!message.type().equals(type.name())) {
            throw new ServiceException(
                    ServiceCodes.OTHER_MESSAGE_TYPE,
                    ServiceException.Reason.CONFLICT,
                    "the producer of topic '" + topic + "' sends " + type.name() + ", not " + message.type()
                            + ": use two topics");
        }
        if (offer(message.value(), true) == Result.CLOSED) {
            report(new Undelivered<>(message.value(), Optional.empty(), CloseReason.CLOSED));
        }
    }

    private Result offer(Bytes value, boolean forced) {
        if (value.size() > hub.node().config().limits().frameSize() / 2) {
            throw new CommandRejectedException(
                    CommandRejectedException.Reason.TOO_LARGE,
                    "a message of " + value.size() + " bytes: raise muster.limits.frame-size to twice that",
                    null);
        }
        synchronized (this) {
            if (closing != null) {
                return Result.CLOSED;
            }
            if (!forced && connected.size() < options.minConsumers()) {
                return Result.OFFLINE;
            }
            if (!forced && connected.keySet().stream().anyMatch(OutgoingChannel::isFull)) {
                return Result.FULL;
            }
            if (!connected.isEmpty()) {
                WriteOutcomes.run(() -> buffer(new ChannelExchange.Item(hub.nextNumber(), value)));
                return Result.SENT;
            }
        }
        report(new Undelivered<>(value, Optional.empty(), CloseReason.NOT_FOUND));
        return Result.SENT;
    }

    private void buffer(ChannelExchange.Item message) {
        connected.forEach((channel, link) -> {
            channel.add(message);
            if (channel.isOverflowing()) {
                link.terminate(channel, CloseReason.TOO_SLOW);
            }
        });
        dropTerminated();
        driver.wake();
    }

    private void dropTerminated() {
        connected.keySet().removeIf(channel -> !channel.meter().isConnected());
    }

    private void report(Undelivered<Bytes> lost) {
        undeliveredCount.increment();
        try {
            sink.handle(new Undelivered<>(type.decode(lost.message()), lost.node(), lost.reason()));
        } catch (Throwable e) {
            UserFailures.log(
                    Level.WARNING,
                    ServiceCodes.STREAM_CALLBACK_FAILED + " the sink of topic '" + topic + "' failed",
                    e,
                    type.secrets(lost.message()));
        }
    }

    private Duration step() {
        driverThread = Thread.currentThread();
        Map<String, Member> members = hub.members();
        Set<String> allowed =
                members.values().stream().filter(this::allows).map(Member::id).collect(Collectors.toSet());
        CompletableFuture<Boolean> waiting = progress;
        List<Undelivered<Bytes>> lost;
        long pause = TransientHub.PERIOD.toNanos();
        boolean done;
        synchronized (this) {
            long now = host.nanoTime();
            follow(members.keySet(), now);
            admit(allowed, now);
            done = hasClosed(now);
            for (ProducerLink link : done ? List.<ProducerLink>of() : links.values()) {
                pause = Math.min(pause, link.send(now, this::exchange, driver::wake));
            }
            if (links.values().stream().allMatch(ProducerLink::wasAsked)) {
                surveyed.complete(true);
            }
            lost = List.copyOf(givenUp);
            givenUp.clear();
            progress = new CompletableFuture<>();
        }
        waiting.complete(true);
        lost.forEach(this::report);
        // Clears any interrupt that the application's code has left, because it would end the driver.
        Thread.interrupted();
        if (done) {
            end();
        }
        return Duration.ofNanos(pause);
    }

    private ChannelExchange exchange(List<ChannelExchange.Part> parts) {
        return new ChannelExchange(hub.node().id(), hub.incarnation(), topic, type.name(), parts);
    }

    private boolean allows(Member member) {
        return consumers.selects(member)
                && options.claims().entrySet().stream()
                        .allMatch(claim -> hub.node()
                                .claims(member.id())
                                .getOrDefault(claim.getKey(), List.of())
                                .containsAll(claim.getValue()));
    }

    /** Keeps one link for each current member, and processes the responses that have arrived. */
    private void follow(Set<String> members, long now) {
        members.forEach(id -> links.computeIfAbsent(id, _ -> new ProducerLink(hub.node(), id, options, givenUp::add)));
        links.forEach((id, link) -> {
            link.receive(now);
            if (!members.contains(id)) {
                link.channels().forEach(link::lose);
            }
        });
        links.keySet().retainAll(members);
        dropTerminated();
    }

    private void admit(Set<String> allowed, long now) {
        links.forEach((id, link) -> link.channels().forEach(channel -> {
            if (link.isSilent(now)) {
                link.lose(channel);
                connected.remove(channel);
                return;
            }
            CloseReason refusal = refusal(channel, allowed.contains(id), now);
            if (refusal == null) {
                link.connect(channel, hub::nextNumber);
                connected.put(channel, link);
            } else {
                link.terminate(channel, refusal);
                connected.remove(channel);
            }
        }));
    }

    private @Nullable CloseReason refusal(OutgoingChannel channel, boolean allowed, long now) {
        if (channel.meter().reason() == CloseReason.TOO_SLOW || channel.isTooSlow()) {
            return CloseReason.TOO_SLOW;
        }
        if (!allowed || !channel.isWanted()) {
            return CloseReason.NOT_ALLOWED;
        }
        if (closing != null) {
            // A disconnected subscriber may lack messages, so its channel must not end as an orderly close.
            if (!channel.meter().isConnected()) {
                return Objects.requireNonNullElse(channel.meter().reason(), CloseReason.NOT_FOUND);
            }
            return channel.isEmpty() ? closing : flushRefusal(channel, now);
        }
        return connected.containsKey(channel) || connected.size() < options.maxConsumers()
                ? null
                : CloseReason.NO_CAPACITY;
    }

    /**
     * Returns why a closing producer gives up on a channel with unsent messages, or null to keep waiting. It waits
     * while the subscriber makes progress, unless the node stops.
     */
    private @Nullable CloseReason flushRefusal(OutgoingChannel channel, long now) {
        if (now - flushUntil < 0) {
            return null;
        }
        if (channel.hasStalledFor(FLUSH)) {
            return CloseReason.TOO_SLOW;
        }
        if (stopping || now - channel.progressAt() >= 2 * FLUSH.toNanos()) {
            return CloseReason.NOT_FOUND;
        }
        endBy = now + AFTER_FLUSH.toNanos();
        return null;
    }

    private boolean hasClosed(long now) {
        return closing != null
                && connected.isEmpty()
                && (links.values().stream().allMatch(ProducerLink::isSettled) || now - endBy >= 0);
    }

    private void end() {
        driver.stop();
        hub.remove(topic, this);
        ended.complete(true);
    }

    @Override
    public synchronized List<ChannelStatus> channels() {
        List<ChannelStatus> all = new ArrayList<>();
        links.forEach((id, link) -> link.channels().forEach(channel -> all.add(channel.status(topic, id))));
        all.sort(Comparator.comparing(ChannelStatus::node).thenComparingLong(ChannelStatus::subscriber));
        return all;
    }

    /** Refuses further messages, and returns the time by which the driver should have ended. */
    synchronized long beginClose(CloseReason reason) {
        stopping |= reason == CloseReason.STOPPED;
        if (closing == null) {
            closing = reason;
            flushUntil = Waits.deadline(host, FLUSH);
            endBy = flushUntil + AFTER_FLUSH.toNanos();
            driver.wake();
        }
        return endBy;
    }

    @Override
    public void close() {
        long deadline = beginClose(CloseReason.CLOSED);
        if (!Thread.currentThread().equals(driverThread)) {
            while (!Waits.doneUninterruptibly(host, ended, Waits.left(host, deadline))) {
                deadline = beginClose(CloseReason.CLOSED);
                if (!Waits.left(host, deadline).isPositive()) {
                    break;
                }
            }
            // Frees the topic for a new producer, even if the driver is stuck in the application's code.
            hub.remove(topic, this);
        }
    }
}
