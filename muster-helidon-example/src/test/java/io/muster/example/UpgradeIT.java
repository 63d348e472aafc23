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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three processes from the previous release to this build, one at a time, under orders, deposits and locks.
 * Two of them are rolled back on the way, and upgraded again while the third is down. A client of that release and one
 * of this build take their share of the calls.
 */
@Tag("deep")
class UpgradeIT {
    private static final Path CURRENT = Path.of("target", "muster-helidon-example.jar");
    private static final Duration TIMEOUT = Timeouts.minutes(2);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Set<Integer> UNANSWERED = Set.of(Answer.NOT_SENT, Answer.LOST, 503, 504);
    private static final int ROUNDS_PER_STAGE = 5;

    /** A wallet lists only its last 1,000 deposits. */
    private static final int DEPOSITS_PER_WALLET = 100;

    private final Map<String, String> runIds = new ConcurrentHashMap<>();
    private final AtomicLong lastToken = new AtomicLong();
    private final List<Load> loads = new ArrayList<>();
    private volatile boolean loading = true;
    private ProcessCluster cluster;

    /** The processes that get the calls: the members, and the client if there is one. */
    private volatile List<NodeProcess> targets;

    @TempDir
    Path directory;

    private record Load(AtomicInteger rounds, CompletableFuture<Void> end) {}

