package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterConfig;
import io.muster.OverloadedException;
import io.muster.ServiceException;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.Workflows;
import io.muster.spi.CommandHandler;
import io.muster.spi.StateWriter;
import io.muster.testing.SimNodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Simulated nodes, of which only n1 keeps its closed workflows in a real MVStore file. */
@Tag("deep")
class StoredWorkflowsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SHARD = "muster-shard-0";

    private final Map<String, Services> services = new TreeMap<>();
    private final Map<String, CommandHandler> shards = new TreeMap<>();
    private SimNodes sim;

    @TempDir
    Path directory;

    /** Only n1 may lead at first, so that its allowance is written before another node leads without one. */
    private void start() {
        Map<String, String> shared = new TreeMap<>(Map.of(
                "muster.election-timeout", "1s",
                "muster.heartbeat-interval", "250ms",
                "muster.shards", "1",
                "muster.shard.max-bytes", "64KiB",
                "muster.snapshot.entries", "100",
                "muster.compaction.retain-entries", "0"));
        SimNodes.Builder builder = SimNodes.builder(1)
                .nodes(3)
                .groups(id -> {
                    Map<String, String> own = new TreeMap<>(shared);
                    own.put("muster.data.dir", directory.toString());
                    own.put("muster.workflow.store", id.equals("n1") ? "mvstore" : "heap");
                    Services prepared = Services.prepare(
                            MusterConfig.read(own::get, own.keySet()).orThrow(), List.of(Service.WORKFLOWS));
                    services.put(id, prepared);
                    shards.put(id, prepared.handlers().get(SHARD));
                    return prepared.handlers();
                })
                .onStart(node -> {
                    services.get(node.id()).attach(node);
                    Receipt.register(services.get(node.id()));
                })
                .beforeStop(node -> services.get(node.id()).close());
        shared.forEach(builder::property);
        sim = builder.start();
        sim.runFor(Duration.ofSeconds(4));
    }

    @AfterEach
    void stop() {
        sim.close();
    }

    private Workflows on(String node) {
        return services.get(node).workflows();
    }

    private void run(String node, int from, int to) throws Exception {
        for (int i = from; i < to; i++) {
            on(node).execute(Receipt.class, "k" + i, i, LIMIT);
        }
    }

    private static byte[] bytes(StateWriter writer) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        writer.write(out);
        return out.toByteArray();
    }

    private byte[] equalSnapshots() throws IOException {
        sim.runFor(Duration.ofSeconds(3));
        sim.converge();
        byte[] stored = bytes(shards.get("n1").freeze());
        assertArrayEquals(stored, bytes(shards.get("n2").freeze()));
        assertEquals(shards.get("n1").digest(), shards.get("n2").digest());
        return stored;
    }

    @Test
    void replicasWithAndWithoutTheStoreAgreeOnSnapshotsAndOnTheBound() throws Exception {
        start();
        sim.node("n1").administration().transfer(SHARD, "n1", LIMIT);
        sim.runFor(Duration.ofSeconds(2));
        run("n1", 0, 40);
        assertEquals(1, directory.toFile().list().length);
        equalSnapshots();

        // The others lead without a store, keep the allowance, and later send n1 a snapshot.
        sim.crash("n1");
        sim.runFor(Duration.ofSeconds(5));
        run("n2", 40, 200);
        sim.restart("n1");
        byte[] before = equalSnapshots();
        assertTrue(before.length > 2 * 65_536, "the bodies exceed the shard's own limit");
        for (int i = 0; i < 200; i++) {
            var handle = on("n1").handle(Receipt.class, "k" + i);
            assertEquals(Optional.of(Receipt.text(i)), handle.poll());
            assertEquals(1, handle.history().size());
        }
        assertEquals(
                111,
                on("n1").list(WorkflowQuery.ALL.withKeyPrefix("k1").withLimit(200))
                        .executions()
                        .size());

        StateWriter captured = shards.get("n1").freeze();
        assertThrows(OverloadedException.class, () -> run("n1", 200, 400), "the index still counts");
        assertEquals(1, on("n1").execution("receipt", "k0").history().size(), "dropping it would free nothing");
        sim.jump(Duration.ofHours(25));
        sim.runFor(Duration.ofSeconds(5));
        assertEquals(List.of(), on("n1").list(WorkflowQuery.ALL).executions());
        assertArrayEquals(before, bytes(captured), "a capture keeps the values that expire meanwhile");
        run("n1", 0, 1);
        equalSnapshots();
    }

    @Test
    void replicasWithAndWithoutTheStoreEvictTheSameExecutions() throws Exception {
        start();
        sim.node("n1").administration().transfer(SHARD, "n1", LIMIT);
        sim.runFor(Duration.ofSeconds(2));
        for (int from = 0; from < 300; from += 100) {
            run("n1", from, from + 100);
            sim.jump(Duration.ofMinutes(2));
            sim.runFor(Duration.ofSeconds(3));
        }
        sim.crash("n1");
        sim.restart("n1");
        equalSnapshots();

        var evicted = on("n1").start(Receipt.class, "k0", 0);
        assertEquals(false, evicted.created());
        assertEquals(
                "MUSTER-0987",
                assertThrows(ServiceException.class, evicted::poll).code());
        assertEquals(1, on("n1").execution("receipt", "k200").history().size());
    }
}
