package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.CommandRejectedException;
import io.muster.Group;
import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.ServiceException;
import io.muster.WriteOptions;
import io.muster.service.lock.Held;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ServicesTest {
    @TempDir
    Path directory;

    private MusterNode.Builder node() {
        return MusterNode.builder().preset(Preset.TESTING).nodeId("n1").port(0).dataDirectory(directory);
    }

    @Test
    void aNodeWithoutServicesHasNoGroupForThem() {
        try (Services services = Services.start(node())) {
            assertEquals(List.of("default"), services.node().groups());
            assertEquals(
                    "MUSTER-0801",
                    assertThrows(ServiceException.class, services::locks).code());
        }
    }

    @Test
    void tokensGrowAcrossRestartsFromASnapshot() throws Exception {
        long last = 0;
        for (int start = 0; start < 2; start++) {
            try (Services services = Services.start(node(), Service.LOCKS);
                    Held held = services.locks().lock("export").acquire(Duration.ofSeconds(30))) {
                assertEquals(List.of("default", "muster-locks"), services.node().groups());
                assertTrue(held.token() > last);
                last = held.token();
                services.node().administration().snapshot("muster-locks", Duration.ofSeconds(30));
            }
        }
    }

    @Test
    void bytesThatAreNoCommandDoNotEnterTheLog() {
        try (Services services = Services.start(node(), Service.LOCKS)) {
            Group group = services.node().group("muster-locks");
            assertThrows(
                    CommandRejectedException.class,
                    () -> group.call(new byte[] {1, 2}, WriteOptions.of(Duration.ofSeconds(5))));
        }
    }

    @Test
    void aServiceIsAddedByARollingRestart() {
        Map<String, Services> running = new TreeMap<>();
        Set<String> upgraded = new TreeSet<>();
        MusterConfig config = MusterConfig.read(key -> null, List.of()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(1)
                .groups(id -> {
                    running.put(
                            id, Services.prepare(config, upgraded.contains(id) ? List.of(Service.LOCKS) : List.of()));
                    Map<String, CommandHandler> groups =
                            new TreeMap<>(running.get(id).handlers());
                    groups.put("default", CommandHandler.NONE);
                    return groups;
                })
                .onStart(node -> running.get(node.id()).attach(node))
                .beforeStop(node -> running.get(node.id()).close());
        try (SimNodes sim = builder.start()) {
            for (String id : sim.ids()) {
                upgraded.add(id);
                sim.stop(id);
                sim.restart(id);
                sim.runFor(Duration.ofSeconds(15));
                assertTrue(sim.node(id).glance("default").ready());
                assertEquals(
                        ClusterStatus.Phase.RUNNING,
                        sim.node(id).glance("muster-locks").phase());
                if (upgraded.size() == 3) {
                    running.get(id).locks().lock("a").tryAcquire().orElseThrow().close();
                }
            }
            sim.converge();
        }
    }
}
