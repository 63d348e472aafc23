package io.muster.service.mixed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Host;
import io.muster.MusterException;
import io.muster.service.Services;
import io.muster.service.collection.ClusterLatch;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.collection.ReplicatedMultimap;
import io.muster.service.collection.ReplicatedQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;

/**
 * Each request adds an element to a queue, and waits briefly at a barrier. A consumer on each node records the element
 * in a multimap and a bounded map, counts a latch down and acknowledges it.
 */
final class CoordinationWorkload implements Workload {
    private static final int COUNT = 1000;
    private static final int CACHED = 2;
    private static final Duration TIME = Duration.ofSeconds(2);

    private final Keys keys;
    private final Tally tally;
    private final Set<String> requests = new TreeSet<>();
    private final Set<String> deliveries = new TreeSet<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private final Map<Long, Set<String>> rounds = new TreeMap<>();
    private final List<String> violations = new ArrayList<>();
    private long newestToken;
    private long tokenBeforeRecovery;

    CoordinationWorkload(Keys keys, Tally tally) {
        this.keys = keys;
        this.tally = tally;
    }

    private static ReplicatedQueue<String> queue(Services services) {
        return services.collections().queue("work", String.class);
    }

    private static ReplicatedMultimap<String, Long> tokens(Services services) {
        return services.collections().multimap("tokens", String.class, Long.class);
    }

    private static ReplicatedMap<String, Long> cache(Services services) {
        return services.collections().map("cache", String.class, Long.class).bounded(CACHED);
    }

    private static ClusterLatch latch(Services services) {
        return services.collections().latch("left");
    }

    @Override
    public List<String> outcomes() {
        return List.of("element: acknowledged", "element: delivered again", "barrier: passed", "barrier: timed out");
    }

    @Override
    public void install(Services services) {
        Host host = services.node().host();
        host.start("consumer", () -> {
            while (!services.draining()) {
                try {
                    host.sleep(Duration.ofMillis(100));
                    consume(services, queue(services).take(Duration.ofMinutes(1), TIME));
                } catch (MusterException e) {
                    if (!e.retryable() && !services.draining()) {
                        violations.add(e.toString());
                    }
                } catch (TimeoutException e) {
                    // The queue is empty.
                } catch (InterruptedException e) {
                    return;
                }
            }
        });
    }

    private void consume(Services services, ReplicatedQueue.Delivery<String> delivery) {
        String id = delivery.value();
        if (!deliveries.add(id + "/" + delivery.attempt()) || delivery.token() <= tokenBeforeRecovery) {
            violations.add(id + " is repeated by the " + delivery);
        }
        newestToken = Math.max(newestToken, delivery.token());
        if (delivery.attempt() > 1) {
            tally.count("element: delivered again");
        } else if (id.hashCode() % 4 == 0) {
            return;
        }
        tokens(services).put(id, delivery.token());
        cache(services).put(id, delivery.token());
        latch(services).countDown(id);
        if (delivery.acknowledge()) {
            tally.count("element: acknowledged");
            if (!acknowledged.add(id)) {
                violations.add(id + " is acknowledged twice");
            }
        }
    }

    @Override
    public Request next(String id, SplittableRandom random) {
        String key = keys.of(id);
        requests.add(id);
        return services -> {
            latch(services).trySetCount(COUNT);
            if (key == null) {
                queue(services).add(id);
            } else {
                queue(services).add(id, key);
            }
            try {
                long round = services.collections().barrier("pairs").await(id, 2, TIME.dividedBy(2));
                rounds.computeIfAbsent(round, token -> new TreeSet<>()).add(id);
                tally.count("barrier: passed");
            } catch (TimeoutException e) {
                tally.count("barrier: timed out");
            }
        };
    }

    @Override
    public void recovered(Recovery recovery, Instant time) {
        requests.clear();
        deliveries.clear();
        acknowledged.clear();
        tokenBeforeRecovery = newestToken;
    }

    @Override
    public boolean idle(Services services) {
        return queue(services).size() == 0;
    }

    @Override
    public void verify(Services services) {
        assertEquals(List.of(), violations, "the deliveries");
        Set<String> consumed = tokens(services).keySet();
        assertTrue(consumed.containsAll(requests), "of " + requests + ", the consumers got " + consumed);
        assertEquals(COUNT - consumed.size(), latch(services).count().orElse(COUNT), "the latch");
        assertEquals(Math.min(CACHED, consumed.size()), cache(services).size(), "the bounded map");
        rounds.values().forEach(parties -> assertTrue(parties.size() <= 2, "one round of " + parties));
    }

    @Override
    public void retire(Services services) {
        List.of("tokens", "cache", "left").forEach(services.collections()::delete);
    }

    @Override
    public void verifyGone(Services services) {
        assertEquals(0, services.collections().barrier("pairs").waiting(), "parties at the barrier");
    }
}
