package io.muster.service.topic.internal;

import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.service.internal.Driver;
import io.muster.service.internal.UserFailures;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.internal.TransientHub.Message;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One subscriber of a transient topic, with its own queue. It has a thread only while messages wait. Thread-safe. */
final class TransientSubscriber<T> implements Subscription {
    /** A subscriber is too slow if this many messages wait and the oldest has waited this long. A burst is neither. */
    private static final int BEHIND = 1024;

    private static final long PATIENCE_NANOS = 1_000_000_000L;
    private static final int BYTES_MAX = 16 << 20;

    private record Waiting(Message message, long since) {}

    private final MusterNode node;
    private final String topic;
    private final MessageType<T> type;
    private final MessageHandler<T> handler;
    private final Consumer<TransientSubscriber<?>> onEnd;
    private final CompletableFuture<CloseReason> closed = new CompletableFuture<>();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private CompletableFuture<Boolean> idle = CompletableFuture.completedFuture(true);
    private long bytes;
    private boolean delivering;
    private boolean ended;

    TransientSubscriber(
            MusterNode node,
            String topic,
            MessageType<T> type,
            MessageHandler<T> handler,
            Consumer<TransientSubscriber<?>> onEnd) {
        this.node = node;
        this.topic = topic;
        this.type = type;
        this.handler = handler;
        this.onEnd = onEnd;
    }

    void offer(Message message) {
        if (message.topic().equals(topic) && !enqueue(message)) {
            end(CloseReason.TOO_SLOW);
        }
    }

    private synchronized boolean enqueue(Message message) {
        long now = node.host().nanoTime();
        if (ended
                || bytes > BYTES_MAX
                || (waiting.size() >= BEHIND && now - waiting.getFirst().since >= PATIENCE_NANOS)) {
            return false;
        }
        waiting.add(new Waiting(message, now));
        bytes += message.size();
        if (!delivering) {
            node.host().start("muster-topic-subscriber", this::deliver);
            delivering = true;
            idle = new CompletableFuture<>();
        }
        return true;
    }

    private synchronized @Nullable Message next() {
        Waiting next = waiting.poll();
        delivering = next != null;
        if (!delivering) {
            idle.complete(true);
        }
        bytes -= next == null ? 0 : next.message.size();
        return next == null ? null : next.message;
    }

    /** Returns a future that completes when the handler has no message left. */
    synchronized CompletableFuture<Boolean> idle() {
        return idle;
    }

    private void deliver() {
        for (Message message = next(); message != null; message = next()) {
            try {
                T value = decode(message);
                if (value == null) {
                    end(CloseReason.WRONG_TYPE);
                } else {
                    handler.handle(value);
                }
            } catch (Throwable e) {
                UserFailures.log(Level.WARNING, "a subscriber of topic '" + topic + "' failed", e);
            }
            // The next message must not inherit an interrupt.
            Thread.interrupted();
        }
    }

    private @Nullable T decode(Message message) {
        try {
            return message.type().equals(type.name()) ? type.decode(message.value()) : null;
        } catch (ServiceException e) {
            Driver.LOG.log(Level.WARNING, e.getMessage());
            return null;
        }
    }

    void end(CloseReason reason) {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
            waiting.clear();
        }
        onEnd.accept(this);
        if (reason == CloseReason.TOO_SLOW || reason == CloseReason.WRONG_TYPE) {
            node.telemetry().counter("muster_topic_subscribers_cut_total").increment();
            Driver.LOG.log(
                    Level.WARNING,
                    "MUSTER-0951 a subscriber of " + type.name() + " on topic '" + topic + "' was cut off: " + reason);
            // The application's stages must not run on the publisher's thread.
            node.host().start("muster-topic-subscriber", () -> closed.complete(reason));
        } else {
            closed.complete(reason);
        }
    }

    @Override
    public CompletionStage<CloseReason> closed() {
        return closed.copy();
    }

    @Override
    public void close() {
        end(CloseReason.CLOSED);
    }
}
