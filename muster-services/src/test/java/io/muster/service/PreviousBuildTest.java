package io.muster.service;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.apply.typed.TypedStateMachine;
import io.muster.service.collection.ReplicatedMap;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** While a group may ask for the previous build, no group stores what that build's Muster might not know. */
@Tag("slow")
class PreviousBuildTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Duration LIMIT = ofSeconds(5);
    private static final String DATA = "muster-data";

    private final Map<String, Services> services = new TreeMap<>();
    private final Map<String, String> builds = new TreeMap<>();
    private SimNodes sim;

    static long[] seeds() {
        return SeedRange.of(2, 30).toArray();
    }

    private void start(long seed) {
        Map<String, String> all =
                Map.of("muster.election-timeout", "1s", "muster.heartbeat-interval", "250ms", "muster.shards", "1");
        SimNodes.Builder builder = SimNodes.builder(seed)
                .nodes(3)
                .groups(id -> {
                    MusterConfig config =
                            MusterConfig.read(all::get, all.keySet()).orThrow();
                    services.put(id, Services.prepare(config, List.of(Service.COLLECTIONS)));
                    Map<String, CommandHandler> handlers = new LinkedHashMap<>();
                    for (String group : List.of("orders", "unused")) {
                        ScrapedCluster.Counter counter = new ScrapedCluster.Counter();
                        counter.version = builds.getOrDefault(id, "1");
                        handlers.put(group, TypedStateMachine.of(counter));
                    }
                    handlers.putAll(services.get(id).handlers());
                    return handlers;
                })
                .onStart(node -> services.get(node.id()).attach(node))
                .beforeStop(node -> services.get(node.id()).close());
        all.forEach(builder::property);
        sim = builder.start();
        sim.runFor(ofSeconds(5));
        map("n1").put("before", 1L);
    }

    @AfterEach
    void close() {
        sim.close();
    }

    private ReplicatedMap<String, Long> map(String id) {
        return services.get(id).collections().map("m", String.class, Long.class);
    }

    private long order(String id, String group) {
        return sim.node(id).group(group).<Long>write(1, LIMIT);
    }

    /** Each of these calls needs a level or a mark that its group has not had. */
    private List<Executable> firstUses(String id) {
        return List.of(() -> map(id).increment("count", 1, Duration.ofDays(1)), () -> order(id, "unused"));
    }

    private void deploy(String id, String build) {
        builds.put(id, build);
        sim.restart(id);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void newLevelsWaitUntilTheWritesAfterTheSnapshotAreSafe(long seed) {
        start(seed);
        Random random = new Random(seed);
        order("n1", "orders");
        long saved = sim.node("n1").status("unused").snapshotIndex();
        ALL.forEach(sim::crash);
        for (String id : ALL) {
            deploy(id, "2");
            // The calls race with the start, when the node cannot know yet whether a group waits.
            for (Executable call : firstUses(id)) {
                sim.node(id).host().start("request", () -> assertThrows(MusterException.class, call));
            }
            sim.runFor(Duration.ofMillis(random.nextInt(2000)));
        }
        sim.runFor(ofSeconds(10));
        assertTrue(sim.node("n1").status("orders").reason().contains("Start the previous build on one node"));
        firstUses("n2")
                .forEach(call -> assertEquals(
                        Outcome.DEFINITE,
                        assertThrows(MusterException.class, call).outcome()));
        map("n2").put("meanwhile", 2L);
        assertEquals(Map.of("before", 1L, "meanwhile", 2L), Map.copyOf(map("n3")));
        assertEquals(saved, sim.node("n1").status("unused").snapshotIndex());

        if (seed % 2 == 0) {
            sim.node("n1").administration().forceRelease("orders", false, LIMIT);
        } else {
            sim.stop("n3");
            deploy("n3", "1");
        }
        sim.runFor(ofSeconds(10));
        firstUses("n2").forEach(Assertions::assertDoesNotThrow);
        assertEquals(2, order("n2", "orders"));
        assertEquals(1, map("n1").get("count"));
    }

    @Test
    void aStandbyThatLeadsAServiceInARolloutHoldsNothingBack() {
        start(1);
        order("n1", "orders");
        sim.stop("n1");
        deploy("n1", "2");
        sim.runFor(ofSeconds(10));
        sim.node("n1").administration().transfer(DATA, "n1", LIMIT);
        order("n2", "orders");
        assertEquals(1, map("n2").increment("count", 1, Duration.ofDays(1)));
    }
}
