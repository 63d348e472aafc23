package io.muster.generated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.generated.ShopEdition.Edit;
import io.muster.testing.scale.SeedRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Edits an application at random, and deploys it by rollout, after a crash and onto a backup. Some builds are skipped.
 * Every receipt stays true, or the deployment stops. It may stop only if the edits give a reason, and then the previous
 * build must still confirm every receipt.
 */
@Tag("slow")
class GeneratedDeploymentsTest {
    private static final SeedRange SEEDS = SeedRange.of(1, 40);
    private static final int EDITS_PER_SEED = SEEDS.fixed() && SEEDS.count() == 1 ? 5 : 25;

    @TempDir
    Path directory;

    private final Map<String, Integer> outcomes = new TreeMap<>();
    private SplittableRandom random;
    private ShopCluster rolling;
    private ShopCluster crashing;
    private ShopCluster restored;

    @Test
    void everyReceiptStaysTrueOrTheDeploymentStops() throws Exception {
        ShopBuilds builds = new ShopBuilds(directory);
        for (long seed : SEEDS.toArray()) {
            run(builds, seed, EDITS_PER_SEED);
        }
        System.out.println(SEEDS.count() * EDITS_PER_SEED + " edits: " + outcomes);
    }

    @Test
    void anOpenWriteIsNotReplayedByAnotherBuild() throws Exception {
        ShopBuilds builds = new ShopBuilds(directory);
        random = new SplittableRandom(1);
        try (ShopBuild old = builds.build(ShopEdition.FIRST);
                ShopBuild next = builds.build(ShopEdition.FIRST.with(Edit.PRODUCER));
                ShopCluster cluster = create(1, old)) {
            crashing = cluster;
            crash(old, next, Edit.PRODUCER);
        }
        assertEquals(Map.of("crash stopped", 1, "restart served", 1), outcomes);
    }

    private void run(ShopBuilds builds, long seed, int edits) throws Exception {
        random = new SplittableRandom(seed);
        ShopBuild old = builds.build(ShopEdition.FIRST);
        ShopEdition edition = old.edition();
        List<Edit> undeployed = new ArrayList<>();
        try {
            rolling = create(3, old);
            crashing = create(seed % 8 == 0 ? 3 : 1, old);
            restored = create(1, old);
            for (int left = edits; left > 0; left--) {
                // Editing one part twice makes a skipped migration likely.
                boolean again = !undeployed.isEmpty() && random.nextBoolean();
                undeployed.add(again ? undeployed.getLast() : any(List.of(Edit.values())));
                edition = edition.with(undeployed.getLast());
                if (left == 1 || random.nextInt(3) > 0) {
                    ShopBuild next = builds.build(edition);
                    Edit way = Edit.RATES.contains(undeployed.getLast()) ? undeployed.getLast() : any(Edit.RATES);
                    rollOut(old, next, way);
                    crash(old, next, random.nextBoolean() ? way : any(List.of(Edit.CODE, Edit.HELPER)));
                    restore(old, next, way);
                    old.close();
                    old = next;
                    undeployed.clear();
                }
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    undeployed + " after " + old.edition() + ": " + e + "\nrepeat it with "
                            + SeedRange.command("GeneratedDeploymentsTest", seed),
                    e);
        } finally {
            Stream.of(rolling, crashing, restored).filter(Objects::nonNull).forEach(ShopCluster::close);
            old.close();
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private ShopCluster create(int nodes, ShopBuild build) {
        ShopCluster cluster = new ShopCluster(random.nextLong(), nodes, build);
        assertNull(cluster.await());
        cluster.stock("ink");
        cluster.stock(any(List.of("INK", "pen")));
        return cluster;
    }

    private void rollOut(ShopBuild old, ShopBuild next, Edit way) {
        for (String node : rolling.nodes()) {
            rolling.start(node, next);
            String stop = rolling.await();
            if (stop != null) {
                count("rollout", stop, node.equals("n1") && next.edition().mayLoseDataOf(old.edition()));
                rolling.start(node, old);
                assertNull(rolling.await());
                rolling = replace(rolling, next);
                return;
            }
            rolling.sell(any(rolling.nodes()), way);
            rolling.audit();
        }
        count("rollout", null, false);
        confirm(rolling, next, way);
    }

    private void crash(ShopBuild old, ShopBuild next, Edit way) {
        boolean mayLose = next.edition().mayLoseDataOf(old.edition());
        crashing.snapshot();
        crashing.sell("n1", way);
        crashing.crash();
        String stop = crashing.startAll(next);
        count("crash", stop, mayLose || !next.edition().mustReplay(way, old.edition()));
        if (stop != null) {
            assertNull(crashing.startAll(old));
            crashing.audit();
            stop = crashing.startAll(next);
            count("restart", stop, mayLose);
        }
        if (stop == null) {
            confirm(crashing, next, way);
        } else {
            assertNull(crashing.startAll(old));
            crashing = replace(crashing, next);
        }
    }

    private void restore(ShopBuild old, ShopBuild next, Edit way) throws IOException {
        Path backup = directory.resolve("backup");
        restored.backup(backup);
        restored.restore(backup);
        String stop = restored.startAll(next);
        count("restore", stop, next.edition().mayLoseDataOf(old.edition()));
        if (stop == null) {
            confirm(restored, next, way);
        } else {
            restored.restore(backup);
            assertNull(restored.startAll(old));
            restored = replace(restored, next);
        }
    }

    /** Checks that a cluster has kept its receipts, and that the new build applies its writes. */
    private void confirm(ShopCluster cluster, ShopBuild build, Edit way) {
        assertEquals(cluster.nodes().size(), cluster.audit(), "the nodes that apply writes");
        cluster.stock(any(List.of("ink", "pad")));
        assertEquals(build.edition().rate(way), cluster.sell("n1", way), "the rate of the new build");
    }

    /** Checks a cluster that cannot take a build, and returns a new one that runs it. */
    private ShopCluster replace(ShopCluster cluster, ShopBuild build) {
        cluster.audit();
        cluster.close();
        return create(cluster.nodes().size(), build);
    }

    private void count(String deployment, String stop, boolean mayStop) {
        assertTrue(stop == null || mayStop, () -> "a " + deployment + " has stopped without a reason: " + stop);
        outcomes.merge(deployment + (stop == null ? " served" : " stopped"), 1, Integer::sum);
    }
}
