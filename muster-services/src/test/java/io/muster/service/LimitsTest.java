package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.CommandRejectedException;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.schedule.RunRecord;
import io.muster.service.schedule.Schedule;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.Retention;
import io.muster.service.topic.internal.TopicModule;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives the locks, schedules, collections and topics to their limits and past them. */
@Tag("slow")
class LimitsTest {
    private static final int KIB = 1024;
    private static final int TOTAL = 3072 * KIB;

    private final Map<String, Services> services = new TreeMap<>();
    private final Map<String, BacklogHandler> sources = new TreeMap<>();
    private final List<String> events = new ArrayList<>();
    private String window = "24h";
    private int refusals;

    private SimNodes start(long seed, int commandSize) {
        Map<String, String> keys = Map.of(
                "muster.election-timeout", "1s",
                "muster.heartbeat-interval", "250ms",
                "muster.limits.command-size", commandSize + "B",
                "muster.limits.frame-size", "4MiB",
                "muster.limits.inflight-bytes", "4MiB",
                "muster.log.segment-size", "16MiB",
                "muster.collections.max-bytes", TOTAL + "B");
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(seed)
                .properties(id -> Map.of("muster.idempotency.window", window))
                .groups(id -> {
                    services.put(id, Services.prepare(config, List.of(Service.COLLECTIONS, Service.TOPICS)));
                    sources.put(id, EchoHandler.withStream());
                    Map<String, CommandHandler> groups = services.get(id).handlers();
                    groups.put(MusterNode.DEFAULT_GROUP, sources.get(id));
                    return groups;
                })
                .onStart(node -> {
                    services.get(node.id()).attach(node);
                    ((TopicModule) services.get(node.id()).topics())
                            .relay(MusterNode.DEFAULT_GROUP, sources.get(node.id()));
                })
                .beforeStop(node -> services.get(node.id()).close());
        keys.forEach(builder::property);
        return builder.start();
    }

    /** Returns whether a call was accepted. Any failure but a definite refusal fails the test. */
    private boolean accepted(Runnable call) {
        try {
            call.run();
            return true;
        } catch (IllegalArgumentException | CommandRejectedException | OverloadedException | ServiceException e) {
            refusals++;
            return false;
        }
    }

    private static int near(SplittableRandom random, int... limits) {
        return Math.max(1, limits[random.nextInt(limits.length)] + random.nextInt(-200, 20));
    }

