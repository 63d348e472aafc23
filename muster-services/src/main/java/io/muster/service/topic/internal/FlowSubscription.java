package io.muster.service.topic.internal;

import io.muster.OverloadedException;
import io.muster.codec.view.SensitiveValues;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.UserFailures;
import io.muster.service.internal.Wakeup;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.SubscriptionClosedException;
import io.muster.service.topic.TopicReceiver;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes the messages of a receiver to a {@link Flow.Subscriber} on demand, all on one thread. */
final class FlowSubscription<T> implements Flow.Subscription {
    private final TopicReceiver<T> receiver;
    private final HandlerScope scope;
    private final Wakeup wakeup;
    private final AtomicLong demand = new AtomicLong();
    private volatile boolean cancelled;
    private volatile @Nullable IllegalArgumentException misuse;

    /** The last message that the subscriber got, which its failure may quote. */
    private @Nullable T latest;

    private FlowSubscription(TransientHub hub, TopicReceiver<T> receiver) {
        this.receiver = receiver;
        this.scope = hub.scope();
        this.wakeup = new Wakeup(hub.node().host());
    }

    /** Opens a receiver for a subscriber. A failure to open it goes to {@code onError}, as {@link Flow} requires. */
    static <T> void start(
            TransientHub hub, Supplier<TopicReceiver<T>> receivers, Flow.Subscriber<? super T> subscriber) {
        Objects.requireNonNull(subscriber, "subscriber");
        try {
            FlowSubscription<T> subscription = new FlowSubscription<>(hub, receivers.get());
            hub.node().host().start("muster-topic-subscriber", () -> subscription.run(subscriber));
        } catch (OverloadedException e) {
            SubmissionPublisher<T> failed = new SubmissionPublisher<>(Runnable::run, 1);
            failed.closeExceptionally(e);
            failed.subscribe(subscriber);
        }
    }

    private void run(Flow.Subscriber<? super T> subscriber) {
        try (receiver) {
            subscriber.onSubscribe(this);
            SubscriptionClosedException end = forward(scope.around(subscriber::onNext));
            if (cancelled) {
                return;
            }
            if (misuse != null) {
                subscriber.onError(misuse);
            } else if (end.closeReason() == CloseReason.CLOSED) {
                subscriber.onComplete();
            } else {
                subscriber.onError(end);
            }
        } catch (Throwable e) {
            UserFailures.log(
                    Level.WARNING,
                    ServiceCodes.STREAM_CALLBACK_FAILED + " a Flow.Subscriber of a topic failed, and was cancelled",
                    e,
                    SensitiveValues.in(latest));
        }
    }

    private SubscriptionClosedException forward(MessageHandler<T> onNext) throws Exception {
        CompletableFuture<CloseReason> closed = receiver.closed().toCompletableFuture();
        var _ = closed.thenRun(wakeup::signal);
        while (true) {
            // Clears any interrupt that the subscriber's code has left.
            Thread.interrupted();
            while (demand.get() == 0 && !closed.isDone()) {
                wakeup.await(Driver.IDLE);
            }
            Optional<T> message;
            try {
                message = receiver.receive(Driver.IDLE);
            } catch (SubscriptionClosedException e) {
                return e;
            }
            if (message.isPresent()) {
                demand.decrementAndGet();
                latest = message.get();
                onNext.handle(message.get());
            }
        }
    }

    @Override
    public void request(long count) {
        if (count <= 0) {
            misuse = new IllegalArgumentException("non-positive subscription request: " + count);
            receiver.close();
        } else {
            demand.updateAndGet(before -> before + Math.min(count, Long.MAX_VALUE - before));
            wakeup.signal();
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
        receiver.close();
    }
}
