package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Calls with a key, while {@code muster.idempotency.window} changes. */
class KeyWindowTest {
    private final Map<String, Services> services = new TreeMap<>();
    private String window;

    public interface Tally {
        @Rpc(persisted = true)
        int count();
    }

    private SimNodes start(String firstWindow) {
        window = firstWindow;
        Map<String, String> keys =
                Map.of("muster.shards", "1", "muster.election-timeout", "1s", "muster.heartbeat-interval", "250ms");
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(1)
                .properties(id -> Map.of("muster.idempotency.window", window))
                .groups(id -> {
                    services.put(id, Services.prepare(config, List.of(Service.ENTITIES)));
                    return services.get(id).handlers();
                })
                .onStart(node -> {
                    services.get(node.id()).attach(node);
                    services.get(node.id())
                            .entities()
                            .register(EntityType.<Tally>builder("tally", Tally.class, self -> () -> {
                                        int next = self.state(Integer.class).orElse(0) + 1;
                                        self.save(next);
                                        return next;
                                    })
                                    .build());
                })
                .beforeStop(node -> services.get(node.id()).close());
        keys.forEach(builder::property);
        return builder.start();
    }

    private int count(String key) {
        return services.get("n1")
                .entities()
                .of(Tally.class)
                .ref("a")
                .key(key)
                .client()
                .count();
    }

    @Test
    void aRepetitionGetsTheFirstReplyAfterTheWindowHasChanged() {
        try (SimNodes sim = start("12h")) {
            sim.runFor(Duration.ofSeconds(5));
            assertEquals(1, count("first"));
            window = "48h";
            for (String id : sim.ids()) {
                sim.restart(id);
                sim.runFor(Duration.ofSeconds(5));
            }
            assertEquals(1, count("first"));

            assertEquals(2, count("second"));
            sim.jump(Duration.ofHours(47));
            sim.runFor(Duration.ofSeconds(15));
            assertEquals(2, count("second"));
        }
    }

    @Test
    void aRepetitionGetsTheFirstReplyAfterTheShardWasUpgraded() {
        try (SimNodes sim = start("12h")) {
            sim.crash("n3");
            sim.runFor(Duration.ofSeconds(5));
            assertEquals(1, count("first"));
            assertEquals(1, sim.node("n1").metrics().get("muster_shard_level{group=\"muster-shard-0\"}"));
            sim.restart("n3");
            sim.runFor(Duration.ofSeconds(5));
            assertEquals(8, sim.node("n1").metrics().get("muster_shard_level{group=\"muster-shard-0\"}"));
            assertEquals(1, count("first"));
        }
    }
}
