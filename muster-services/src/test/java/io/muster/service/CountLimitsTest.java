package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.OverloadedException;
import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Packer;
import io.muster.config.CountLimits;
import io.muster.internal.NodeInternals;
import io.muster.service.internal.ServiceCodecs;
import io.muster.service.internal.coordination.CoordinationCommand;
import io.muster.service.internal.coordination.CoordinationReply;
import io.muster.service.internal.coordination.LockCommand;
import io.muster.service.internal.coordination.RateCommand;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.lock.RateLimiter;
import io.muster.service.queue.Rate;
import io.muster.service.topic.SubscriberOptions;
import io.muster.spi.CommandHandler;
import io.muster.spi.Telemetry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A limit on a count is listed before it refuses, and one use does not keep another out. */
@Tag("slow")
class CountLimitsTest {
    private static final long CENTURY = Duration.ofDays(36_500).toMillis();
    private static final TypeCodec<CoordinationCommand> COMMANDS = ServiceCodecs.of(CoordinationCommand.class);

    @AutoClose
    private ServiceCluster cluster;

    private Services start(Service... services) {
        cluster = new ServiceCluster(1, Map.of(), started -> {}, services);
        cluster.sim().runFor(Duration.ofSeconds(5));
        return cluster.on("n1");
    }

    /** Starts the locks with a first state, which is quicker than as many writes. */
    private Services startLocks(Consumer<CommandHandler> fill) {
        return startLocks("128MiB", fill);
    }

    private Services startLocks(String heap, Consumer<CommandHandler> fill) {
        cluster = new ServiceCluster(
                1,
                Map.of("muster.limits.heap", heap),
                handler -> {
                    fill.accept(handler);
                    return handler;
                },
                started -> {},
                Service.LOCKS);
        cluster.sim().runFor(Duration.ofSeconds(5));
        return cluster.on("n1");
    }

    private static byte[] apply(CommandHandler handler, CoordinationCommand command) {
        byte[] bytes = Packer.pack(out -> {
            out.integer(3);
            COMMANDS.write(out, command);
        });
        return handler.apply(bytes, LogEntry.at(0));
    }

    private static long lease(CommandHandler handler) {
        byte[] reply = apply(handler, new LockCommand.Open("batch", CENTURY, 0));
        return ((CoordinationReply.Opened)
                        ServiceCodecs.of(CoordinationReply.class).decode(reply))
                .lease();
    }

    /** Returns the listed limits as another node sees them. */
    private List<String> listed() {
        cluster.sim().runFor(Duration.ofSeconds(2));
        return cluster.on("n2").unwrap(ProblemMonitor.class).view().problems().stream()
                .filter(problem -> problem.is(ProblemKind.BUDGET_FILLING))
                .filter(problem -> problem.cause().startsWith("MUSTER-0989"))
                .map(problem -> (problem.node() + " " + problem.subject()).strip() + ": " + problem.example())
                .toList();
    }

    @Test
    void aLimitIsListedFromFourFifthsUntilTheCountFalls() {
        Services services = start(Service.COLLECTIONS, Service.TOPICS);
        var waits = IntStream.range(0, 799)
                .mapToObj(i -> services.topics()
                        .transientTopic("prices", String.class)
                        .subscribers(member -> true)
                        .atLeast(1))
                .toList();
        assertEquals(List.of(), listed());

        var _ = services.topics()
                .transientTopic("prices", String.class)
                .subscribers(member -> true)
                .atLeast(1);
        assertEquals(List.of("n1 conditions on subscribers: 800 in use"), listed());

        waits.getFirst().cancel(false);
        assertEquals(List.of(), listed());
    }

    @Test
    void eachServiceWatchesItsLimits() {
        Services services =
                start(Service.LOCKS, Service.COLLECTIONS, Service.TOPICS, Service.ENTITIES, Service.WORKFLOWS);
        assertEquals(List.of(), listed());
        assertEquals(
                "added metrics, claims of a name, clients, conditions of a group, conditions on subscribers, consumers"
                        + " of a topic, durable consumers, durable topics, elections, entity instances, entity streams"
                        + " of a shard, locks, members, periods of a rate limiter, producers, queues of a shard, rate"
                        + " limiters, readers of a lock, requests for a lock, restricted names, schedules, singletons,"
                        + " subscribers, subscribers of a topic",
                String.join(
                        ", ",
                        NodeInternals.of(services.node()).limits().all().stream()
                                .map(CountLimits.Limit::name)
                                .toList()));
    }

