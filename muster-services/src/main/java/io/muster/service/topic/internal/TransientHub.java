package io.muster.service.topic.internal;

import io.muster.Member;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.codec.TypeCodec;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
import io.muster.service.internal.WorkflowThread;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TransientTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Routes the messages of transient topics to the other members and to this node's subscribers. Thread-safe. */
final class TransientHub {
    static final String REQUEST_TOPIC = "muster-topics";

    private static final int SUBSCRIBERS_MAX = 10_000;
    private static final long MEMBERS_NANOS = 1_000_000_000L;

    record Message(String topic, String type, Bytes value) {
        /** What it takes in a queue and in a request, at most. */
        int size() {
            return value.size() + 3 * (topic.length() + type.length()) + 64;
        }
    }

    /** The body of a request. */
    record Batch(List<Message> messages) {
        static final TypeCodec<Batch> CODEC = ServiceCodecs.of(Batch.class);
    }

    private final MusterNode node;
    private final HandlerScope scope;
    private final List<TransientSubscriber<?>> subscribers = new CopyOnWriteArrayList<>();
    private Map<String, PeerQueue> peers = Map.of();
    private long peersUntil;

    TransientHub(MusterNode node, HandlerScope scope) {
        this.scope = scope;
        this.node = node;
        // The handler ends with the node.
        var unused = node.requests().serve(REQUEST_TOPIC, body -> {
            Objects.requireNonNull(Batch.CODEC.decode(body)).messages.forEach(this::deliver);
            return CompletableFuture.completedFuture(new byte[0]);
        });
    }

    <T> TransientTopic<T> topic(String name, MessageType<T> type) {
        return new TransientTopic<>() {
            @Override
            public void publish(T value) {
                WorkflowThread.forbid("a topic");
                Message message = new Message(name, type.name(), type.encode(value));
                peers().values().forEach(peer -> peer.add(message));
                deliver(message);
            }

            @Override
            public Subscription subscribe(MessageHandler<T> handler) {
                WorkflowThread.forbid("a topic");
                if (subscribers.size() >= SUBSCRIBERS_MAX) {
                    throw new OverloadedException(
                            "the " + SUBSCRIBERS_MAX + " subscribers of this node", Driver.IDLE, null);
                }
                TransientSubscriber<T> subscriber =
                        new TransientSubscriber<>(node, name, type, scope.around(handler), subscribers::remove);
                subscribers.add(subscriber);
                return subscriber;
            }
        };
    }

    private synchronized Map<String, PeerQueue> peers() {
        long now = node.host().nanoTime();
        if (peers.isEmpty() || peersUntil - now <= 0) {
            Map<String, PeerQueue> current = new TreeMap<>();
            for (Member member : node.group(TopicState.GROUP).status().members()) {
                PeerQueue known = peers.get(member.id());
                if (!member.id().equals(node.id())) {
                    current.put(member.id(), known == null ? new PeerQueue(node, member.id()) : known);
                }
            }
            peers = current;
            peersUntil = now + MEMBERS_NANOS;
        }
        return peers;
    }

    private void deliver(Message message) {
        subscribers.forEach(subscriber -> subscriber.offer(message));
    }

    /** Ends all subscriptions, and waits for the handlers that are running. */
    void drain(Duration grace) {
        long deadline = Waits.deadline(node.host(), grace);
        List<TransientSubscriber<?>> all = List.copyOf(subscribers);
        stop();
        all.forEach(each -> Waits.doneUninterruptibly(node.host(), each.idle(), Waits.left(node.host(), deadline)));
    }

    void stop() {
        subscribers.forEach(subscriber -> subscriber.end(CloseReason.STOPPED));
    }
}
