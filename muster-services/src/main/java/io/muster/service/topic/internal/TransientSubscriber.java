package io.muster.service.topic.internal;

import io.muster.Host;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.Driver;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.builds.Unreadable;
import io.muster.service.topic.ChannelStatus;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.SubscriberOptions;
import io.muster.service.topic.SubscriptionClosedException;
import io.muster.service.topic.TopicReceiver;
import io.muster.service.topic.internal.TransientHub.Message;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One subscriber of a transient topic, with its buffer and its ends of the channels. With a handler, it has a thread
 * only while messages wait. Thread-safe.
 */
final class TransientSubscriber<T> implements TopicReceiver<T> {
    /**
     * The age of the oldest buffered message from which a subscriber with a full buffer counts as too slow. The next
     * published message then ends its subscription.
     */
    private static final long LAG_NANOS = 1_000_000_000L;

    private static final int BYTES_MAX = 16 << 20;

    /** A message in the buffer; {@code onTaken} tells its source when the application takes it. */
    private record Waiting(Message message, long since, Runnable onTaken) {}

    /** What this subscriber knows of one sending node. */
    private final class Source {
        final ChannelMeter meter = new ChannelMeter(hub.node(), ChannelStatus.Direction.INCOMING);
        long heardAt = host.nanoTime();
        // Whether the node sends through a producer, which makes contact even when it has no message.
        boolean producer;
        long incarnation;
        long connection;
        long accepted;
        long taken;
    }

    private final TransientHub hub;
    private final Host host;
    private final long id;
    private final long bytesMax;
    private final String topic;
    private final AtomicLong unreadable = new AtomicLong();
    private final MessageType<T> type;
    private final SubscriberOptions options;
    private final MemberFilter producers;
    private final @Nullable MessageHandler<T> handler;
    private final CompletableFuture<CloseReason> closed = new CompletableFuture<>();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Map<String, Source> sources = new TreeMap<>();
    private CompletableFuture<Boolean> idle = CompletableFuture.completedFuture(true);
    private CompletableFuture<Boolean> arrival = new CompletableFuture<>();
    private long bytes;
    private long taken;

    /**
     * The number of waiting messages that did not come from a producer. Only these can cut the subscriber off, because
     * a producer may keep the buffer full without harm.
     */
    private int published;

    private @Nullable CloseReason endWhenEmpty;
    private volatile @Nullable CloseReason ended;

    TransientSubscriber(
            TransientHub hub,
            String topic,
            MessageType<T> type,
            SubscriberOptions options,
            @Nullable MessageHandler<T> handler) {
        this.hub = hub;
        this.bytesMax = NodeInternals.of(hub.node()).heap().buffer(BYTES_MAX);
        this.host = hub.node().host();
        this.id = hub.incarnation() + hub.nextNumber();
        this.topic = topic;
        this.type = type;
        this.options = options;
        this.producers = new MemberFilter(topic, options.producers());
        this.handler = handler;
        options.source().ifPresent(node -> source(node).producer = true);
    }

    long id() {
        return id;
    }

    String topic() {
        return topic;
    }

    private Source source(String node) {
        return sources.computeIfAbsent(node, _ -> new Source());
    }

    /** Returns whether this subscriber accepts messages from a node. */
    private boolean wants(String node) {
        return options.source().map(only -> only.equals(node)).orElse(true)
                && (options.producers().equals(SubscriberOptions.DEFAULT.producers())
                        || producers.selects(hub.members().get(node)));
    }

    /** Takes a message that was published to all nodes. */
    void offer(String from, Message message) {
        if (options.source().isEmpty() && wants(from) && !enqueue(from, message)) {
            end(CloseReason.TOO_SLOW);
        }
    }

    private synchronized boolean enqueue(String from, Message message) {
        if (ended != null
                || bytes > bytesMax
                || (published >= options.buffer() && host.nanoTime() - waiting.getFirst().since >= LAG_NANOS)) {
            return false;
        }
        Source source = source(from);
        source.producer = false;
        source.meter.connect();
        source.meter.count(message.value());
        published++;
        append(message, () -> published--);
        return true;
    }

    private void append(Message message, Runnable onTaken) {
        waiting.add(new Waiting(message, host.nanoTime(), onTaken));
        bytes += message.size();
        arrival.complete(true);
        if (handler != null && idle.isDone()) {
            host.start("muster-topic-subscriber", this::deliver);
            idle = new CompletableFuture<>();
        }
    }

