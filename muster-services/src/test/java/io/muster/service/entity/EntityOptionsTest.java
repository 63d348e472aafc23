package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.ServiceCluster;
import io.muster.service.Services;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class EntityOptionsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Map<String, String> REGIONS =
            Map.of("muster.shard-group.eu.shards", "1", "muster.shard-group.eu.label", "eu");

    private final List<String> trail = new ArrayList<>();
    private ServiceCluster cluster;

    interface Probe {
        @Rpc(persisted = true)
        String where();

        @Rpc(persisted = true)
        void countDown(int from);

        @Rpc(persisted = true)
        void stored();

        @Rpc
        void direct();
    }

    private record ProbeEntity(MusterNode node, EntityContext context, List<String> trail) implements Probe {
        @Override
        public String where() {
            return node.id() + " " + context.shard();
        }

        @Override
        public void countDown(int from) {
            trail.add(context.id() + from);
            if (from > 0) {
                context.self(Probe.class).tell(self -> self.countDown(from - 1));
            }
        }

        @Override
        public void stored() {
            direct();
        }

        @Override
        public void direct() {
            trail.add("delivery " + context.delivery());
            try {
                while (!context.cancelRequested()) {
                    node.host().sleep(Duration.ofMillis(50));
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            trail.add("cancelled");
            throw new CancellationException();
        }
    }

    private EntityType.Builder<Probe> type(String name, Services services) {
        return EntityType.builder(name, Probe.class, context -> new ProbeEntity(services.node(), context, trail));
    }

    private void start(Map<String, String> keys, Function<String, ShardGroupResolver> resolvers) {
        Map<String, String> all = new HashMap<>(Map.of("muster.shards", "1"));
        all.putAll(keys);
        cluster = new ServiceCluster(
                1,
                all,
                services -> services.entities()
                        .register(type("Probe", services)
                                .shardGroupResolver(
                                        resolvers.apply(services.node().id()))
                                .build()),
                Service.ENTITIES);
        run(15);
    }

    private void start(Map<String, String> keys) {
        start(keys, node -> ShardGroupResolver.NONE);
    }

    private void run(int seconds) {
        cluster.sim().runFor(Duration.ofSeconds(seconds));
    }

    private EntityRef<Probe> probe(String id) {
        return cluster.on("n1").entities().of("Probe", Probe.class).ref(id);
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aKeyOfATypeOutranksTheCodeWhichOutranksAKeyForAllTypes() throws Exception {
        start(Map.of(
                "muster.entity.mailbox",
                "7",
                "muster.entity.max-deliveries",
                "3",
                "muster.entity.probe.max.idle",
                "0s",
                "muster.entity.Other.maxDeliveries",
                "5",
                "muster.entity.Other.concurrency",
                "2"));
        Services n1 = cluster.on("n1");
        List<String> seen = new ArrayList<>();
        AutoCloseable listening = n1.entities().onRegistration(event -> {
            EntityType<?> type = event.type();
            seen.add(List.of(type.name(), type.mailbox(), type.maxDeliveries(), type.maxIdle(), type.concurrency())
                    .toString());
            throw new IllegalStateException("planted");
        });
        n1.entities().register(type("Other", n1).mailbox(20).maxDeliveries(4).build());
        listening.close();
        n1.entities().register(type("Third", n1).build());
        assertEquals(List.of("[Probe, 7, 3, PT0S, 1]", "[Other, 20, 5, PT1M, 2]"), seen);
    }

    @Test
    void aWrongValueOrAttributeIsRefusedWithItsKey() {
        Map.of(
                        "muster.entity.Probe.mailbox",
                        "0",
                        "muster.entity.Probe.mailbx",
                        "5",
                        "muster.entity.concurrency",
                        "2",
                        "muster.entity.Probe.max-idle",
                        "soon")
                .forEach((key, value) -> {
                    var refused = assertThrows(
                            MusterException.class,
                            () -> MusterConfig.read(Map.of(key, value)::get, Set.of(key))
                                    .orThrow());
                    assertTrue(refused.getMessage().contains(key), refused.getMessage());
                });
        start(Map.of("muster.entity.Other.shard-group", "mars"));
        var refused = assertThrows(
                ServiceException.class,
                () -> cluster.on("n1")
                        .entities()
                        .register(type("Other", cluster.on("n1")).build()));
        assertTrue(refused.getMessage().contains("muster.entity.Other.shard-group"), refused.getMessage());
    }

    @Test
    void anEntityTellsItself() {
        start(Map.of());
        probe("p").client().countDown(2);
        run(2);
        assertEquals(List.of("p2", "p1", "p0"), trail);
    }

    @Test
    void aHandOverAndADropCancelAStoredCallWithoutAFailedDelivery() {
        start(Map.of());
        String message = probe("p").tell(Probe::stored);
        run(2);
        cluster.on(cluster.sim().leader("muster-shard-0")).sharding().setWeight(0);
        cluster.sim().runUntil("the next leader delivers", LIMIT, () -> trail.size() == 3);
        cluster.on("n1").entities().drop(message);
        run(3);
        assertEquals(List.of("delivery 1", "cancelled", "delivery 1", "cancelled"), trail);
        assertTrue(probe("p").client().where().endsWith("muster-shard-0"));
    }

    @Test
    void aBestEffortCallRunsAfterTheDroppedCallThatItWaitedFor() {
        start(Map.of());
        String message = probe("p").tell(Probe::stored);
        run(2);
        probe("p").tell(Probe::direct);
        run(1);
        cluster.on("n1").entities().drop(message);
        run(3);
        assertEquals(List.of("delivery 1", "cancelled", "delivery 1"), trail);
    }

    @Test
    void aNodeWhoseTableOfMetricsIsFullTakesOverAShard() {
        start(Map.of());
        for (String node : cluster.sim().ids()) {
            var telemetry = cluster.sim().node(node).telemetry();
            assertThrows(
                    IllegalStateException.class,
                    () -> IntStream.range(0, 10_001).forEach(i -> telemetry.counter("shop_" + i + "_total")));
        }
        cluster.on(cluster.sim().leader("muster-shard-0")).sharding().setWeight(0);
        run(5);
        probe("p").client().countDown(0);
        assertEquals(List.of("p0"), trail);
    }

    @Test
    void theTimeoutCancelsABestEffortCall() {
        start(Map.of());
        assertThrows(
                MusterException.class,
                () -> probe("p").timeout(Duration.ofSeconds(1)).client().direct());
        run(1);
        assertEquals(List.of("delivery 1", "cancelled"), trail);
    }

    @Test
    void aResolvedEntityRunsOnTheNodeThatHasTheLabelNow() {
        start(REGIONS, node -> (type, id) -> id.contains("/") ? Optional.of(id.substring(0, 2)) : Optional.empty());
        for (String node : cluster.sim().ids()) {
            cluster.sim().node(node).administration().setLabels(List.of("eu"));
            run(5);
            assertEquals(node + " muster-shard-eu-0", probe("eu/1").client().where());
            cluster.sim().node(node).administration().setLabels(List.of());
        }
        run(4);
        probe("eu/1").tell(probe -> probe.countDown(0));
        run(4);
        assertEquals(List.of(), trail, "no node has the label");
        assertTrue(probe("1").client().where().endsWith("muster-shard-0"));
        assertEquals(
                "MUSTER-0851",
                assertThrows(
                                ServiceException.class,
                                () -> probe("us/1").client().where())
                        .code());
    }

    @Test
    void aCallThatTheLeaderResolvesDifferentlyDoesNotRun() {
        Map<String, String> keys = new HashMap<>(REGIONS);
        keys.put("muster.entity.max-deliveries", "1");
        start(keys, node -> (type, id) -> Optional.of(node.equals("n1") ? "eu" : "default"));
        cluster.sim().node("n2").administration().setLabels(List.of("eu"));
        run(5);
        var dead = assertThrows(
                DeadLetterException.class, () -> probe("p").client().countDown(0));
        assertTrue(dead.getMessage().contains("the same ShardGroupResolver"), dead.getMessage());
        assertEquals(List.of(), trail);
    }

    @Test
    void shortDelaysSpreadTheLeadersWithinFiveSecondsOfAReturn() {
        start(Map.of(
                "muster.shards",
                "12",
                "muster.shard.rebalance-delay",
                "2s",
                "muster.shard.rebalance-interval",
                "50ms"));
        cluster.sim().stop("n3");
        run(5);
        cluster.sim().restart("n3");
        run(2);
        LongSupplier led = () -> cluster.sim().node("n3").metrics().get("muster_shards_led");
        assertEquals(0, led.getAsLong());
        run(3);
        assertEquals(4, led.getAsLong());
    }
}
