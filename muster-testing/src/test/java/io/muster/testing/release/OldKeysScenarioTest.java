package io.muster.testing.release;

import static io.muster.testing.release.Build.A;
import static io.muster.testing.release.Build.B;
import static io.muster.testing.release.JournalCluster.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.SimNodes;
import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A switch leaves the old idempotency keys in the snapshots, and each key keeps its answer. */
@Tag("slow")
class OldKeysScenarioTest {
    private static final int KEYS = 300;
    private static final int KEY_CHARS = 200;

    private final Map<Long, Journal.Position> answers = new TreeMap<>();
    private JournalCluster cluster;
    private SimNodes sim;
    private long next = 1_000_001;
    private long baseBytes;
    private long lastWrite;

    private void start(long seed, int nodes, int padding, Map<String, String> more) {
        Map<String, String> properties = new HashMap<>(more);
        properties.putAll(Map.of("muster.limits.command-size", "1KiB", "muster.limits.inflight-bytes", "64KiB"));
        cluster = new JournalCluster(seed, nodes, padding, properties);
        sim = cluster.sim;
        cluster.awaitReady();
    }

    private void startFilled(int nodes) {
        start(7, nodes, 0, Map.of());
        fill("n1", KEYS);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static String key(long write) {
        return "k".repeat(KEY_CHARS) + write;
    }

    private CompletableFuture<?> write(String id) {
        long write = next;
        next += 2;
        return cluster.submit(id, write, key(write)).thenAccept(answer -> answers.put(write, answer));
    }

    private void fill(String id, int count) {
        for (int i = 0; i < count; i++) {
            sim.await(write(id));
        }
        lastWrite = sim.node(id).glance(GROUP).lastIndex();
    }

    /** Waits for a switch, and bounds the size of its base by the number of entries. */
    private void awaitSwitch(String id, Build build) {
        cluster.await("the switch", () -> cluster.isActive(id, build));
        baseBytes = (cluster.status(id).openedIndex() - lastWrite) << 10;
    }

    private String progress(String id) {
        return cluster.status(id) == null
                ? ""
                : String.valueOf(cluster.status(id).progress());
    }

    private void assertSmallBase() {
        assertTrue(baseBytes > 0 && baseBytes < KEYS * KEY_CHARS / 2, "the base has " + baseBytes + " bytes");
    }

    private void assertKeysAnswer(List<String> replicas) {
        cluster.awaitReady();
        Map.copyOf(answers).keySet().stream()
                .sorted()
                .forEach(write -> assertEquals(
                        answers.get(write), sim.await(cluster.submit(replicas.getFirst(), write, key(write)))));
        cluster.verify(replicas);
        replicas.forEach(id -> assertTrue(!cluster.warning(id).contains("differ"), cluster::describe));
    }

    @Test
    void aRolloutAndItsRollbackCarryOnlyTheRecentKeys() {
        start(7, 3, 0, Map.of());
        cluster.deploy("n3", B);
        cluster.awaitReady();
        for (Build build : List.of(B, A)) {
            fill("n1", KEYS);
            cluster.deploy("n2", build);
            awaitSwitch("n1", build);
            assertSmallBase();
        }
        cluster.deploy("n3", A);
        assertKeysAnswer(sim.ids());
    }

    @Test
    void aSnapshotThatBecomesTheBaseLosesItsKeysToo() {
        startFilled(3);
        sim.runFor(Duration.ofSeconds(1));
        sim.ids().forEach(sim::stop);
        sim.ids().forEach(id -> cluster.deploy(id, B));
        awaitSwitch("n1", B);
        assertSmallBase();
        assertKeysAnswer(sim.ids());
    }

    @Test
    void theFirstReleaseOfAnOldClusterCarriesNoKeys() {
        start(7, 3, 0, Map.of("muster.release", "off"));
        fill("n1", KEYS);
        for (String id : sim.ids()) {
            cluster.awaitReady();
            cluster.configure(id, Map.of("muster.release", "auto"));
            cluster.deploy(id, A);
        }
        awaitSwitch("n1", A);
        assertSmallBase();
        assertKeysAnswer(sim.ids());
    }

    @Test
    void aForcedReplayKeepsTheKeysOfItsSnapshot() {
        startFilled(1);
        cluster.deploy("n1", A);
        cluster.awaitReady();
        sim.await(cluster.submit("n1", 5, null));
        sim.crash("n1");
        cluster.deploy("n1", B);
        cluster.await("the request for a build", () -> cluster.warning("n1").contains("release force"));
        cluster.administration("n1").forceRelease(GROUP, true, JournalCluster.TIMEOUT);
        cluster.administration("n1").acceptLoss(GROUP, JournalCluster.TIMEOUT);

        cluster.administration("n1").forceRelease(GROUP, false, Duration.ofSeconds(30));
        cluster.forget(5);
        awaitSwitch("n1", B);
        assertSmallBase();
        assertKeysAnswer(sim.ids());
    }

    @Test
    void aBaseHasAllKeysIfTheSnapshotsHaveOtherResults() {
        start(7, 3, 0, Map.of("muster.divergence", "report"));
        cluster.journal("n1").resultPadding = 1;
        fill("n1", KEYS);
        sim.runFor(Duration.ofSeconds(1));
        // A restart forgets that the results have differed.
        sim.ids().forEach(sim::stop);
        cluster.deploy("n1", A);
        List.of("n2", "n3").forEach(id -> cluster.deploy(id, B));
        awaitSwitch("n2", B);
        assertTrue(baseBytes > KEYS * KEY_CHARS, "the base has " + baseBytes + " bytes");
        assertKeysAnswer(List.of("n2", "n3"));
    }

    /** Lets n5 get the end of a switch from the log, while its snapshot is older than the keys. */
    private void switchWithoutN5() {
        start(7, 5, 1_200_000, Map.of("muster.compaction.retain-entries", "10000", "muster.snapshot.log-ratio", "100"));
        cluster.configure("n5", Map.of("muster.snapshot.throttle", "256KiB"));
        List.of("n5", "n4").forEach(id -> cluster.deploy(id, B));
        cluster.awaitReady();
        // The first snapshot after a switch would compact the log.
        sim.runFor(Duration.ofSeconds(10));
        sim.partition("n5");
        fill("n1", KEYS);
        cluster.deploy("n3", B);
        cluster.await("the copy", () -> progress("n1").startsWith("copying"));
        sim.heal();
        // Without these two, the copy waits until n5 has caught up.
        sim.partition("n3", "n4");
        cluster.await("n5 to catch up", () -> progress("n5").startsWith("copying"));
        sim.heal();
        cluster.await("the end", () -> cluster.isActive("n1", B));
        long opened = cluster.status("n1").openedIndex();
        cluster.await("n5 to get the end", () -> sim.node("n5").glance(GROUP).lastIndex() >= opened);
        assertTrue(sim.node("n5").glance(GROUP).snapshotIndex() < lastWrite, cluster::describe);
    }

    @Test
    void aNodeWithAnOldSnapshotGetsTheKeysAlthoughTheNewReplicasAreGone() {
        switchWithoutN5();
        List.of("n3", "n4").forEach(sim::crash);
        cluster.await("the keys", () -> cluster.isActive("n5", B));
        assertKeysAnswer(List.of("n5"));
    }

    @Test
    void aForcedRecoveryEndsTheWaitForKeys() {
        switchWithoutN5();
        sim.partition("n5");
        sim.runFor(Duration.ofSeconds(1));
        sim.ids().forEach(sim::crash);
        sim.forceNewCluster("n5");
        cluster.deploy("n5", B);
        cluster.awaitReady();
        fill("n5", 1);
        assertEquals(KEYS + 1, cluster.verify(List.of("n5")).size());
    }

    static long[] seeds() {
        return SeedRange.of(3, 100).toArray();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyKeyKeepsItsAnswerThroughRandomDeploymentsAndFaults(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        start(seed, seed % 3 == 0 ? 5 : 3, 20_000, Map.of("muster.snapshot.entries", seed % 2 == 0 ? "50" : "100000"));
        fill("n1", 20);
        for (Build build : List.of(B, A, B)) {
            for (String id : sim.ids()) {
                cluster.deploy(id, build);
                for (int steps = random.nextInt(150); steps > 0 && !progress(id).startsWith("copying"); steps--) {
                    var _ = write(sim.ids().get(random.nextInt(sim.ids().size())));
                    sim.runFor(Duration.ofMillis(random.nextInt(30)));
                }
                String victim = sim.ids().get(random.nextInt(sim.ids().size()));
                List<String> crashed = random.nextInt(4) == 0 ? sim.ids() : List.of(victim);
                if (random.nextBoolean()) {
                    sim.partition(victim);
                } else {
                    crashed.forEach(sim::crash);
                    crashed.forEach(sim::restart);
                }
                sim.runFor(Duration.ofMillis(random.nextInt(4000)));
                sim.heal();
                sim.runFor(Duration.ofSeconds(1));
                cluster.awaitReady();
            }
        }
        assertKeysAnswer(sim.ids());
    }
}
