package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.ServiceException;
import io.muster.service.Services;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.ProducerOptions;
import io.muster.service.topic.SubscriberOptions;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TopicProducer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Short streams from one node to a subscriber on another. The subscriber names its source, so it gets a prefix of the
 * messages, and all of them if its subscription ends in order.
 */
final class StreamWorkload implements Workload {
    private static final int MESSAGES = 6;

    private final Tally tally;
    private final List<Transfer> transfers = new ArrayList<>();
    private MixedCluster cluster;
    private int topics;

    private record Transfer(String topic, List<Integer> sent, List<Integer> received, Subscription subscription) {}

    StreamWorkload(Tally tally) {
        this.tally = tally;
    }

    @Override
    public List<String> outcomes() {
        return List.of("stream: complete");
    }

    /** A client cannot open a producer. */
    @Override
    public boolean worksOnClients() {
        return false;
    }

    @Override
    public void observe(MixedCluster observed) {
        cluster = observed;
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        int choice = random.nextInt(1000);
        return services -> {
            List<String> running = cluster.running();
            if (!running.isEmpty()) {
                transfer(services, cluster.on(running.get(choice % running.size())), "stream-" + ++topics);
            }
        };
    }

    private void transfer(Services from, Services to, String topic) throws InterruptedException {
        List<Integer> sent = new ArrayList<>();
        List<Integer> received = new ArrayList<>();
        SubscriberOptions options =
                SubscriberOptions.DEFAULT.withSource(from.node().id()).withBuffer(2);
        to.node()
                .host()
                .start(
                        "stream-subscriber",
                        () -> transfers.add(new Transfer(
                                topic,
                                sent,
                                received,
                                to.topics().transientTopic(topic, Integer.class).subscribe(options, received::add))));
        try (TopicProducer<Integer> producer =
                from.topics().transientTopic(topic, Integer.class).producer(ProducerOptions.DEFAULT.withBuffer(2))) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(i, Duration.ofSeconds(2));
                sent.add(i);
                from.node().host().sleep(Duration.ofMillis(100));
            }
        } catch (ServiceException e) {
            assertEquals("MUSTER-0956", e.code());
        }
    }

    @Override
    public void verify(Services services) {
        for (Transfer transfer : transfers) {
            boolean complete =
                    transfer.subscription.closed().toCompletableFuture().getNow(null) == CloseReason.CLOSED;
            assertEquals(
                    transfer.sent.stream()
                            .limit(complete ? MESSAGES : transfer.received.size())
                            .toList(),
                    transfer.received,
                    transfer.topic);
            if (complete && transfer.received.size() == MESSAGES) {
                tally.count("stream: complete");
            }
        }
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), services.topics().channels());
    }
}
