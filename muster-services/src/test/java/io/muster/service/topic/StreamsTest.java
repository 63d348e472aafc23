package io.muster.service.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Conditions;
import io.muster.Member;
import io.muster.NotReadyException;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class StreamsTest {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final ProducerOptions SMALL = ProducerOptions.DEFAULT.withBuffer(4);
    private static final SubscriberOptions ANY = SubscriberOptions.DEFAULT;
    private static final SubscriberOptions FROM_N1 = ANY.withSource("n1");

    private final ServiceCluster cluster = new ServiceCluster(1, Map.of(), services -> {}, Service.TOPICS);
    private final List<Undelivered<Integer>> undelivered = new ArrayList<>();

    @BeforeEach
    void connect() {
        run(2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void run(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    private TransientTopic<Integer> topic(String node) {
        return cluster.on(node).topics().transientTopic("prices", Integer.class);
    }

    private TopicProducer<Integer> producer(ProducerOptions options) {
        return topic("n1").producer(options, undelivered::add);
    }

    private List<Integer> collect(String node, SubscriberOptions options) {
        List<Integer> got = new ArrayList<>();
        topic(node).subscribe(options, got::add);
        return got;
    }

    private void label(String node, String... labels) {
        cluster.sim().node(node).administration().setLabels(List.of(labels));
        run(2);
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private static void send(TopicProducer<Integer> producer, int from, int to) throws InterruptedException {
        for (int i = from; i < to; i++) {
            producer.send(i, LONG);
        }
    }

    private static CloseReason reason(Subscription subscription) {
        return subscription.closed().toCompletableFuture().getNow(null);
    }

    @Test
    void aSlowConsumerIsCutOffAndTheFastOneLosesNothing() throws Exception {
        List<Integer> fast = collect("n2", ANY);
        TopicReceiver<Integer> slow = topic("n3").receiver(ANY.withBuffer(2));
        TopicProducer<Integer> producer = producer(SMALL);
        send(producer, 0, 6);
        assertEquals(TopicProducer.Result.FULL, producer.trySend(-1));
        assertEquals(
                "MUSTER-0956",
                assertThrows(ServiceException.class, () -> producer.send(-1, Duration.ofSeconds(1)))
                        .code());
        send(producer, 6, 50);
        run(1);
        assertEquals(range(0, 50), fast);
        assertEquals(
                CloseReason.TOO_SLOW,
                assertThrows(SubscriptionClosedException.class, slow::tryReceive)
                        .closeReason());
        assertEquals(
                range(0, 6).stream()
                        .map(i -> new Undelivered<>(i, Optional.of("n3"), CloseReason.TOO_SLOW))
                        .toList(),
                undelivered);
        for (String node : List.of("n1", "n2")) {
            ChannelStatus channel = cluster.on(node).topics().channels().getFirst();
            assertEquals(
                    List.of(ChannelStatus.State.CONNECTED, 50L, 50L),
                    List.of(channel.state(), channel.messages(), channel.bytes()));
        }
        assertEquals(
                1,
                cluster.sim()
                        .node("n1")
                        .metrics()
                        .get("muster_topic_channels_closed_total{direction=\"outgoing\",reason=\"too_slow\"}"));
    }

    @Test
    void aReceiverSetsThePaceAndGetsEverythingBeforeTheEnd() throws Exception {
        TopicReceiver<Integer> receiver = topic("n2").receiver(FROM_N1.withBuffer(2));
        TopicProducer<Integer> producer =
                producer(SMALL.withMaxLag(java.time.temporal.ChronoUnit.FOREVER.getDuration()));
        assertEquals(Optional.empty(), receiver.receive(Duration.ofSeconds(1)));
        CompletableFuture<Boolean> sent = cluster.fork("n1", () -> {
            try (producer) {
                send(producer, 0, 30);
            }
            return true;
        });
        run(10);
        assertFalse(sent.isDone());
        for (int i = 0; i < 30; i++) {
            assertEquals(Optional.of(i), receiver.receive(LONG));
            cluster.sim().runFor(Duration.ofMillis(100));
        }
        assertEquals(
                CloseReason.CLOSED,
                assertThrows(SubscriptionClosedException.class, () -> receiver.receive(LONG))
                        .closeReason());
        assertEquals(TopicProducer.Result.CLOSED, producer.trySend(0));
        assertEquals(List.of(), undelivered);
    }

    private Subscription steady(String node, List<Integer> got) {
        return topic(node).subscribe(ANY.withBuffer(20), message -> {
            cluster.sim().node(node).host().sleep(Duration.ofSeconds(1));
            got.add(message);
        });
    }

    @Test
    void aSteadyConsumerOutlastsTheLagAndTheClose() throws Exception {
        List<Integer> got = new ArrayList<>();
        Subscription steady = steady("n2", got);
        try (TopicProducer<Integer> producer = producer(SMALL.withBuffer(20))) {
            send(producer, 0, 60);
            // The buffer that the producer keeps full must not count against a publisher's message.
            topic("n3").publish(-1);
        }
        run(30);
        assertTrue(got.remove(Integer.valueOf(-1)));
        assertEquals(range(0, 60), got);
        assertEquals(List.of(), undelivered);
        assertFalse(steady.closed().toCompletableFuture().isDone());
    }

    @Test
    void theSinkGetsExactlyWhatAClosedSubscriberHasNotTaken() throws Exception {
        TopicReceiver<Integer> receiver = topic("n2").receiver(ANY);
        send(producer(SMALL), 0, 10);
        run(1);
        for (int i = 0; i < 4; i++) {
            assertEquals(Optional.of(i), receiver.tryReceive());
        }
        receiver.close();
        run(1);
        assertEquals(
                range(4, 10), undelivered.stream().map(Undelivered::message).toList());
    }

    @Test
    void theSinkGetsTheBufferOfASubscriberWhoseNodeCrashes() throws Exception {
        TopicReceiver<Integer> receiver = topic("n2").receiver(ANY);
        send(producer(SMALL), 0, 10);
        assertEquals(Optional.of(0), receiver.receive(LONG));
        run(1);
        cluster.sim().crash("n2");
        run(10);
        assertEquals(
                range(1, 10), undelivered.stream().map(Undelivered::message).toList());
    }

    @Test
    void aNodeThatStopsLeavesASteadyConsumerItsBuffer() throws Exception {
        List<Integer> got = new ArrayList<>();
        Subscription steady = steady("n2", got);
        send(producer(SMALL.withBuffer(20)), 0, 40);
        cluster.sim().stop("n1");
        run(40);
        assertFalse(undelivered.isEmpty());
        undelivered.forEach(lost -> got.add(lost.message()));
        assertEquals(range(0, 40), List.copyOf(new TreeSet<>(got)));
        assertFalse(steady.closed().toCompletableFuture().isDone());
    }

    @Test
    void aCloseThatLeavesMessagesBehindIsNoOrderlyEnd() throws Exception {
        Subscription stuck = topic("n2").receiver(FROM_N1.withBuffer(1));
        try (TopicProducer<Integer> producer = producer(SMALL)) {
            send(producer, 0, 3);
        }
        run(1);
        assertEquals(CloseReason.TOO_SLOW, reason(stuck));
        assertEquals(range(0, 3), undelivered.stream().map(Undelivered::message).toList());
    }

    @Test
    void eachRefusalHasItsReasonAndAFreePlaceIsFilled() throws Exception {
        label("n2", "gpu");
        Subscription first = topic("n2").receiver(ANY);
        TopicProducer<Integer> producer =
                producer(SMALL.withMaxConsumers(1).withConsumers(member -> member.hasLabel("gpu")));
        List<Subscription> refused = List.of(
                topic("n2").receiver(FROM_N1),
                topic("n3").receiver(FROM_N1),
                topic("n3").receiver(ANY.withSource("n2")));
        List<Integer> next = collect("n2", ANY);
        List<Integer> excluded = collect("n3", ANY);
        run(6);
        assertEquals(
                List.of(CloseReason.NO_CAPACITY, CloseReason.NOT_ALLOWED, CloseReason.NOT_FOUND),
                refused.stream().map(StreamsTest::reason).toList());
        topic("n1").publish(0);
        first.close();
        run(1);
        send(producer, 1, 3);
        run(1);
        label("n2");
        assertEquals(TopicProducer.Result.OFFLINE, producer.trySend(3));
        topic("n1").publish(4);
        assertEquals(new Undelivered<>(4, Optional.empty(), CloseReason.NOT_FOUND), undelivered.getLast());
        assertEquals(List.of(range(1, 3), List.of()), List.of(next, excluded));
        assertEquals(
                "MUSTER-0957",
                assertThrows(ServiceException.class, () -> producer(SMALL)).code());
    }

    @Test
    void aNodeWithoutTheClaimIsNotAllowed() {
        Subscription subscription = topic("n2").receiver(FROM_N1);
        assertEquals(
                TopicProducer.Result.OFFLINE,
                producer(SMALL.withClaim("role", "billing")).trySend(1));
        run(1);
        assertEquals(CloseReason.NOT_ALLOWED, reason(subscription));
    }

    @Test
    void aSubscriberSelectsPublishersAndProducers() throws Exception {
        label("n2", "eu");
        List<Integer> labelled = collect("n3", ANY.withProducers(member -> member.hasLabel("eu")));
        List<Integer> near = collect("n3", ANY.withProducers(member -> member.isWithin(Duration.ZERO)));
        List<Integer> broken = collect("n3", ANY.withProducers(member -> {
            throw new LinkageError("planted");
        }));
        List<Integer> all = collect("n3", ANY);
        producer(SMALL).send(1, LONG);
        topic("n2").publish(2);
        topic("n3").publish(3);
        run(1);
        assertEquals(List.of(List.of(2), List.of(3), List.of()), List.of(labelled, near, broken));
        assertEquals(Set.of(1, 2, 3), Set.copyOf(all));
    }

    @Test
    void aSubscriberReconnectsAfterARestartUnlessItNamedItsSource() throws Exception {
        List<Integer> any = collect("n2", ANY);
        List<Integer> named = new ArrayList<>();
        Subscription subscription = topic("n2").subscribe(FROM_N1, named::add);
        send(producer(SMALL), 0, 10);
        run(1);
        cluster.sim().crash("n1");
        cluster.sim().restart("n1");
        send(producer(SMALL), 10, 20);
        run(1);
        assertEquals(List.of(range(0, 20), range(0, 10)), List.of(any, named));
        assertEquals(CloseReason.NOT_FOUND, reason(subscription));
    }

    @Test
    void aNamedSourceEndsAtAGapWhoseCauseTheSubscriberNeverHeard() throws Exception {
        AtomicBoolean allowed = new AtomicBoolean(true);
        List<Integer> got = new ArrayList<>();
        Subscription subscription = topic("n2").subscribe(FROM_N1, got::add);
        TopicProducer<Integer> producer = producer(SMALL.withMinConsumers(0).withConsumers(member -> allowed.get()));
        send(producer, 0, 1);
        run(1);
        cluster.sim().pause("n2", Duration.ofMillis(1500));
        cluster.sim().runFor(Duration.ofMillis(400));
        allowed.set(false);
        send(producer, 1, 2);
        cluster.sim().runFor(Duration.ofMillis(300));
        allowed.set(true);
        run(2);
        send(producer, 2, 3);
        run(1);
        assertEquals(List.of(0), got);
        assertEquals(CloseReason.NOT_FOUND, reason(subscription));
    }

    @Test
    void underNetworkFaultsEachMessageArrivesOnceInOrderOrIsReported() {
        List<Integer> got = collect("n2", ANY.withBuffer(3));
        TopicProducer<Integer> producer = producer(SMALL.withMaxLag(LONG));
        CompletableFuture<Boolean> sent = cluster.fork("n1", () -> {
            for (int i = 0; i < 300; i++) {
                producer.send(i, LONG);
                cluster.sim().node("n1").host().sleep(Duration.ofMillis(50));
            }
            return true;
        });
        for (SplittableRandom random = new SplittableRandom(1); !sent.isDone(); run(2)) {
            int seconds = random.nextInt(1, 9);
            switch (random.nextInt(4)) {
                case 0 -> cluster.sim().cut("n1", "n2");
                case 1 -> cluster.sim().pause("n2", Duration.ofSeconds(seconds));
                default -> cluster.sim().cut("n2", "n1");
            }
            run(seconds);
            cluster.sim().heal();
        }
        assertTrue(sent.join());
        producer.close();
        run(1);
        Set<Integer> all = new TreeSet<>(got);
        assertEquals(List.copyOf(all), got);
        assertFalse(undelivered.isEmpty());
        undelivered.forEach(lost -> all.add(lost.message()));
        assertEquals(range(0, 300), List.copyOf(all));
    }

    @Test
    void theLargestMessagesReachSeveralSubscribersOfOneNode() throws Exception {
        AtomicInteger got = new AtomicInteger();
        for (int i = 0; i < 5; i++) {
            cluster.on("n2").topics().transientTopic("frames", byte[].class).subscribe(frame -> got.incrementAndGet());
        }
        try (var producer =
                cluster.on("n1").topics().transientTopic("frames", byte[].class).producer(SMALL)) {
            for (int i = 0; i < 6; i++) {
                producer.send(new byte[262_000], LONG);
            }
        }
        assertEquals(30, got.get());
    }

    private static final class Signals implements Flow.Subscriber<Integer> {
        final List<Object> all = new ArrayList<>();
        Flow.Subscription subscription;

        @Override
        public void onSubscribe(Flow.Subscription given) {
            subscription = given;
            given.request(2);
        }

        @Override
        public void onNext(Integer item) {
            all.add(item);
        }

        @Override
        public void onError(Throwable failure) {
            all.add(failure.getClass());
        }

        @Override
        public void onComplete() {
            all.add("complete");
        }
    }

    @Test
    void aFlowSubscriberGetsWhatItRequestsAndOneEnd() throws Exception {
        List<Signals> flows = Stream.generate(Signals::new).limit(4).toList();
        flows.forEach(topic("n2").publisher(FROM_N1)::subscribe);
        try (TopicProducer<Integer> producer = producer(SMALL)) {
            send(producer, 0, 3);
        }
        run(1);
        flows.get(0).subscription.request(Long.MAX_VALUE);
        flows.get(0).subscription.request(Long.MAX_VALUE);
        flows.get(1).subscription.cancel();
        flows.get(2).subscription.request(0);
        run(1);
        cluster.on("n2").drain();
        run(1);
        assertEquals(
                List.of(
                        List.of(0, 1, 2, "complete"),
                        List.of(0, 1),
                        List.of(0, 1, IllegalArgumentException.class),
                        List.of(0, 1, SubscriptionClosedException.class)),
                flows.stream().map(flow -> flow.all).toList());
    }

    @Test
    void aConditionOnSubscribersHoldsAgainAfterTheyReturn() {
        List<Boolean> heard = new ArrayList<>();
        Conditions.Count gpus = topic("n1").subscribers(member -> member.hasLabel("gpu"));
        gpus.observe(2, heard::add);
        collect("n2", ANY);
        collect("n3", ANY);
        label("n2", "gpu");
        assertEquals(List.of(), heard);
        label("n3", "gpu");
        cluster.sim().crash("n3");
        run(3);
        collect("n2", ANY);
        assertEquals(
                List.of("n2", "n2"),
                cluster.sim().await(gpus.atLeast(2)).stream().map(Member::id).toList());
        CompletableFuture<List<Member>> never = gpus.atLeast(3);
        run(1);
        cluster.sim().stop("n1");
        assertEquals(List.of(true, false, true), heard);
        assertInstanceOf(NotReadyException.class, never.exceptionNow());
    }
}
