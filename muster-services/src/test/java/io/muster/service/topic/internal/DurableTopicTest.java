package io.muster.service.topic.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.Topics;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DurableTopicTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** Room for ten messages of one byte. */
    private static final long TEN = 10 * (TopicTables.OVERHEAD + 1);

    private final List<TopicMessage<Integer>> seen = new ArrayList<>();

    private static ServiceCluster cluster(long seed, Consumer<Services> onStart) {
        return new ServiceCluster(seed, Map.of("muster.snapshot.entries", "50"), onStart, Service.TOPICS);
    }

    private static DurableTopic<Integer> topic(Services services) {
        return services.topics().durable("numbers", Integer.class);
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private List<Integer> values() {
        return seen.stream().map(TopicMessage::value).toList();
    }

    @Test
    void aConsumerThatIsDeadForAMinuteResumesWithoutAGap() {
        try (ServiceCluster cluster = cluster(1, services -> {
            if (services.node().id().equals("n3")) {
                var _ = topic(services).consume("audit", seen::add);
            }
        })) {
            DurableTopic<Integer> topic = topic(cluster.on("n1"));
            assertEquals(0, topic.publishAll(range(0, 10)));
            cluster.sim().runUntil("the checkpoint", LIMIT, () -> seen.size() == 10);
            cluster.sim().runFor(Duration.ofSeconds(1));
            cluster.sim().crash("n3");
            for (int i = 10; i < 130; i++) {
                assertEquals(i, topic.publish(i));
                cluster.sim().runFor(Duration.ofMillis(500));
            }
            assertEquals(120, topic.status().consumers().getFirst().lag());
            cluster.sim().restart("n3");
            cluster.sim().runUntil("the rest", LIMIT, () -> seen.size() >= 130);
            assertEquals(range(0, 130), values());
        }
    }

    @Test
    void underFaultsEachStoredMessageIsDeliveredAndNoneIsSkipped() {
        for (long seed : SeedRange.of(1, 20).toArray()) {
            seen.clear();
            try (ServiceCluster cluster = cluster(seed, services -> {
                var _ = topic(services).consume("audit", seen::add);
                services.node().host().start("publisher", () -> publish(services));
            })) {
                SplittableRandom random = new SplittableRandom(seed);
                for (int i = 0; i < 4; i++) {
                    cluster.strike(random);
                }
                cluster.sim().runFor(Duration.ofSeconds(15));
                long stored = topic(cluster.on("n1")).status().nextOffset();
                assertTrue(stored >= 30, "stored: " + stored);
                long next = 0;
                for (TopicMessage<Integer> message : seen) {
                    assertTrue(message.offset() <= next, "seed " + seed + " skips to " + message);
                    next = Math.max(next, message.offset() + 1);
                }
                assertEquals(stored, next, "seed " + seed);
                cluster.sim().converge();
            }
        }
    }

    @Test
    void aHandlerThatReturnsAtItsInterruptHasNotConsumedItsMessage() {
        try (ServiceCluster cluster = cluster(1, services -> {})) {
            DurableTopic<Integer> topic = topic(cluster.on("n1"));
            Subscription first = topic.consume("audit", message -> {
                try {
                    cluster.on("n1").node().host().sleep(Duration.ofMinutes(message.value()));
                    seen.add(message);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            topic.publishAll(range(0, 3));
            cluster.sim().runFor(Duration.ofSeconds(2));
            first.close();
            var _ = topic(cluster.on("n2")).consume("audit", seen::add);
            cluster.sim().runFor(Duration.ofSeconds(3));
            assertEquals(range(0, 3), values());
        }
    }

    @Test
    void aHandlerThatClosesItsOwnSubscriptionHasConsumedItsMessage() {
        try (ServiceCluster cluster = cluster(1, services -> {})) {
            DurableTopic<Integer> topic = topic(cluster.on("n1"));
            List<Subscription> own = new ArrayList<>();
            own.add(topic.consume("audit", message -> {
                seen.add(message);
                own.getFirst().close();
            }));
            topic.publishAll(range(0, 3));
            cluster.sim().runFor(Duration.ofSeconds(2));
            var _ = topic(cluster.on("n2")).consume("audit", seen::add);
            cluster.sim().runFor(Duration.ofSeconds(3));
            assertEquals(range(0, 3), values());
        }
    }

    private static void publish(Services services) {
        for (int i = 0; i < 30; i++) {
            try {
                services.node().host().sleep(Duration.ofMillis(200));
                topic(services).publish(i);
            } catch (MusterException e) {
                assertTrue(e.retryable(), e::toString);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    @Test
    void aFullTopicRefusesUntilItsConsumersCatchUpAndAgeSparesTheirMessages() {
        try (ServiceCluster cluster = cluster(1, services -> {})) {
            DurableTopic<Integer> topic = topic(cluster.on("n1"));
            topic.retain(new Retention(Duration.ofSeconds(20), TEN, Retention.Policy.REFUSE));
            Subscription first = topic.consume("audit", seen::add);
            cluster.sim().runFor(Duration.ofSeconds(1));
            first.close();
            topic.publishAll(range(0, 10));
            cluster.sim().runFor(Duration.ofSeconds(25));
            assertTrue(assertThrows(OverloadedException.class, () -> topic.publish(10))
                    .getMessage()
                    .contains("numbers"));
            assertEquals(10, topic.read(0, 100).size());

            var _ = topic(cluster.on("n2")).consume("audit", seen::add);
            cluster.sim().runFor(Duration.ofSeconds(2));
            topic.publishAll(range(10, 20));
            cluster.sim().runFor(Duration.ofSeconds(1));
            topic.publish(20);
            assertEquals(11, topic.status().firstOffset());
            cluster.sim().runFor(Duration.ofSeconds(23));
            assertEquals(range(0, 21), values());
            assertEquals(0, topic.status().bytes());
        }
    }

    @Test
    void aTrimmingTopicTellsItsConsumerWhatItMissed() {
        try (ServiceCluster cluster = cluster(1, services -> {})) {
            DurableTopic<Integer> topic = topic(cluster.on("n1"));
            topic.retain(new Retention(Duration.ofDays(1), TEN, Retention.Policy.TRIM));
            Subscription first = topic.consume("audit", seen::add);
            cluster.sim().runFor(Duration.ofSeconds(1));
            first.close();
            range(0, 25).forEach(topic::publish);
            assertEquals(
                    "MUSTER-0947",
                    assertThrows(ServiceException.class, () -> topic.publishAll(range(0, 11)))
                            .code());
            var _ = topic.consume("audit", seen::add);
            cluster.sim().runFor(Duration.ofSeconds(2));
            assertEquals(range(15, 25), values());
            assertEquals(15, seen.getFirst().missed());
        }
    }

    @Test
    void aFailingMessageIsRepeatedUntilAnOperatorSeeksPastIt() {
        try (ServiceCluster cluster = cluster(1, services -> {})) {
            Topics topics = cluster.on("n2").topics();
            DurableTopic<Integer> topic = topic(cluster.on("n1"));
            topic.publishAll(range(0, 3));
            Subscription consumer = topic.consume("audit", message -> {
                seen.add(message);
                if (message.value() == 1) {
                    throw new NoClassDefFoundError("planted");
                }
            });
            cluster.sim().runUntil("three attempts", LIMIT, () -> seen.size() == 4);
            topics.seek("numbers", "audit", 2);
            cluster.sim().runFor(Duration.ofSeconds(2));
            assertEquals(List.of(0, 1, 1, 1, 2), values());

            assertEquals(
                    "MUSTER-0945",
                    assertThrows(
                                    ServiceException.class,
                                    () -> topics.durable("numbers", String.class)
                                            .publish("x"))
                            .code());
            assertEquals(
                    "MUSTER-0946",
                    assertThrows(ServiceException.class, () -> topics.seek("numbers", "other", 0))
                            .code());
            consumer.close();
            topics.deleteConsumer("numbers", "audit");
            assertEquals(List.of(), topics.list().getFirst().consumers());
            topics.delete("numbers");
            assertEquals(List.of(), topics.list());
        }
    }

    @Test
    void allTopicsShareOneBound() {
        try (ServiceCluster cluster =
                new ServiceCluster(1, Map.of("muster.topics.max-bytes", "1KiB"), services -> {}, Service.TOPICS)) {
            topic(cluster.on("n1")).publishAll(range(0, 7));
            DurableTopic<Integer> other = cluster.on("n1").topics().durable("other", Integer.class);
            assertTrue(assertThrows(OverloadedException.class, () -> other.publish(1))
                    .getMessage()
                    .contains("muster.topics.max-bytes"));
            var _ = topic(cluster.on("n1")).consume("audit", seen::add);
            cluster.sim().runFor(Duration.ofSeconds(1));
            assertEquals(0, other.publish(1));
        }
    }
}