    /**
     * Processes this subscriber's part of a producer's request, and returns its answer. {@code part} is null if the
     * producer does not know this subscriber yet.
     */
    ChannelExchange.Credit exchange(ChannelExchange request, ChannelExchange.@Nullable Part part) {
        boolean wanted = wants(request.from());
        CloseReason reason = !wanted ? CloseReason.NOT_ALLOWED : part == null ? null : part.ended();
        ChannelExchange.Credit credit;
        synchronized (this) {
            Source source = source(request.from());
            source.producer = true;
            source.heardAt = host.nanoTime();
            if (missedAnEnd(source, request, part)) {
                terminate(request.from(), CloseReason.NOT_FOUND);
            }
            if (reason != null) {
                terminate(request.from(), reason);
            } else if (part != null && endWhenEmpty == null && ended == null) {
                accept(source, request.type(), part.items());
            }
            credit = credit(source, wanted && endWhenEmpty == null);
        }
        if (reason == CloseReason.TOO_SLOW) {
            end(reason);
        }
        endIfEmpty();
        return credit;
    }

    private ChannelExchange.Credit credit(Source source, boolean wanted) {
        return new ChannelExchange.Credit(
                id, wanted, source.accepted, free(), new ChannelExchange.Progress(source.taken, taken));
    }

    /** Returns the final credit of this ended subscriber for the sender of a request, if it knows the sender. */
    synchronized Optional<ChannelExchange.Credit> lastCredit(ChannelExchange request) {
        return Optional.ofNullable(sources.get(request.from()))
                .filter(source -> source.incarnation == request.incarnation())
                .map(source -> credit(source, false));
    }

    /** Records the producer's current connection, and returns whether an earlier one has ended unnoticed. */
    private boolean missedAnEnd(Source source, ChannelExchange request, ChannelExchange.@Nullable Part part) {
        boolean restarted = source.incarnation != request.incarnation();
        boolean wasConnected = source.connection != 0 && source.meter.isConnected();
        if (restarted) {
            source.incarnation = request.incarnation();
            source.connection = 0;
            source.accepted = 0;
            source.taken = 0;
        }
        if (part == null || part.connection() <= source.connection) {
            return restarted && wasConnected;
        }
        source.connection = part.connection();
        return wasConnected || (part.interrupted() && source.meter.reason() == null);
    }

    private void accept(Source source, String messageType, List<ChannelExchange.Item> items) {
        source.meter.connect();
        long incarnation = source.incarnation;
        for (ChannelExchange.Item item : items) {
            if (item.sequence() > source.accepted && free() > 0) {
                source.accepted = item.sequence();
                source.meter.count(item.value());
                append(
                        new Message(topic, messageType, item.value()),
                        () -> source.taken = source.incarnation == incarnation ? item.sequence() : 0);
            }
        }
    }

    private int free() {
        return bytes >= bytesMax / 2 ? 0 : Math.max(0, options.buffer() - waiting.size());
    }

    private void terminate(String node, CloseReason reason) {
        if (endWhenEmpty == null) {
            source(node).meter.terminate(reason);
            endWhenEmpty = options.source().equals(Optional.of(node)) ? reason : null;
        }
    }

    /** Ends the channels of silent producers, and forgets nodes that are no members. */
    void expireSources(Set<String> members) {
        synchronized (this) {
            long now = host.nanoTime();
            sources.forEach((node, source) -> {
                if (source.producer
                        && source.meter.reason() == null
                        && now - source.heardAt >= ProducerLink.SILENCE.toNanos()) {
                    terminate(node, CloseReason.NOT_FOUND);
                }
            });
            sources.entrySet()
                    .removeIf(source -> !members.contains(source.getKey())
                            && now - source.getValue().heardAt >= 2 * ProducerLink.SILENCE.toNanos());
        }
        endIfEmpty();
    }

    private void endIfEmpty() {
        CloseReason reason;
        synchronized (this) {
            reason = waiting.isEmpty() && idle.isDone() ? endWhenEmpty : null;
        }
        if (reason != null) {
            end(reason);
        }
    }

