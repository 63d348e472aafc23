package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes three processes with 300,000 accounts through upgrades of Muster and releases of their application, by rolling
 * restarts under load. A call on a node that is ready must succeed.
 */
@Tag("deep")
class DeploymentIT {

    private static final Path CURRENT = Path.of("target", "muster-helidon-example.jar");
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Pattern OPENED = Pattern.compile("opened at index \\d+ after a pause of (\\d+) ms");
    private static final int ACCOUNTS = 300_000;
    private static final int BATCH = 10_000;
    private static final int CALLERS = 4;
    private static final int AMOUNT = 10;
    private static final String TEXT = "text/plain";

    @TempDir
    Path directory;

    private ProcessCluster cluster;
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private final Set<NodeProcess> serving = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Long> balances = new ConcurrentHashMap<>();
    private final AtomicLong deposits = new AtomicLong();
    private final AtomicLong longestCall = new AtomicLong();
    private volatile boolean loading = true;

    private interface Deployments {
        void run() throws IOException;
    }

    @Test
    void aClusterWithoutReleasesGetsThemWithTheUpgrade() throws Exception {
        Path previous = onVersion(Releases.PREVIOUS, BankBuilds.WITHOUT_KEY);
        run(onVersion("4539715e", BankBuilds.WITHOUT_KEY), () -> {
            rollOut("previous release", previous, () -> {}, () -> {});
            cluster.nodes().forEach(node -> assertFalse(node.printed().contains("opened at index"), node.id()));
            rollOut("Muster upgraded", BankBuilds.WITHOUT_KEY, () -> {}, () -> {});
            cluster.nodes()
                    .forEach(node -> Await.until(
                            "the first release opens",
                            TIMEOUT,
                            () -> node.printed().contains("opened at index")));
            changeRule();
        });
    }

    @Test
    void aClusterWithTheKeyKeepsItsReleases() throws Exception {
        run(onVersion(Releases.PREVIOUS, BankBuilds.WITH_KEY), () -> {
            rollOut("Muster upgraded", BankBuilds.WITH_KEY, () -> {}, () -> {});
            changeRule();
        });
    }

    @Test
    void aClusterWithReleasesByDefaultIsUpgradedAndThenTakesADeployment() throws Exception {
        run(onVersion(Releases.PREVIOUS, BankBuilds.WITHOUT_KEY), () -> {
            rollOut("Muster upgraded", BankBuilds.WITHOUT_KEY, () -> {}, () -> {});
            changeRule();
        });
    }

    @Test
    void noReleaseOfANewClusterChangesAnAcknowledgedWrite() throws Exception {
        run(jar(BankBuilds.WITHOUT_KEY), this::deployAll);
    }

    private Path onVersion(String commit, int build) throws Exception {
        return BankBuilds.jar(build, directory.resolve(commit), ReleasedExample.jar(commit));
    }

    private void run(Path firstBuild, Deployments deployments) throws IOException {
        for (String id : List.of("n1", "n2", "n3")) {
            install(id, firstBuild);
        }
        List<String> command = ProcessCluster.javaJar(directory.resolve("{id}.jar"), "-Xmx768m", "-Xms768m");
        try (ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster = started;
            try {
                fill();
                for (int caller = 0; caller < CALLERS; caller++) {
                    int first = caller;
                    callers.add(CompletableFuture.runAsync(() -> depositUntilStopped(first), threads));
                }
                deployments.run();
                loading = false;
                callers.forEach(CompletableFuture::join);
                checkState();
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            } finally {
                loading = false;
                threads.shutdownNow();
            }
        }
    }

    private void fill() {
        cluster.awaitReady();
        serving.addAll(cluster.nodes());
        for (int first = 0; first < ACCOUNTS; first += BATCH) {
            String path = "/bank/" + first + "/open";
            call(client -> client.post(path, TEXT, "" + BATCH, path));
        }
        call(client -> client.post("/bank/0/rename", TEXT, "", ""));
    }

    private void deployAll() throws IOException {
        NodeProcess first = cluster.node("n3");
        NodeProcess last = cluster.node("n1");
        changeRule();
        rollOut(
                "new component",
                BankBuilds.NEW_COMPONENT,
                () -> assertRefused(setRegion(first), "Account.region"),
                () -> assertTrue(setRegion(first).ok()));
        rollOut(
                "deleted write",
                BankBuilds.DELETED_WRITE,
                () -> assertTrue(rename(last).ok()),
                () -> assertRefused(rename(last), "Bank.rename(int)"));
        rollOut("migration", BankBuilds.MIGRATION, () -> {}, () -> {});
        tryRollbackAcrossTheMigration(first);
        rollOut("rollback", BankBuilds.RULE_TAKEN_BACK, () -> assertFee(1, first), () -> assertFee(0, last));
        for (NodeProcess node : cluster.nodes()) {
            assertEquals(
                    "eu", node.http().get("/bank/" + (ACCOUNTS - 1) + "/region").body());
        }
    }

    private void changeRule() throws IOException {
        rollOut(
                "changed rule",
                BankBuilds.CHANGED_RULE,
                () -> assertFee(0, cluster.node("n3")),
                () -> assertFee(1, cluster.node("n1")));
    }

