package io.muster.service.soak;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Services;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Prints the sizes from which {@code capacity.md} calculates the sustained rates. */
class RowSizesBenchmark {
    private static final int CALLERS = 100;

    @Test
    @Timeout(600)
    void printTheBytesThatEachCallLeaves() throws Exception {
        Shop shop = new Shop(
                MusterNode.builder()
                        .nodeId("n1")
                        .host("127.0.0.1")
                        .port(0)
                        .preset(Preset.TESTING)
                        .memory()
                        .electionTimeout(Duration.ofSeconds(5))
                        .property("muster.shards", "1"),
                96,
                CALLERS);
        try (Services services = shop.services()) {
            services.node().groups().forEach(group -> services.node().awaitLeader(group, Shop.TIMEOUT));
            measure(shop, Shop.Kind.KEYED_WRITE, 200_000);
            measure(shop, Shop.Kind.KEYED_CALL, 20_000);
            measure(shop, Shop.Kind.JOB, 2000);
        }
    }

    private static void measure(Shop shop, Shop.Kind kind, int count) throws Exception {
        List<String> names =
                List.of("muster_idempotency_used_bytes", "muster_shard_bytes", "muster_shard_evictable_bytes");
        List<Long> before = names.stream().map(shop::metric).toList();
        AtomicInteger next = new AtomicInteger();
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            Runnable calls = () -> {
                for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                    shop.call(kind, i);
                }
            };
            for (Future<?> caller : callers.invokeAll(Collections.nCopies(CALLERS, Executors.callable(calls)))) {
                caller.get();
            }
        }
        // Lets the accepted work end.
        shop.services().node().host().sleep(Duration.ofSeconds(5));
        for (int i = 0; i < names.size(); i++) {
            System.out.println(
                    "size: " + kind + " " + names.get(i) + " " + (shop.metric(names.get(i)) - before.get(i)) / count);
        }
    }
}