    @Test
    void theNameWithTheHighestCountIsListedOnceForTheCluster() {
        Services services = startLocks(handler -> {
            long lease = lease(handler);
            for (int i = 0; i < 9000; i++) {
                apply(handler, new LockCommand.AcquireShared(lease, i, "l/prices", true));
                apply(handler, new LockCommand.Acquire(lease, 10_000 + i, "l/export", 1, true));
                apply(handler, new LockCommand.Acquire(lease, 20_000 + i, "l/seats", 10_000, true));
            }
        });
        for (int seconds = 1; seconds <= 7; seconds++) {
            assertTrue(services.locks()
                    .rateLimiter("partner", Rate.parse("100/" + seconds + "h"))
                    .tryAcquire());
        }
        assertEquals(
                List.of(
                        "periods of a rate limiter: 7 in use by partner",
                        "readers of a lock: 9000 in use by prices",
                        "requests for a lock: 8999 in use by export"),
                listed());
    }

    @Test
    void aFullTableOfLocksKeepsNoSingletonFromRunning() {
        Services services = startLocks(handler -> {
            long lease = lease(handler);
            IntStream.range(0, 100_000)
                    .forEach(i -> apply(handler, new LockCommand.Acquire(lease, i, "l/order-" + i, 1, false)));
        });
        assertEquals(List.of("locks: 100000 in use"), listed());
        assertThrows(OverloadedException.class, services.locks().lock("order-next")::tryAcquire);

        AtomicBoolean runs = new AtomicBoolean();
        var _ = services.singletons().register("poller", context -> runs.set(true));
        cluster.sim().runUntil("the singleton to run", Duration.ofSeconds(10), runs::get);
    }

    @Test
    @Tag("deep")
    void electionsLeaveRoomForSingletons() {
        Services services = start(Service.LOCKS);
        IntStream.range(0, 10_000).forEach(i -> services.locks().campaign("tenant-" + i, held -> {}));
        assertThrows(OverloadedException.class, () -> services.locks().campaign("tenant-next", held -> {}));
        assertDoesNotThrow(() -> services.singletons().register("poller", context -> {}));
        cluster.sim().crash("n1");
    }

    @Test
    @Tag("deep")
    void theLimitersOfOneRateDoNotKeepAnotherRateOut() {
        Services services = startLocks(handler -> IntStream.range(0, 100_000)
                .forEach(i -> apply(handler, new RateCommand.Reserve("old-" + i, 5, CENTURY, 1, 0))));
        assertEquals(List.of("rate limiters: 100000 in use"), listed());

        Rate ofUser = Rate.parse("5/1m");
        for (int i = 0; i < 1000; i++) {
            assertTrue(services.locks().rateLimiter("user-" + i, ofUser).tryAcquire());
        }
        RateLimiter late = services.locks().rateLimiter("user-late", ofUser);
        assertThrows(OverloadedException.class, late::tryAcquire);

        RateLimiter partner = services.locks().rateLimiter("partner", Rate.parse("2/1m"));
        assertTrue(partner.tryAcquire(2));
        assertFalse(partner.tryAcquire());

        cluster.sim().runFor(Duration.ofMinutes(2));
        assertTrue(late.tryAcquire());
        for (int i = 1; i < 1000; i++) {
            assertTrue(services.locks().rateLimiter("next-" + i, ofUser).tryAcquire());
        }
        assertThrows(OverloadedException.class, services.locks().rateLimiter("next-late", ofUser)::tryAcquire);
    }

    @Test
    @Tag("deep")
    void aLargerHeapHoldsMoreLimiters() {
        Services services = startLocks(
                "2GiB",
                handler -> IntStream.range(0, 100_000)
                        .forEach(i -> apply(handler, new RateCommand.Reserve("old-" + i, 5, CENTURY, 1, 0))));
        assertEquals(List.of(), listed());
        Rate daily = new Rate(1, Duration.ofDays(1));
        for (int i = 0; i < 1100; i++) {
            assertTrue(services.locks().rateLimiter("visitor-" + i, daily).tryAcquire());
        }
        assertFalse(cluster.on("n2").locks().rateLimiter("visitor-1099", daily).tryAcquire());
    }

    @Test
    void theSubscribersOfOneTopicLeaveRoomForAnother() {
        Services services = start(Service.TOPICS);
        var feed = services.topics().transientTopic("feed", String.class);
        IntStream.range(0, 10_000).forEach(i -> feed.receiver(SubscriberOptions.DEFAULT));
        assertThrows(OverloadedException.class, () -> feed.receiver(SubscriberOptions.DEFAULT));

        var _ = services.topics().transientTopic("prices", String.class).receiver(SubscriberOptions.DEFAULT);
        assertEquals(List.of("n1 subscribers of a topic: 10000 in use by feed"), listed());
    }

    @Test
    void mustersMetricsDoNotCountAgainstThoseOfTheApplication() {
        Telemetry telemetry = start(Service.LOCKS).node().telemetry();
        IntStream.range(0, 10_000).forEach(i -> telemetry.counter("muster_calls_total{type=\"" + i + "\"}"));
        telemetry.counter("orders_total").increment();
        assertEquals(1, telemetry.counter("orders_total").sum());
        assertEquals(List.of(), listed());
    }
}