    private static List<String> stream(Services on) {
        List<String> all = new ArrayList<>();
        DurableTopic<String> topic = on.topics().durable(EchoHandler.TOPIC, String.class);
        for (var page = topic.read(0, 1000);
                !page.isEmpty();
                page = topic.read(page.getLast().offset() + 1, 1000)) {
            page.forEach(message -> all.add(message.value()));
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(ints = {KIB, 64 * KIB})
    @Tag("deep")
    void eachCallAtALimitIsAnsweredOrRefusedAndNoNodeHalts(int commandSize) {
        for (long seed : SeedRange.of(1, 10).toArray()) {
            drive(seed, commandSize, 40);
        }
    }

    @Test
    @Tag("deep")
    void theLimitsOfValuesAndOfAllCollectionsHoldUnderALargeCommandSize() {
        for (long seed : SeedRange.of(1, 3).toArray()) {
            drive(seed, 2048 * KIB, 60);
        }
    }

    private void drive(long seed, int commandSize, int steps) {
        events.clear();
        refusals = 0;
        SplittableRandom random = new SplittableRandom(seed);
        try (SimNodes sim = start(seed, commandSize)) {
            sim.runFor(Duration.ofSeconds(5));
            for (int step = 0; step < steps; step++) {
                Services on = services.get(sim.ids().get(random.nextInt(3)));
                int size = near(
                        random,
                        commandSize,
                        commandSize / 2,
                        Math.min(commandSize, 256 * KIB),
                        Math.min(commandSize, 1024 * KIB));
                switch (step % 5) {
                    case 0, 1 -> driveCollections(on, random, size);
                    case 2 -> driveTopics(on, random, size);
                    case 3 -> driveStream(on, (char) ('A' + step), Math.min(2 * size, 255 * KIB));
                    default -> driveLocks(sim, on, random, step);
                }
            }
            sim.runFor(Duration.ofSeconds(10));
            assertTrue(events.equals(stream(services.get("n1"))), "the change stream of seed " + seed);
            assertTrue(refusals > 0, "no limit was passed");
            sim.ids().forEach(sim::restart);
            sim.converge();
            for (Services on : services.values()) {
                on.node()
                        .groups()
                        .forEach(group -> assertNull(on.node().glance(group).failure()));
                assertTrue(on.node().metrics().get("muster_collections_bytes") <= TOTAL + 2048 * KIB);
            }
        }
    }

    private void driveCollections(Services on, SplittableRandom random, int size) {
        String value = "v".repeat(size);
        String key = "k" + random.nextInt(6);
        ReplicatedMap<String, String> map = on.collections().map("map", String.class, String.class);
        if (accepted(() -> map.put(key, value, Duration.ofDays(36_525)))) {
            // Whatever was stored can be changed and removed.
            String shorter = value.substring(Math.min(size, 100));
            assertEquals(shorter, map.compute(key, (_, before) -> shorter));
            assertTrue(random.nextBoolean() || map.remove(key, shorter));
        }
        assertFalse(accepted(() -> map.put(key, "", Duration.ofDays(36_526))));
        accepted(() -> map.putAll(Map.of(value, "", key, value)));
        accepted(() -> on.collections().list("list", String.class).addAll(Collections.nCopies(size / 8, "e")));
        on.collections().list("list", String.class).truncate(random.nextBoolean() ? 1 : Integer.MAX_VALUE);
        var queue = on.collections().priorityQueue("queue", String.class, String.class);
        accepted(() -> queue.put(key, value, random.nextBoolean() ? Long.MIN_VALUE : Long.MAX_VALUE, 1));
        queue.removeRange(0, Long.MAX_VALUE);
    }

    private void driveTopics(Services on, SplittableRandom random, int size) {
        String name = "\u20ac".repeat(random.nextInt(99, 102));
        accepted(() -> {
            DurableTopic<String> topic = on.topics().durable(name, String.class);
            Retention.Policy policy = random.nextBoolean() ? Retention.Policy.TRIM : Retention.Policy.REFUSE;
            topic.retain(new Retention(Duration.ofDays(36_525), Math.max(KIB, near(random, size, 3 * size)), policy));
            accepted(() -> topic.publish("m".repeat(size)));
            accepted(() -> topic.publishAll(Collections.nCopies(size / 100 + 1, "m")));
            assertEquals(List.of(), topic.read(Long.MAX_VALUE, 1000));
        });
    }

    private void driveStream(Services on, char letter, int size) {
        EchoHandler.write(on, letter, size);
        events.add(String.valueOf(letter).repeat(size));
    }

    private void driveLocks(SimNodes sim, Services on, SplittableRandom random, int step) {
        String name = (char) ('A' + step) + "\u20ac".repeat(random.nextInt(253, 256));
        accepted(() -> on.locks()
                .semaphore(name, random.nextInt(9_999, 10_002))
                .tryAcquire()
                .orElseThrow()
                .close());
        Schedule schedule = Schedule.cron("* * * * " + "1,".repeat(random.nextBoolean() ? 0 : 230) + "1-12 *");
        if (accepted(() -> on.schedules().register(name, schedule, run -> {
            throw new IllegalStateException("\u20ac".repeat(10_000));
        }))) {
            sim.runFor(Duration.ofSeconds(2));
            assertEquals(
                    RunRecord.Outcome.FAILED,
                    on.schedules().records(name).getFirst().outcome());
            on.schedules().pause(name);
        }
    }

    @Test
    void aChangeStreamThatItsTopicRefusesIsReportedUntilItMovesAgain() {
        try (SimNodes sim = start(1, KIB)) {
            DurableTopic<String> topic = services.get("n1").topics().durable(EchoHandler.TOPIC, String.class);
            topic.retain(new Retention(Duration.ofDays(1), KIB, Retention.Policy.REFUSE));
            driveStream(services.get("n1"), 'a', 5 * KIB);
            sim.runFor(Duration.ofSeconds(20));
            Services leader = services.get(sim.leader(MusterNode.DEFAULT_GROUP));
            assertTrue(leader.stalls().getFirst().contains("to topic 'echoes'"));

            topic.retain(Retention.DEFAULT);
            sim.runFor(Duration.ofSeconds(3));

            assertEquals(List.of(), leader.stalls());
            assertEquals(events, stream(leader));
        }
    }

    @Test
    void aKeyedAdditionIsRepeatedAfterTheWindowHasChanged() {
        try (SimNodes sim = start(1, KIB)) {
            assertEquals(5, services.get("n1").collections().counter("sales").add(5, "order-1"));
            window = "48h";
            sim.ids().forEach(sim::restart);
            sim.converge();

            assertEquals(5, services.get("n2").collections().counter("sales").add(5, "order-1"));
        }
    }
}