    private Path jar(int build) throws IOException {
        Path made = directory.resolve("build" + build);
        return Files.exists(made) ? made.resolve("target/bank.jar") : BankBuilds.jar(build, made, CURRENT);
    }

    private void install(String id, Path jar) throws IOException {
        Path link = directory.resolve(id + ".jar");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, jar.toAbsolutePath());
    }

    private void restart(NodeProcess node, Path jar) throws IOException {
        serving.remove(node);
        assertTrue(node.stop(TIMEOUT), node + " stops");
        install(node.id(), jar);
        node.start();
    }

    private void admit(NodeProcess node) {
        cluster.awaitReady(node);
        serving.add(node);
        long goal = deposits.get() + 5 * CALLERS;
        Await.until("the callers continue", TIMEOUT, () -> {
            // Throws the failure of a caller.
            callers.forEach(caller -> caller.getNow(null));
            return deposits.get() >= goal;
        });
    }

    private void rollOut(String what, int build, Runnable asCanary, Runnable afterSwitch) throws IOException {
        rollOut(what, jar(build), asCanary, afterSwitch);
    }

    /** Replaces the nodes from the highest down, with a check after the first and one after the second. */
    private void rollOut(String what, Path jar, Runnable asCanary, Runnable afterSwitch) throws IOException {
        longestCall.set(0);
        List<Runnable> checks = List.of(asCanary, afterSwitch, () -> {});
        for (int step = 0; step < 3; step++) {
            NodeProcess node = cluster.node("n" + (3 - step));
            restart(node, jar);
            admit(node);
            checks.get(step).run();
        }
        List<String> pauses = OPENED.matcher(cluster.node("n3").printed())
                .results()
                .map(found -> found.group(1) + " ms")
                .toList();
        System.out.printf("%s: switch paused %s, longest call %d ms%n", what, pauses, longestCall.get() / 1_000_000);
    }

    private void tryRollbackAcrossTheMigration(NodeProcess node) throws IOException {
        restart(node, jar(BankBuilds.DELETED_WRITE));
        Await.until(
                "the trial fails",
                TIMEOUT,
                () -> node.firstLine("Cards.byAccount").isPresent());
        assertFalse(node.ready());
        restart(node, jar(BankBuilds.MIGRATION));
        admit(node);
    }

    private static Answer setRegion(NodeProcess node) {
        return node.http().post("/bank/" + (ACCOUNTS - 1) + "/region", TEXT, "eu", "");
    }

    private static Answer rename(NodeProcess node) {
        return node.http().post("/bank/0/rename", TEXT, "", "");
    }

    private static void assertRefused(Answer answer, String part) {
        assertEquals("DEFINITE", answer.field("outcome"), answer::toString);
        assertTrue(answer.body().contains(part), answer::toString);
    }

    private void assertFee(long fee, NodeProcess node) {
        int account = ACCOUNTS - 2;
        String key = "probe " + System.nanoTime();
        assertEquals(fee, book(account, node.http().post("/bank/" + account + "/deposit", TEXT, "" + AMOUNT, key)));
    }

    /** Checks the result of a deposit against the earlier ones of its account, and returns its fee. */
    private long book(int account, Answer answer) {
        assertTrue(answer.ok(), answer::toString);
        String[] result = answer.body().split(" ", -1);
        long fee = Long.parseLong(result[0]);
        assertEquals(balances.merge(account, AMOUNT - fee, Long::sum), Long.parseLong(result[1]), "" + account);
        return fee;
    }

    /** Each caller has accounts of its own, so it knows the one right result of every call. */
    private void depositUntilStopped(int first) {
        for (int round = 0; loading; round++) {
            int account = first + CALLERS * (round % 50);
            String key = first + "-" + round;
            book(account, call(client -> client.post("/bank/" + account + "/deposit", TEXT, "" + AMOUNT, key)));
            assertEquals(
                    "" + balances.get(account),
                    call(client -> client.get("/bank/" + account + "/balance")).body());
            deposits.incrementAndGet();
            // The pause leaves the processors to a starting node.
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Sends a request to a node that serves. It may fail only if that node is being stopped, and is then repeated. */
    private Answer call(Function<NodeClient, Answer> request) {
        while (true) {
            List<NodeProcess> nodes = List.copyOf(serving);
            NodeProcess node = nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()));
            long began = System.nanoTime();
            Answer answer = request.apply(node.http().within(Timeouts.seconds(30)));
            if (answer.ok()) {
                longestCall.accumulateAndGet(System.nanoTime() - began, Math::max);
                return answer;
            }
            assertFalse(serving.contains(node), () -> "a call on the running node " + node.id() + " failed: " + answer);
        }
    }

    private void checkState() {
        String totals = ACCOUNTS + " "
                + balances.values().stream().mapToLong(Long::longValue).sum();
        for (NodeProcess node : cluster.nodes()) {
            assertEquals(totals, node.http().get("/bank/totals").body());
            assertEquals(
                    "card " + BATCH, node.http().get("/bank/" + BATCH + "/card").body());
        }
        cluster.awaitEqualDigests();
        System.out.println(deposits.get() + " deposits");
    }
}
