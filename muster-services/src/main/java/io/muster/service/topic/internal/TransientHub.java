package io.muster.service.topic.internal;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.config.CountLimits;
import io.muster.config.CountLimits.Limit;
import io.muster.internal.NodeInternals;
import io.muster.question.Body;
import io.muster.question.Empty;
import io.muster.question.Question;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Driver;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.Waits;
import io.muster.service.topic.ChannelStatus;
import io.muster.service.topic.CloseReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Routes the messages of transient topics to the other members and to this node's subscribers. Thread-safe. */
final class TransientHub {
    static final Question<Batch, Empty> DELIVER =
            new Question<>("muster-topics", ServiceCodecs.body(Batch.class), Body.EMPTY);

    /** How often producers and conditions look for subscribers. */
    static final Duration PERIOD = Duration.ofMillis(250);

    private static final String CLOSE = "close those that are not needed, or spread them over more nodes";
    private static final Limit OF_TOPIC = new Limit("subscribers of a topic", 10_000, false, CLOSE);

    /** Exceeds the limit of one topic, so that no topic keeps the subscribers of the others out. */
    private static final Limit SUBSCRIBERS = new Limit("subscribers", 2 * OF_TOPIC.max(), false, CLOSE);

    /**
     * The most producers on a node. Each may have one request open to each member, and all services share a limit of
     * 1,000 open requests.
     */
    private static final Limit PRODUCERS = new Limit("producers", 256, false, CLOSE);

    record Message(String topic, String type, Bytes value) {
        /** Returns an upper bound on the bytes that this message takes in a queue or a request. */
        int size() {
            return value.size() + 3 * (topic.length() + type.length()) + 64;
        }
    }

    /** The body of a request. {@code from} is the id of the sending node. */
    record Batch(List<Message> messages, String from) {}

    private record Ended(TransientSubscriber<?> subscriber, long at) {}

    private final MusterNode node;
    private final HandlerScope scope;
    private final List<TransientSubscriber<?>> subscribers = new CopyOnWriteArrayList<>();
    private final Map<String, ChannelProducer<?>> producers = new ConcurrentSkipListMap<>();

    /** The recently ended subscribers by id. They are kept so that producers learn which messages they dropped. */
    private final Map<Long, Ended> ended = new LinkedHashMap<>();

    private final AtomicLong numbers = new AtomicLong();
    private final AtomicBoolean maintained = new AtomicBoolean();
    private final long incarnation;
    private final Driver maintenance;
    private final SubscriberConditions conditions;
    private Map<String, Member> members = Map.of();
    private Map<String, PeerQueue> peers = Map.of();
    private long membersUntil;
    private volatile boolean stopped;

    TransientHub(MusterNode node, HandlerScope scope) {
        this.scope = scope;
        this.node = node;
        // Subscriber ids are derived from this value, so it has only 50 bits to keep them exact in JSON.
        this.incarnation = 1
                + new SplittableRandom(
                                node.host().clock().millis() ^ node.host().nanoTime())
                        .nextLong(1L << 50);
        this.maintenance = Driver.forUserCode(node.host(), "muster-topic-channels");
        this.conditions = new SubscriberConditions(this, node);
        CountLimits limits = NodeInternals.of(node).limits();
        limits.watch(SUBSCRIBERS, subscribers::size);
        limits.watch(PRODUCERS, producers::size);
        limits.watchEach(
                OF_TOPIC,
                () -> subscribers.stream().collect(Collectors.toMap(TransientSubscriber::topic, _ -> 1, Integer::sum)));
        // These request handlers are never removed; they end with the node.
        DELIVER.serve(node.requests(), batch -> {
            batch.messages.forEach(message -> deliver(batch.from, message));
            return Empty.VALUE;
        });
        ChannelExchange.QUESTION.serve(node.requests(), this::exchange);
    }

    MusterNode node() {
        return node;
    }

    HandlerScope scope() {
        return scope;
    }

    SubscriberConditions conditions() {
        return conditions;
    }

    /** Returns a number that differs at each start of this node. */
    long incarnation() {
        return incarnation;
    }

    long nextNumber() {
        return numbers.incrementAndGet();
    }

    Stream<TransientSubscriber<?>> subscribers(String topic) {
        return subscribers.stream().filter(subscriber -> subscriber.topic().equals(topic));
    }

    void add(TransientSubscriber<?> subscriber) {
        requireRoom(SUBSCRIBERS, subscribers.size());
        if (subscribers.size() >= OF_TOPIC.max()) {
            requireRoom(OF_TOPIC, subscribers(subscriber.topic()).count());
        }
        subscribers.add(subscriber);
        if (stopped) {
            subscriber.close(CloseReason.STOPPED);
        }
        startMaintenance();
    }

