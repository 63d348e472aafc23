package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.service.Services;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Subscription;
import io.muster.service.topic.TopicMessage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A durable topic with one consumer. Publishing has no idempotency key, so each attempt sends its own value. The topic
 * has each acknowledged value at its offset, and the consumer gets all messages in order.
 */
final class TopicWorkload implements Workload {
    private static final String TOPIC = "news";

    private final Tally tally;
    private final Set<String> possible = new TreeSet<>();
    private final Map<String, Long> acknowledged = new TreeMap<>();
    private final List<TopicMessage<String>> handled = new ArrayList<>();
    private final Set<Long> rejected = new TreeSet<>();
    private final Map<String, Subscription> consumers = new TreeMap<>();
    private int attempts;

    // The highest offset that a client has seen before the recovery, or -1.
    private long seen = -1;
    private boolean recovered;

    TopicWorkload(Tally tally) {
        this.tally = tally;
    }

    private static DurableTopic<String> topic(Services services) {
        return services.topics().durable(TOPIC, String.class);
    }

    @Override
    public List<String> outcomes() {
        return List.of("topic: delivered", "topic: delivered again", "topic: handler failed");
    }

    @Override
    public void install(Services services) {
        consumers.put(services.node().id(), topic(services).consume("reader", message -> {
            if (message.offset() % 7 == 3 && rejected.add(message.offset())) {
                tally.count("topic: handler failed");
                throw new IOException("a planned failure");
            }
            handled.add(message);
            // A fault in this time comes before the checkpoint.
            services.node().host().sleep(Duration.ofMillis(200));
        }));
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        return services -> {
            String value = id + "#" + ++attempts;
            possible.add(value);
            try {
                acknowledged.put(value, topic(services).publish(value));
            } catch (MusterException e) {
                if (e.outcome() == Outcome.DEFINITE) {
                    possible.remove(value);
                }
                throw e;
            }
        };
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        recovered = true;
        seen = acknowledged.values().stream().max(Long::compare).orElse(-1L);
        acknowledged.clear();
        handled.clear();
    }

    @Override
    public boolean idle(Services services) {
        var checkpoints = topic(services).status().consumers();
        return !checkpoints.isEmpty() && checkpoints.getFirst().lag() == 0;
    }

    @Override
    public void verify(Services services) {
        List<TopicMessage<String>> messages = topic(services).read(0, 1000);
        List<String> stored = messages.stream().map(TopicMessage::value).toList();
        Map<String, Long> offsets = new TreeMap<>();
        messages.forEach(message -> offsets.put(message.value(), message.offset()));
        assertEquals(stored.size(), Set.copyOf(stored).size(), "a message is doubled: " + stored);
        assertTrue(possible.containsAll(stored), "a refused message is stored: " + stored);
        acknowledged.forEach((value, offset) -> {
            assertEquals(offset, offsets.get(value), "the offset of " + value);
            assertTrue(recovered ? offset > seen : offset == stored.indexOf(value), value + " has offset " + offset);
        });
        // The consumer's checkpoint may lie anywhere among the messages from before the recovery.
        long next = recovered
                ? acknowledged.keySet().stream().mapToInt(stored::indexOf).min().orElse(stored.size())
                : 0;
        for (TopicMessage<String> message : handled) {
            int position = stored.indexOf(message.value());
            assertTrue(position <= next, "the consumer skipped message " + next);
            assertEquals(offsets.get(message.value()), message.offset(), "the delivery of " + message);
            tally.count(position == next ? "topic: delivered" : "topic: delivered again");
            next = Math.max(next, position + 1);
        }
        assertEquals(stored.size(), next, "the number of consumed messages");
    }

    @Override
    public void retire(Services services) {
        consumers.values().forEach(Subscription::close);
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(List.of(), topic(services).read(0, 1000), "messages after their retention");
        services.topics().delete(TOPIC);
    }
}