    @Test
    void everyAcknowledgedCallTakesEffectOnce() throws Exception {
        Path released = ReleasedExample.jar(Releases.PREVIOUS);
        for (String id : List.of("n1", "n2", "n3")) {
            install(id, released);
        }
        try (TestSink sink = new TestSink();
                ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command(sink));
                ProcessCluster clients = startClient("old", released, started);
                ProcessCluster newClients = startClient("new", CURRENT, started);
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster = started;
            targets = cluster.nodes();
            try {
                cluster.awaitReady();
                addClient("old", clients, callers);
                addClient("new", newClients, callers);
                Load orders = start(callers, this::order);
                Load deposits = start(callers, this::deposit);
                start(callers, round -> lock());
                start(callers, round -> lock());
                awaitProgress();
                roll(CURRENT, "n1", "n2");
                roll(released, "n2", "n1");
                assertTrue(cluster.node("n3").stop(TIMEOUT));
                // After these restarts, no node of the previous release has heard the format number of n3.
                roll(released, "n1", "n2");
                roll(CURRENT, "n1", "n2", "n3");
                loading = false;
                loads.forEach(load -> load.end().join());
                checkOrders(orders.rounds().get(), sink);
                checkDeposits(deposits.rounds().get());
                cluster.awaitReady();
                Await.until(
                        "the cluster has its catalog",
                        TIMEOUT,
                        () -> cluster.nodes().stream()
                                .allMatch(node -> node.firstLine("the catalog now decides", 0)
                                        .isPresent()));
                checkClient(clients, sink);
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(clients.failure(newClients.failure(e)));
            } finally {
                loading = false;
                callers.shutdownNow();
            }
        }
    }

    @Test
    void aRequestThatIsRepeatedDuringTheUpgradeAppliesOnce() throws Exception {
        Path sources = directory.resolve("till");
        ReleasedProgram.copyMain(Path.of("src/test/resources/programs/till"), sources);
        ReleasedProgram till = ReleasedProgram.compile(sources);
        String main = "io.helidon.microprofile.cdi.Main";
        Path released = till.jar("old", main, ReleasedExample.jar(Releases.PREVIOUS));
        List<String> ids = List.of("n1", "n2", "n3");
        for (String id : ids) {
            install(id, released);
        }
        List<String> command = ProcessCluster.javaJar(directory.resolve("{id}.jar"), "-XX:TieredStopAtLevel=1");
        try (ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command)) {
            cluster = started;
            targets = cluster.nodes();
            try {
                cluster.awaitReady();
                repeat(targets, 6, "direct", "nested");
                for (int upgraded = 1; upgraded <= ids.size(); upgraded++) {
                    roll(till.jar("new" + upgraded, main), ids.get(upgraded - 1));
                    repeat(targets, 6 + 6 * upgraded, "direct", "nested");
                    repeat(targets, upgraded, "points");
                }
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            }
        }
    }

    /** Sends the first requests to each node, beginning with another one each time. The n-th must always return n. */
    private void repeat(List<NodeProcess> nodes, int requests, String... methods) {
        for (int request = 1; request <= requests; request++) {
            String path = "/till/" + methods[request % methods.length];
            String key = path + request;
            for (int i = 0; i < nodes.size(); i++) {
                NodeProcess node = nodes.get((request + i) % nodes.size());
                Answer answer = call(200, any -> node.http().post(path, "text/plain", "", key));
                assertEquals(Integer.toString(request), answer.body().strip(), key + " on " + node);
            }
        }
    }

    @Test
    void anOlderMemberIsRefusedAndLosesNothing() throws Exception {
        Path older = ReleasedExample.jar(Releases.ALL.get(1));
        for (String id : List.of("n1", "n2", "n3")) {
            install(id, older);
        }
        try (TestSink sink = new TestSink();
                ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command(sink))) {
            cluster = started;
            targets = cluster.nodes();
            try {
                cluster.awaitReady();
                count(cluster.node("n1"), "c", 0);
                // The operator skips a release, and then does what the message says.
                awaitRefusal("n1", CURRENT);
                count(cluster.node("n2"), "c", 1);
                for (String id : List.of("n1", "n2", "n3")) {
                    restart(id, ReleasedExample.jar(Releases.PREVIOUS));
                    cluster.awaitReady();
                }
                count(cluster.node("n1"), "c", 2);
                for (String id : List.of("n1", "n2", "n3")) {
                    restart(id, CURRENT);
                    cluster.awaitReady();
                }
                count(cluster.node("n3"), "c", 3);
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            }
        }
    }

    @Test
    void aMemberThatMissedTheUpgradeOfAllIsRefusedAndCatchesUpLater() throws Exception {
        Path older = ReleasedExample.jar(Releases.ALL.get(1));
        for (String id : List.of("n1", "n2", "n3")) {
            install(id, older);
        }
        try (TestSink sink = new TestSink();
                ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command(sink))) {
            cluster = started;
            targets = cluster.nodes();
            try {
                cluster.awaitReady();
                count(cluster.node("n3"), "c", 0);
                cluster.nodes().forEach(node -> assertTrue(node.stop(TIMEOUT), node + " stops"));
                restart("n1", CURRENT);
                restart("n2", CURRENT);
                count(cluster.node("n1"), "c", 1);
                awaitRefusal("n3", older);
                count(cluster.node("n2"), "c", 2);
                restart("n3", CURRENT);
                cluster.awaitReady();
                count(cluster.node("n3"), "c", 3);
                cluster.awaitEqualDigests();
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            }
        }
    }

    @Test
    void anOlderClientIsRefusedAndLosesNothing() throws Exception {
        for (String id : List.of("n1", "n2", "n3")) {
            install(id, CURRENT);
        }
        install("web", ReleasedExample.jar(Releases.ALL.get(1)));
        try (TestSink sink = new TestSink();
                ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command(sink));
                ProcessCluster clients = startClient("old", directory.resolve("web.jar"), started)) {
            cluster = started;
            targets = cluster.nodes();
            NodeProcess client = clients.nodes().getFirst();
            try {
                cluster.awaitReady();
                count(cluster.node("n1"), "c", 0);
                Await.until(
                        "the client reports the refusal",
                        TIMEOUT,
                        () -> client.printed().contains("upgrade this client to " + Releases.PREVIOUS));
                assertFalse(client.ready());
                Answer refused = client.http().post("/counters/c/add?delta=1", "text/plain", "", RequestKeys.of("c1"));
                assertTrue(UNANSWERED.contains(refused.code()), refused::toString);
                assertEquals("1", call(200, any -> any.get("/counters/c")).field("value"));

                assertTrue(client.stop(TIMEOUT));
                install("web", ReleasedExample.jar(Releases.PREVIOUS));
                client.start();
                clients.awaitReady();
                count(client, "c", 1);
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(clients.failure(e));
            }
        }
    }

    @Test
    void aPlainClusterGetsASecretWithItsUpgradeAndKeepsServing() throws Exception {
        // A spelling of 127.0.0.1 that counts as remote.
        String remote = "-Dmuster.node.host=::ffff:127.0.0.1";
        String secured = remote + " -Dmuster.auth.secret-file="
                + Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
        Path released = ReleasedExample.jar(Releases.PREVIOUS);
        List<String> ids = List.of("n1", "n2", "n3");
        for (String id : ids) {
            install(id, released);
            Files.writeString(directory.resolve(id + ".options"), remote + " -Dmuster.tls.mode=off");
        }
        List<String> command = ProcessCluster.javaJar(
                directory.resolve("{id}.jar"),
                "-XX:TieredStopAtLevel=1",
                "-Dmuster.shards=4",
                "@" + directory.resolve("{id}.options"));
        try (ProcessCluster started = ProcessCluster.startWithoutProxies(3, directory, command);
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster = started;
            targets = cluster.nodes();
            try {
                cluster.awaitReady();
                Load deposits = start(callers, this::deposit);
                awaitProgress();
                for (String options : List.of(secured + " -Dmuster.tls.mode=optional", secured)) {
                    for (String id : ids) {
                        Files.writeString(directory.resolve(id + ".options"), options);
                        roll(CURRENT, id);
                    }
                }
                loading = false;
                deposits.end().join();
                checkDeposits(deposits.rounds().get());
            } catch (AssertionError | RuntimeException e) {
                throw cluster.failure(e);
            } finally {
                loading = false;
                callers.shutdownNow();
            }
        }
    }

    /** Starts a node with a jar that cannot work beside the others. Its log must say what to run. */
    private void awaitRefusal(String id, Path jar) throws IOException {
        NodeProcess node = cluster.node(id);
        long since = node.printedBytes();
        restart(id, jar);
        Await.until(
                id + " reports the refusal",
                TIMEOUT,
                () -> node.firstLine("first run " + Releases.PREVIOUS, since).isPresent());
        assertFalse(node.ready());
    }

    /** Each node starts the jar behind a link of its own, so a restart can change its release. */
    private List<String> command(TestSink sink) {
        return ProcessCluster.javaJar(
                directory.resolve("{id}.jar"), "-XX:TieredStopAtLevel=1", "-Dmuster.shards=4", sink.option());
    }

    /** Starts a client as the only process of a second cluster. The later of two equal options counts. */
    private ProcessCluster startClient(String name, Path jar, ProcessCluster members) {
        String peers = members.nodes().stream()
                .map(node -> node.id() + "=127.0.0.1:" + node.clusterPort())
                .collect(Collectors.joining(","));
        List<String> command = ProcessCluster.javaJar(
                jar,
                "-XX:TieredStopAtLevel=1",
                "-Dmuster.shards=4",
                "-Dmuster.role=client",
                "-Dmuster.node.id=web",
                "-Dmuster.peers=" + peers);
        return ProcessCluster.startWithoutProxies(1, directory.resolve(name), command);
    }

    private void addClient(String name, ProcessCluster clients, ExecutorService callers) {
        clients.awaitReady();
        NodeProcess client = clients.nodes().getFirst();
        targets = Stream.concat(targets.stream(), Stream.of(client)).toList();
        start(callers, round -> count(client, name, round));
    }

    /** Writes to a counter of a bean and reads it, through one process. */
    private void count(NodeProcess node, String name, int round) {
        String path = "/counters/" + name;
        Answer written = call(
                200, any -> node.http().post(path + "/add?delta=1", "text/plain", "", RequestKeys.of(name + round)));
        assertEquals(Integer.toString(round + 1), written.field("value"));
        Answer read = call(200, any -> node.http().get(path));
        assertEquals(written.field("value"), read.field("value"));
    }

    /** The old client alone runs an order and takes a lock on the upgraded members. */
    private void checkClient(ProcessCluster clients, TestSink sink) {
        clients.awaitReady();
        targets = clients.nodes();
        assertFalse(Files.exists(targets.getFirst().data()), "a client has no data directory");
        String runId = startOrder("last");
        approve("last");
        checkOrder("last", runId, sink);
        lock();
    }

    private void install(String id, Path jar) throws IOException {
        Path link = directory.resolve(id + ".jar");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, jar.toAbsolutePath());
    }

    private void roll(Path jar, String... ids) throws IOException {
        for (String id : ids) {
            restart(id, jar);
            cluster.awaitReady();
            awaitProgress();
        }
    }

    private void restart(String id, Path jar) throws IOException {
        NodeProcess node = cluster.node(id);
        assertTrue(!node.alive() || node.stop(TIMEOUT), node + " stops");
        install(id, jar);
        node.start();
    }

    private Load start(ExecutorService callers, IntConsumer round) {
        AtomicInteger rounds = new AtomicInteger();
        Runnable loop = () -> {
            while (loading) {
                round.accept(rounds.get());
                rounds.incrementAndGet();
                // The pause leaves the processors to a starting node.
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        };
        loads.add(new Load(rounds, CompletableFuture.runAsync(loop, callers)));
        return loads.getLast();
    }

    private void awaitProgress() {
        for (Load load : loads) {
            int goal = load.rounds().get() + ROUNDS_PER_STAGE;
            Await.until("the callers continue", TIMEOUT, () -> {
                // Throws the failure of a caller.
                load.end().getNow(null);
                return load.rounds().get() >= goal;
            });
        }
    }

    /** Every fourth order stays open until all nodes are upgraded. */
    private void order(int round) {
        runIds.put("o" + round, startOrder("o" + round));
        if (round % 4 != 0) {
            approve("o" + round);
        }
    }

    private String startOrder(String id) {
        return call(202, client -> client.put("/orders/" + id, "{\"cents\":900,\"sleepMs\":1000}"))
                .field("runId");
    }

    private void approve(String id) {
        call(202, client -> client.post("/orders/" + id + "/approval", "application/json", "{\"approved\":true}", "k"));
    }

    /** The deposits of the rounds are in turn awaited, told and delayed. */
    private void deposit(int round) {
        String path = wallet(round) + "/deposits"
                + List.of("", "?wait=false", "?delayMs=3000").get(round % 3);
        String body = "{\"cents\":5,\"ref\":\"d" + round + "\"}";
        call(round % 3 == 0 ? 200 : 202, client -> client.post(path, "application/json", body, "d" + round));
    }

    private static String wallet(int round) {
        return "/wallets/w" + round / DEPOSITS_PER_WALLET;
    }

    /** A grant must have a larger token than every grant that was acknowledged before its request. */
    private void lock() {
        long before = lastToken.get();
        Answer grant = call(200, client -> {
            Answer answer = client.post("/locks/door/acquire?waitMs=5000&holdMs=50", "text/plain", "", "");
            return answer.code() == 423 ? null : answer;
        });
        long token = Long.parseLong(grant.field("token"));
        assertTrue(token > before, "token " + token + " was granted after " + before);
        lastToken.accumulateAndGet(token, Math::max);
    }

    private void checkOrders(int count, TestSink sink) {
        IntStream.range(0, count).filter(round -> round % 4 == 0).forEach(round -> approve("o" + round));
        runIds.forEach((id, runId) -> checkOrder(id, runId, sink));
    }

    private void checkOrder(String id, String runId, TestSink sink) {
        assertEquals(
                "COMPLETED",
                call(200, client -> client.get("/orders/" + id + "?waitMs=10000"))
                        .field("state"),
                id);
        assertEquals(runId, startOrder(id), id);
        // An interrupted activity runs again with the same key, by which its receiver recognizes it.
        List<String> effects = sink.of(id).stream()
                .filter(effect -> effect.status() == 200)
                .map(effect -> List.of(effect.kind(), effect.key()))
                .distinct()
                .map(List::getFirst)
                .toList();
        assertEquals(List.of("reserve", "charge", "ship"), effects, id);
    }

    private void checkDeposits(int count) {
        // The new release must recognize the keys that the old one stored.
        IntStream.range(0, ROUNDS_PER_STAGE).forEach(this::deposit);
        for (int first = 0; first < count; first += DEPOSITS_PER_WALLET) {
            String path = wallet(first);
            List<String> refs = IntStream.range(first, Math.min(count, first + DEPOSITS_PER_WALLET))
                    .mapToObj(round -> "d" + round)
                    .sorted()
                    .toList();
            Await.until(
                    "the deposits arrive in " + path,
                    TIMEOUT,
                    () -> Integer.parseInt(call(200, client -> client.get(path)).field("count")) >= refs.size());
            for (NodeProcess node : targets) {
                Answer wallet = call(200, client -> node.http().get(path));
                assertEquals(
                        refs,
                        Stream.of(wallet.field("refs").split(",")).sorted().toList(),
                        path);
                assertEquals(Integer.toString(5 * refs.size()), wallet.field("balance"), path);
            }
        }
    }

    /** Repeats a request on random nodes until one answers it. The request returns null to be repeated. */
    private Answer call(int expected, Function<NodeClient, Answer> request) {
        AtomicReference<Answer> last = new AtomicReference<>();
        Await.until("a node answers", TIMEOUT, () -> {
            NodeProcess node = targets.get(ThreadLocalRandom.current().nextInt(targets.size()));
            last.set(request.apply(node.http()));
            return last.get() != null && !UNANSWERED.contains(last.get().code());
        });
        assertEquals(expected, last.get().code(), last.get()::toString);
        return last.get();
    }
}