    void add(String topic, ChannelProducer<?> producer) {
        requireRoom(PRODUCERS, producers.size());
        if (producers.putIfAbsent(topic, producer) != null) {
            throw new ServiceException(
                    ServiceCodes.PRODUCER_EXISTS,
                    ServiceException.Reason.CONFLICT,
                    "node '" + node.id() + "' already has a producer of topic '" + topic
                            + "': share it, or close it first");
        }
        if (stopped) {
            producer.beginClose(CloseReason.STOPPED);
        }
        startMaintenance();
    }

    private static void requireRoom(Limit limit, long count) {
        if (count >= limit.max()) {
            throw new OverloadedException("this node's list of " + limit.max() + " " + limit.name(), Driver.IDLE, null);
        }
    }

    void remove(TransientSubscriber<?> subscriber) {
        synchronized (ended) {
            ended.put(subscriber.id(), new Ended(subscriber, node.host().nanoTime()));
            if (ended.size() > OF_TOPIC.max()) {
                ended.remove(ended.keySet().iterator().next());
            }
        }
        subscribers.remove(subscriber);
    }

    void remove(String topic, ChannelProducer<?> producer) {
        producers.remove(topic, producer);
    }

    /**
     * Starts the periodic maintenance on first use, so that a node without subscribers, producers or conditions has no
     * thread for it.
     */
    void startMaintenance() {
        if (!stopped && maintained.compareAndSet(false, true)) {
            maintenance.start(() -> {
                Set<String> ids = members().keySet();
                subscribers.forEach(subscriber -> subscriber.expireSources(ids));
                forgetEnded();
                conditions.check();
                if (node.glance(TopicState.GROUP).phase() == ClusterStatus.Phase.STOPPED) {
                    // The application closed the node without closing its services.
                    stop();
                }
                return PERIOD;
            });
        }
    }

    private void forgetEnded() {
        long now = node.host().nanoTime();
        synchronized (ended) {
            ended.values().removeIf(each -> now - each.at >= 2 * ProducerLink.SILENCE.toNanos());
        }
    }

    void publish(Message message) {
        ChannelProducer<?> producer = producers.get(message.topic());
        if (producer != null) {
            producer.publish(message);
            return;
        }
        peers().values().forEach(peer -> peer.add(message));
        deliver(node.id(), message);
    }

    private synchronized Map<String, PeerQueue> peers() {
        refreshMembers();
        return peers;
    }

    /** Returns the members by id, including this node. */
    synchronized Map<String, Member> members() {
        refreshMembers();
        return members;
    }

    private void refreshMembers() {
        long now = node.host().nanoTime();
        if (!members.isEmpty() && membersUntil - now > 0) {
            return;
        }
        Map<String, PeerQueue> known = peers;
        members = new TreeMap<>();
        peers = new TreeMap<>();
        for (Member member : node.glance(TopicState.GROUP).members()) {
            members.put(member.id(), member);
            if (!member.id().equals(node.id())) {
                peers.put(
                        member.id(),
                        Objects.requireNonNullElseGet(known.get(member.id()), () -> new PeerQueue(node, member.id())));
            }
        }
        membersUntil = now + PERIOD.toNanos();
    }

    private void deliver(String from, Message message) {
        subscribers(message.topic()).forEach(subscriber -> subscriber.offer(from, message));
    }

    private ChannelExchange.Credits exchange(ChannelExchange request) {
        Map<Long, ChannelExchange.Part> parts = new HashMap<>();
        request.parts().forEach(part -> parts.put(part.subscriber(), part));
        List<ChannelExchange.Credit> open = subscribers(request.topic())
                .limit(ChannelExchange.SUBSCRIBERS_MAX)
                .map(subscriber -> subscriber.exchange(request, parts.remove(subscriber.id())))
                .toList();
        List<Ended> gone;
        synchronized (ended) {
            gone = parts.keySet().stream()
                    .map(ended::get)
                    .filter(Objects::nonNull)
                    .toList();
        }
        return new ChannelExchange.Credits(
                open,
                gone.stream()
                        .flatMap(each -> each.subscriber.lastCredit(request).stream())
                        .toList());
    }

    List<ChannelStatus> channels() {
        List<ChannelStatus> all = new ArrayList<>();
        producers.values().forEach(producer -> all.addAll(producer.channels()));
        subscribers.forEach(subscriber -> all.addAll(subscriber.channels()));
        return all;
    }

    /** Ends all subscriptions, and waits for the handlers that are running. */
    void drain(Duration grace) {
        long deadline = Waits.deadline(node.host(), grace);
        List<TransientSubscriber<?>> all = List.copyOf(subscribers);
        all.forEach(subscriber -> subscriber.close(CloseReason.STOPPED));
        all.forEach(each -> Waits.doneUninterruptibly(node.host(), each.idle(), Waits.left(node.host(), deadline)));
    }

    void stop() {
        stopped = true;
        maintenance.stop();
        conditions.stop();
        subscribers.forEach(subscriber -> subscriber.close(CloseReason.STOPPED));
        producers.values().forEach(producer -> producer.beginClose(CloseReason.STOPPED));
        producers.values().forEach(ChannelProducer::close);
    }
}
