package io.muster.service.topic.internal;

import io.muster.Conditions;
import io.muster.Member;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.RequestKey;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.internal.WriteOutcomes;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.ProducerOptions;
import io.muster.service.topic.SubscriberOptions;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TopicProducer;
import io.muster.service.topic.TopicReceiver;
import io.muster.service.topic.TransientTopic;
import io.muster.service.topic.Undelivered;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Implements {@link TransientTopic} for one name and type. */
record TransientView<T>(TransientHub hub, String name, MessageType<T> type) implements TransientTopic<T> {
    @Override
    public void publish(T value) {
        WorkflowThread.forbid("a topic");
        RequestKey.refuse("a publication to " + this);
        WriteOutcomes.run(() -> hub.publish(new TransientHub.Message(name, type.name(), type.encode(value))));
    }

    @Override
    public Subscription subscribe(MessageHandler<T> handler) {
        return subscribe(SubscriberOptions.DEFAULT, handler);
    }

    @Override
    public Subscription subscribe(SubscriberOptions options, MessageHandler<T> handler) {
        return open(options, hub.scope().around(handler));
    }

    @Override
    public TopicReceiver<T> receiver(SubscriberOptions options) {
        return open(options, null);
    }

    private TransientSubscriber<T> open(SubscriberOptions options, @Nullable MessageHandler<T> handler) {
        WorkflowThread.forbid("a topic");
        requireMember("subscribe to");
        TransientSubscriber<T> subscriber = new TransientSubscriber<>(hub, name, type, options, handler);
        hub.add(subscriber);
        return subscriber;
    }

    @Override
    public Flow.Publisher<T> publisher(SubscriberOptions options) {
        Objects.requireNonNull(options, "options");
        requireMember("subscribe to");
        return subscriber -> FlowSubscription.start(hub, () -> receiver(options), subscriber);
    }

    @Override
    public TopicProducer<T> producer(ProducerOptions options, Consumer<Undelivered<T>> sink) {
        WorkflowThread.forbid("a topic");
        requireMember("open a producer of");
        ChannelProducer<T> producer =
                new ChannelProducer<>(hub, name, type, options, hub.scope().around(sink::accept));
        hub.add(name, producer);
        producer.start();
        return producer;
    }

    @Override
    public Conditions.Count subscribers(Predicate<? super Member> nodes) {
        return hub.conditions().on(name, nodes);
    }

    /** Throws on a client, because members never send to a client and keep only the channels of members. */
    private void requireMember(String action) {
        if (hub.node().config().client()) {
            throw new ServiceException(
                    ServiceCodes.TRANSIENT_TOPIC_ON_CLIENT,
                    ServiceException.Reason.MISUSE,
                    "a client cannot " + action + " the transient topic '" + name
                            + "': run this code on a member, or use a durable topic");
        }
    }

    @Override
    public String toString() {
        return "transient topic '" + name + "'";
    }
}