    private synchronized @Nullable Message next() {
        Waiting next = waiting.poll();
        if (next == null) {
            idle.complete(true);
            return null;
        }
        bytes -= next.message.size();
        taken++;
        next.onTaken.run();
        return next.message;
    }

    /** Returns a future that completes when the handler has no message left. */
    synchronized CompletableFuture<Boolean> idle() {
        return idle;
    }

    private void deliver() {
        for (Message message = next(); message != null; message = next()) {
            try {
                T value = decodeOrEnd(message);
                if (value != null) {
                    Objects.requireNonNull(handler).handle(value);
                }
            } catch (Throwable e) {
                UserFailures.log(
                        Level.WARNING,
                        "a subscriber of topic '" + topic + "' failed",
                        e,
                        type.secrets(message.value()));
            }
            // The next message must not inherit an interrupt.
            Thread.interrupted();
        }
        endIfEmpty();
    }

    private @Nullable T decodeOrEnd(Message message) {
        try {
            if (message.type().equals(type.name())) {
                return type.decode(message.value());
            }
        } catch (Unreadable newer) {
            // The message is skipped: it is not stored, so it cannot wait for a node that can read it.
            long skipped = unreadable.incrementAndGet();
            if (Long.bitCount(skipped) == 1) {
                Driver.LOG.log(
                        Level.WARNING,
                        ServiceCodes.MESSAGES_SKIPPED + " a subscriber of topic '" + topic + "' has skipped " + skipped
                                + " messages that need " + newer.lacking()
                                + ". Finish the deployment, or use a durable topic");
            }
            return null;
        } catch (ServiceException e) {
            Driver.LOG.log(Level.WARNING, e.getMessage());
        }
        end(CloseReason.WRONG_TYPE);
        return null;
    }

    @Override
    public Optional<T> tryReceive() {
        WorkflowThread.forbid("a topic");
        Message message = next();
        T value = message == null ? null : decodeOrEnd(message);
        endIfEmpty();
        CloseReason reason = ended;
        if (value == null && reason != null) {
            throw new SubscriptionClosedException(topic, reason);
        }
        return Optional.ofNullable(value);
    }

    @Override
    public Optional<T> receive(Duration timeout) throws InterruptedException {
        long deadline = Waits.deadline(host, timeout);
        Optional<T> message = tryReceive();
        while (message.isEmpty() && Waits.done(host, arrival(), Waits.left(host, deadline))) {
            message = tryReceive();
        }
        return message;
    }

    /** Returns a future that is complete when a message waits or the subscription has ended. */
    private synchronized CompletableFuture<Boolean> arrival() {
        if (arrival.isDone() && waiting.isEmpty() && ended == null) {
            arrival = new CompletableFuture<>();
        }
        return arrival;
    }

    private void end(CloseReason reason) {
        if (detach(reason)) {
            // Use a new thread, because the application's callbacks on the future must not run on the sender's.
            host.start("muster-topic-subscriber", () -> closed.complete(reason));
        }
    }

    /** Ends the subscription, and returns whether it was open. */
    private boolean detach(CloseReason reason) {
        synchronized (this) {
            if (ended != null) {
                return false;
            }
            ended = reason;
            waiting.clear();
            arrival.complete(true);
            sources.values().stream()
                    .filter(source -> source.meter.reason() == null)
                    .forEach(source -> source.meter.terminate(reason));
        }
        hub.remove(this);
        if (reason != CloseReason.CLOSED && reason != CloseReason.STOPPED) {
            hub.node().telemetry().counter("muster_topic_subscribers_cut_total").increment();
            Driver.LOG.log(
                    Level.WARNING,
                    ServiceCodes.SUBSCRIBER_CUT_OFF + " a subscriber of " + type.name() + " on topic '" + topic
                            + "' was cut off: " + reason);
        }
        return true;
    }

    @Override
    public synchronized List<ChannelStatus> channels() {
        return sources.entrySet().stream()
                .map(source -> source.getValue().meter.status(topic, source.getKey(), id, waiting.size()))
                .toList();
    }

    @Override
    public CompletionStage<CloseReason> closed() {
        return closed.copy();
    }

    @Override
    public void close() {
        close(CloseReason.CLOSED);
    }

    void close(CloseReason reason) {
        if (detach(reason)) {
            closed.complete(reason);
        }
    }
}
