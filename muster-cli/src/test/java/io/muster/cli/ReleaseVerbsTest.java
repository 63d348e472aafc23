package io.muster.cli;

import static io.muster.cli.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration.ReleaseStatus;
import io.muster.ServiceException;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.management.ManagementClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verb {@code release}, the metrics and the rolling restart, on nodes whose code changes. */
@Tag("slow")
class ReleaseVerbsTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final String[] SHORT_TIMEOUT = {"muster.write.timeout", "3s"};

    @TempDir
    Path directory;

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    private static ReleaseStatus release(TestCluster cluster, String id) {
        return cluster.on(id).node().administration().release("default").orElseThrow();
    }

    /** Returns whether a release is in force, the node is on standby, a switch is pending and an operator is needed. */
    private static List<Long> metrics(TestCluster cluster, String id) {
        Map<String, Long> all = cluster.on(id).node().metrics();
        return List.of("in_force", "standby", "switch_pending", "waiting").stream()
                .map(name -> all.get("muster_release_" + name + "{group=\"default\"}"))
                .toList();
    }

    static void awaitWarning(TestCluster cluster, String id, String code) {
        until(
                id + " warns of " + code,
                () -> String.valueOf(release(cluster, id).warning()).startsWith(code));
    }

    static void startAll(TestCluster cluster, Supplier<Builds.Plain> build) {
        IDS.forEach(id -> cluster.deploy(id, build.get()));
        cluster.awaitReady();
    }

    /** Leaves n2 and n3 with a release whose switch waits for approval. */
    static void deploySlowBuild(TestCluster cluster) {
        cluster.deploy("n3", new Builds.Slow(), SHORT_TIMEOUT);
        cluster.awaitReady();
        cluster.deploy("n2", new Builds.Slow(), SHORT_TIMEOUT);
        awaitWarning(cluster, "n2", "MUSTER-0612");
    }

    private static List<String> roll(TestCluster cluster, Supplier<Builds.Plain> build, List<String> progress) {
        List<String> order = new ArrayList<>();
        try (ManagementClient client =
                new ManagementClient(IDS.stream().map(cluster::url).toList(), TestNode.ADMIN)) {
            client.rollingRestart(
                    id -> {
                        order.add(id);
                        cluster.deploy(id, build.get());
                    },
                    progress::add);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return order;
    }

    record Cart(int items) {}

    @SuppressWarnings("SameNameButDifferent") // a later build of the class
    interface Later {
        record Cart(int items, String channel) {}
    }

    private static <T> ReplicatedMap<String, T> restartWith(TestCluster cluster, Class<T> type) {
        cluster.deploy("n1", new Builds.Plain(), TestNode.COLLECTIONS, "true");
        cluster.awaitReady();
        return cluster.on("n1").services.collections().map("carts", String.class, type);
    }

    @Test
    void acceptsTheLossOfAFieldThatARollbackHasLeftInACollection() {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            restartWith(cluster, Cart.class).put("ann", new Cart(1));
            restartWith(cluster, Later.Cart.class).put("ann", new Later.Cart(2, "web"));
            ReplicatedMap<String, Cart> carts = restartWith(cluster, Cart.class);
            assertThrows(ServiceException.class, () -> carts.compute("ann", (user, cart) -> new Cart(3)));

            assertContains(cluster.muster("release", "accept-loss"), "the services will discard Cart.channel");
            assertEquals(new Cart(3), restartWith(cluster, Cart.class).compute("ann", (user, cart) -> new Cart(3)));
        }
    }

    @Test
    void refusesCommandsForWhichNothingWaits() {
        try (TestCluster cluster = new TestCluster(directory, "n1").startAll()) {
            assertContains(cluster.muster("release"), "remove muster.release=off");
            assertContains(cluster.muster(MusterCli.FAILED, "release", "switch").err(), "MUSTER-0614");

            cluster.deploy("n1", new Builds.Plain());
            cluster.awaitReady();
            String active = release(cluster, "n1").active();
            assertContains(cluster.muster("release", "status"), "n1    " + active + "  active");
            assertContains(cluster.muster("status"), "group default: release " + active + " is active");
            assertContains(cluster.muster("release", "status", "--json"), "\"active\":\"" + active + "\"");
            assertContains(cluster.muster(MusterCli.FAILED, "release", "switch").err(), "no switch is due");
            assertContains(
                    cluster.muster(MusterCli.FAILED, "release", "accept-loss").err(), "no release has failed");
            assertContains(cluster.muster(MusterCli.FAILED, "release", "force").err(), "no switch waits");
            assertContains(
                    cluster.muster(MusterCli.FAILED, "release", "switch", "--group", "stock")
                            .err(),
                    "no group named 'stock'");

            Map<String, String> monitor = Map.of("MUSTER_URL", cluster.urls(), "MUSTER_TOKEN", TestNode.MONITOR);
            assertEquals(0, TestCluster.run(monitor, "release", "status").code());
            for (String verb : List.of("switch", "accept-loss", "force")) {
                assertEquals(
                        MusterCli.DENIED,
                        TestCluster.run(monitor, "release", verb).code());
            }
        }
    }

    @Test
    @Tag("deep")
    void aRollingRestartSwitchesAndWaitsForTheOperatorOfALossyRollback() {
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
            startAll(cluster, Builds.Plain::new);
            assertEquals(5, cluster.on("n1").add("tea", 5));
            String first = release(cluster, "n1").active();

            roll(cluster, Builds.Doubling::new, new ArrayList<>());
            assertEquals(7, cluster.on("n2").add("tea", 1));
            assertNotEquals(first, release(cluster, "n2").active());
            assertEquals(List.of(1L, 0L, 0L, 0L), metrics(cluster, "n2"));

            List<String> progress = new CopyOnWriteArrayList<>();
            CompletableFuture<List<String>> rollback =
                    CompletableFuture.supplyAsync(() -> roll(cluster, Builds.Plain::new, progress));
            until(
                    "the restart reports the trial",
                    () -> progress.stream().anyMatch(line -> line.contains("MUSTER-0611")));
            IDS.forEach(id -> awaitWarning(cluster, id, "MUSTER-0611"));
            String shown =
                    cluster.muster(MusterCli.UNHEALTHY, "release", "status").out();
            assertContains(shown, first + "  trial failed");
            assertContains(shown, "calls");
            cluster.muster("release", "accept-loss");
            assertEquals(3, rollback.join().size());
            assertEquals(8, cluster.on("n3").add("tea", 1));
            assertEquals(first, release(cluster, "n3").active());
        }
    }

    @Test
    @Tag("deep")
    void anUndoBeginsWithTheNodeWhoseTrialHasFailed() {
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
            startAll(cluster, Builds.Doubling::new);
            // The trial uses the state that n3 has when it stops.
            cluster.on("n3").add("tea", 5);
            cluster.deploy("n3", new Builds.Plain());
            awaitWarning(cluster, "n3", "MUSTER-0611");

            assertEquals(
                    "n3", roll(cluster, Builds.Doubling::new, new ArrayList<>()).getFirst());
            assertEquals(12, cluster.on("n3").add("tea", 1));
        }
    }

    @Test
    @Tag("deep")
    void anOldNodeShowsAndEndsTheWaitOfASlowSwitch() {
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
            startAll(cluster, Builds.Saving::new);
            cluster.on("n3").add("tea", 5);
            deploySlowBuild(cluster);
            String next = release(cluster, "n2").next();

            String shown =
                    cluster.muster(MusterCli.UNHEALTHY, "release", "status").out();
            assertContains(shown, "a switch to " + next + " is due");
            assertContains(shown, "n2    " + next + "  standby");
            assertContains(shown, "run 'muster release switch'");
            assertEquals(List.of(1L, 1L, 1L, 1L), metrics(cluster, "n2"));

            cluster.muster("release", "switch");
            until(
                    "the switch has ended",
                    () -> next.equals(release(cluster, "n1").active()));
            assertEquals(List.of(1L, 1L, 0L), metrics(cluster, "n1").subList(0, 3));
        }
    }

    @Test
    @Tag("deep")
    void forceListsTheWritesAndNeedsConfirmation() {
        try (TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
            List<Builds.Saving> old = List.of(new Builds.Saving(), new Builds.Saving(), new Builds.Saving());
            startAll(cluster, old.iterator()::next);
            cluster.on("n1").add("tea", 5);
            cluster.on("n1").add("tea", 1);
            old.forEach(build -> build.unsavable = true);
            IDS.forEach(cluster::stop);
            cluster.deploy("n2", new Builds.Tripling());
            cluster.deploy("n3", new Builds.Tripling());
            awaitWarning(cluster, "n2", "MUSTER-0612");
            String next = release(cluster, "n2").next();

            TestCluster.Result listed = cluster.muster(MusterCli.FAILED, "release", "force");
            assertTrue(listed.out().matches("(?s)node n. would apply .*CALLS\\R\\S.* 2\\R"), listed::toString);
            assertContains(listed.err(), "--confirm " + next);
            assertContains(
                    cluster.muster(MusterCli.FAILED, "release", "force", "--confirm", "yes")
                            .err(),
                    "must be the next release");
            assertContains(listed.out(), "changed: ");
            assertContains(
                    cluster.muster(MusterCli.FAILED, "release", "force", "--confirm", next)
                            .err(),
                    "accept-loss");
            cluster.muster("release", "accept-loss");
            assertFalse(cluster.on("n2").node().glance("default").ready());

            assertContains(cluster.muster("release", "force", "--confirm", next), "has applied");
            cluster.awaitReady();
            assertEquals(21, cluster.on("n3").add("tea", 1));
        }
    }
}
