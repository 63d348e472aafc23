package io.muster.service.topic.internal;

import io.muster.service.internal.stalls.Stalls;
import io.muster.service.lock.internal.LockService;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.Subscription;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** The durable consumers of this node. Each counts against the limit on lock campaigns. Thread-safe. */
final class Consumers {
    private final LockService locks;
    private final HandlerScope scope;
    private final Stalls stalls;
    private final List<Running> all = new CopyOnWriteArrayList<>();

    Consumers(LockService locks, HandlerScope scope, Stalls stalls) {
        this.stalls = stalls;
        this.locks = locks;
        this.scope = scope;
    }

    Stalls stalls() {
        return stalls;
    }

    HandlerScope scope() {
        return scope;
    }

    Subscription start(DurableConsumer<?> consumer) {
        Running running = new Running(consumer, locks.campaignWithGrace(consumer.lockName(), consumer::run));
        all.add(running);
        return running;
    }

    void onNotice(Object notice) {
        if (notice instanceof TopicState.Changed changed) {
            all.stream()
                    .filter(each -> each.consumer.topic().equals(changed.topic()))
                    .forEach(each -> each.consumer.wake());
        }
    }

    void wakeAll() {
        all.forEach(each -> each.consumer.wake());
    }

    /** Reports the end to the subscriptions. The lock service ends their campaigns. */
    void stop() {
        all.forEach(each -> each.closed.complete(CloseReason.STOPPED));
    }

    private final class Running implements Subscription {
        private final DurableConsumer<?> consumer;
        private final AutoCloseable campaign;
        private final CompletableFuture<CloseReason> closed = new CompletableFuture<>();

        Running(DurableConsumer<?> consumer, AutoCloseable campaign) {
            this.consumer = consumer;
            this.campaign = campaign;
        }

        @Override
        public CompletionStage<CloseReason> closed() {
            return closed.copy();
        }

        @Override
        public void close() {
            all.remove(this);
            try {
                campaign.close();
            } catch (Exception e) {
                throw new IllegalStateException("the consumer of topic '" + consumer.topic() + "' did not stop", e);
            } finally {
                closed.complete(CloseReason.CLOSED);
            }
        }
    }
}
