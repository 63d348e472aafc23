package io.muster.service.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.internal.NodeInternals;
import io.muster.service.BelowFloor;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.SimNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
                    register(services.get(node.id()));
                })
                .beforeStop(node -> services.get(node.id()).close());
        keys.forEach(builder::property);
        return builder.start();
    }

    private static void register(Services started) {
        started.entities()
                .register(EntityType.<Tally>builder("tally", Tally.class, self -> () -> {
                            int next = self.state(Integer.class).orElse(0) + 1;
                            self.save(next);
                            return next;
                        })
                        .build());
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
    void aRepetitionGetsTheFirstReplyAfterTheShardWasUpgraded(@TempDir Path directory) {
        // The backup has one call with the key "first", from level 1.
        MusterNode.Builder node = MusterNode.builder()
                .preset(Preset.TESTING)
                .nodeId("n1")
                .host("127.0.0.1")
                .port(0)
                .dataDirectory(directory)
                .property("muster.shards", "1")
                .property("muster.idempotency.window", "12h")
                .property(
                        "muster.restore.from",
                        BelowFloor.backup("level1-keyed-call").toString());
        try (Services restored = Services.start(node, Service.ENTITIES)) {
            services.put("n1", restored);
            register(restored);
            var _ = NodeInternals.of(restored.node()).pause().resume();
            assertEquals(1, count("first"));
            assertEquals(2, count("second"));
        }
    }
}
