package io.muster.testing.release;

import static io.muster.testing.release.JournalCluster.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.AlreadyAppliedException;
import io.muster.apply.NodeClock;
import io.muster.internal.NodeInternals;
import io.muster.testing.SimNodes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A day of keyed writes, whose results would take the limit of the keys several times. */
@Tag("slow")
class ScaledDayTest {
    private static final int LIMIT = 48 << 10;
    private static final int ROUNDS = 66;
    private static final int WRITES = 30;
    private static final Duration ROUND = Duration.ofMinutes(20);
    private static final String LABEL = "{group=\"default\"}";

    private final JournalCluster cluster = new JournalCluster(
            3,
            3,
            0,
            Map.of(
                    "muster.idempotency.max-bytes", Integer.toString(LIMIT),
                    "muster.limits.command-size", "1KiB",
                    "muster.limits.inflight-bytes", "64KiB",
                    "muster.snapshot.entries", "200",
                    "muster.compaction.retain-entries", "10",
                    "muster.clock.step-wait", "10s"));
    private final SimNodes sim = cluster.sim;
    private final SplittableRandom random = new SplittableRandom(3);
    private final List<Journal.Position> results = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Sends a request through a random node. The answer is null if its result has shrunk. */
    private CompletableFuture<Journal.Position> send(int number) {
        List<String> running = cluster.running();
        // Every build knows the odd writes.
        return cluster.submit(running.get(random.nextInt(running.size())), 2L * number + 1, "k".repeat(60) + number)
                .exceptionallyCompose(failure -> failure.getCause() instanceof AlreadyAppliedException
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    private List<Journal.Position> sendAll(IntStream numbers) {
        return numbers.mapToObj(this::send).toList().stream().map(sim::await).toList();
    }

    private void writeAndRepeat() {
        int from = results.size();
        results.addAll(sendAll(IntStream.range(from, from + WRITES)));
        assertEquals(results.subList(from, from + WRITES), sendAll(IntStream.range(from, from + WRITES)));
        repeat(random.ints(5, 0, results.size()).toArray());
    }

    /** Repeats requests, and returns how many were answered by receipts. */
    private int repeat(int... numbers) {
        List<Journal.Position> answers = sendAll(IntStream.of(numbers));
        int receipts = 0;
        for (int i = 0; i < numbers.length; i++) {
            if (answers.get(i) == null) {
                receipts++;
            } else {
                assertEquals(results.get(numbers[i]), answers.get(i), "request " + numbers[i]);
            }
        }
        return receipts;
    }

    private long metric(String id, String name) {
        return sim.node(id).metrics().get("muster_idempotency_" + name);
    }

    private void disturb(int round) throws IOException {
        switch (round) {
            case 24 -> {
                sim.ids().forEach(sim::crash);
                sim.ids().forEach(sim::restart);
            }
            case 28 -> sim.crash("n3");
            case 34 -> sim.restart("n3");
            case 38 -> switchTo(Build.B);
            case 44 -> restore();
            case 50 -> correctClocks();
            case 56 -> switchTo(Build.A);
            default -> {
                // The other rounds have only load.
            }
        }
        cluster.awaitReady();
    }

    private void switchTo(Build build) {
        assertTrue(metric("n1", "receipts" + LABEL) > 0);
        cluster.rollOut(build);
        cluster.await("the switch", () -> sim.ids().stream().allMatch(id -> cluster.isActive(id, build)));
        sim.ids().forEach(id -> assertTrue(!cluster.warning(id).contains("other idempotency keys")));
    }

    private void restore() throws IOException {
        Path backup = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            cluster.administration("n2").backup(out, Duration.ofSeconds(30));
        }
        sim.restore(backup);
        sim.ids().forEach(sim::restart);
    }

    private void correctClocks() {
        sim.ids().forEach(id -> sim.clockOffset(id, Duration.ofMinutes(30)));
        sim.runFor(Duration.ofSeconds(12));
        writeAndRepeat();
        sim.ids().forEach(id -> sim.clockOffset(id, Duration.ZERO));
        sim.runFor(Duration.ofSeconds(3));
        NodeClock clock = NodeInternals.of(sim.node("n1").host()).clock();
        assertEquals(1, clock.groupsAhead().size());
        sim.ids().forEach(id -> NodeInternals.of(sim.node(id).host()).clock().accept());
        writeAndRepeat();
        assertEquals(Map.of(), clock.groupsAhead());
    }

    @Test
    void noKeyIsRefusedOrRunsTwice() throws IOException {
        cluster.awaitReady();
        for (int round = 0; round < ROUNDS; round++) {
            writeAndRepeat();
            assertTrue(metric("n1", "used_bytes") < LIMIT * 5 / 4, "round " + round);
            if (round == 8) {
                assertEquals(0, metric("n1", "receipts" + LABEL), "results stay while there is room");
                assertEquals(8.0 * ROUND.toSeconds(), (double) metric("n1", "oldest_result_seconds" + LABEL), 60);
            }
            sim.jump(ROUND);
            sim.runFor(Duration.ofMillis(500));
            disturb(round);
        }
        int receipts = 0;
        for (int from = 0; from < results.size(); from += WRITES) {
            receipts += repeat(IntStream.range(from, from + WRITES).toArray());
        }

        assertEquals(results.size(), cluster.verify(sim.ids()).size());
        assertTrue(receipts > results.size() * 3 / 4, receipts + " receipts");
        for (String id : sim.ids()) {
            assertEquals(results.size(), metric(id, "receipts" + LABEL) + metric(id, "keys" + LABEL), id);
            assertTrue(metric(id, "oldest_result_seconds" + LABEL) < 6 * 3600, id);
        }
        sim.jump(Duration.ofHours(26));
        cluster.awaitReady();
        sim.await(cluster.submit("n1", 2, null));
        assertEquals(0, metric(sim.leader(GROUP), "bytes" + LABEL));
    }
}
