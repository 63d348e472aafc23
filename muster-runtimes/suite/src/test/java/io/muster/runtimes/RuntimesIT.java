package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.process.Answer;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeClient;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the same application on three nodes of each runtime. Their output stays in {@code target/runs}. */
class RuntimesIT {
    private static final Duration TIMEOUT = Timeouts.minutes(1);
    private static final Duration START = Timeouts.minutes(4);
    private static final Path THIS_JDK = Path.of(System.getProperty("java.home"));

    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(Server::close);
    }

    @Test
    void helidon() throws IOException {
        run(Platform.HELIDON, THIS_JDK);
    }

    @Test
    void quarkus() throws IOException {
        run(Platform.QUARKUS, THIS_JDK);
    }

    @Test
    void quarkus4() throws IOException {
        run(Platform.QUARKUS_4, THIS_JDK);
    }

    @Test
    void liberty() throws IOException {
        run(Platform.LIBERTY, THIS_JDK);
        redeploy(Platform.LIBERTY);
    }

    @Test
    void wildfly() throws IOException {
        run(Platform.WILDFLY, THIS_JDK);
        redeploy(Platform.WILDFLY);
    }

    @Test
    void payara7() throws IOException {
        run(Platform.PAYARA_7, THIS_JDK);
        redeploy(Platform.PAYARA_7);
    }

    @Test
    void weld() throws IOException {
        run(Platform.WELD, THIS_JDK);
    }

    private void run(Platform runtime, Path jdk) throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target/runs")), runtime + "-");
        for (String id : List.of("n1", "n2", "n3")) {
            servers.add(new Server(runtime, jdk, id, directory));
        }
        start(servers);
        Server one = servers.get(0);
        Server two = servers.get(1);
        beans(one, two);
        String release = awaitRelease(one, "n1");
        assertEquals(release, awaitRelease(one, "n2"), "each node runs its own build of one source");
        assertEquals(release, awaitRelease(one, "n3"), "each node runs its own build of one source");
        if (runtime.hasMicroProfile()) {
            microProfile(one);
        }
        if (runtime != Platform.WELD) {
            rest(one);
        }
        services(one, two);
        String notes = roles(runtime, one, two);
        switch (runtime) {
            case QUARKUS -> telemetry(one, two);
            case WILDFLY -> {
                namespace();
                visits(one, two);
            }
            case LIBERTY, PAYARA_7 -> {
                namespace();
                adoptedTimer();
                visits(one, two);
                assertEquals("1 24", one.get("/visits/counted").body());
            }
            default -> {}
        }
        servers.forEach(server -> assertEquals("true", server.call("startedBeforeWork", "-")));
        if (runtime != Platform.WELD) {
            data(one, two);
            repeatedRequests(one, two);
        }
        servers.get(2).stop();
        saveDelta(two);
        two.kill();
        Await.until("readiness DOWN", TIMEOUT, () -> one.get("/health/ready").code() == 503);
        assertTrue(List.of(503, 504).contains(one.get("/shop/note/-").code()));
        start(List.of(two));
        assertEquals("11", two.call("level", "pen"));
        assertEquals("29999", two.call("level", "item-30000"));
        assertEquals(notes + ",destroyed", two.call("notes", "-"));
        assertEquals("10", one.call("take", "pen"));
        assertEquals("1 [ink]", two.call("wishes", "-"));
        assertEquals(release, awaitRelease(one, "n2"));
        changeResource(one, servers.get(2), release);
        if (List.of(Platform.HELIDON, Platform.QUARKUS, Platform.QUARKUS_4).contains(runtime)) {
            parity(runtime, jdk, directory);
        }
        servers.get(2).kill();
    }

    /** Compares plain and replicated resources on the leader and the follower, on the standby, and on a client. */
    private void parity(Platform runtime, Path jdk, Path directory) throws IOException {
        try (Server client = new Server(runtime, jdk, "c1", directory)) {
            client.beClient();
            start(List.of(client));
            Server standby = servers.get(2);
            Await.until("the standby; see " + standby.directory(), START, standby::ready);
            servers.forEach(server -> Parity.check(runtime, server));
            Parity.check(runtime, client);
            repeatedRequests(client, standby);
            assertEquals(
                    List.of("FOLLOWER", "LEADER"),
                    servers.stream()
                            .limit(2)
                            .map(server -> server.get("/muster/status").field("role"))
                            .sorted()
                            .toList());
            if (runtime.hasMicroProfile()) {
                assertTrue(standby.get("/health/ready").body().matches("(?s).*\"standby\": ?true.*"));
            }
        }
    }

    /** Grows the state until an idle node saves only its changes, and waits for such a save. */
    private static void saveDelta(Server server) {
        assertEquals("30000", server.call("addItems", "30000"));
        server.call("snapshot", "-");
        assertEquals("29999", server.call("take", "item-30000"));
        Await.until("a delta; see " + server.directory(), TIMEOUT, () -> {
            try (Stream<Path> files = Files.walk(server.directory())) {
                return files.anyMatch(file -> file.toString().endsWith(".delta"));
            } catch (IOException | UncheckedIOException e) {
                // The node has deleted a file during the walk.
                return false;
            }
        });
    }

    private static String awaitRelease(Server asked, String node) {
        Await.until(
                "the release of " + node,
                TIMEOUT,
                () -> !asked.call("release", node).equals("none"));
        return asked.call("release", node);
    }

    /** Starts the stopped third node with a changed resource, and waits until it has announced another release. */
    private void changeResource(Server one, Server three, String release) throws IOException {
        three.kill();
        three.changeResource();
        three.start(peers());
        Await.until(
                "a new release; see " + three.directory(),
                START,
                () -> !List.of(release, "none").contains(one.call("release", "n3")));
    }

    private String peers() {
        return servers.stream().map(Server::peer).collect(Collectors.joining(","));
    }

    private void start(List<Server> some) throws IOException {
        for (Server server : some) {
            server.start(peers());
        }
        some.forEach(server -> Await.until("readiness; see " + server.directory(), START, server::ready));
    }

    private static void beans(Server one, Server two) {
        assertEquals("12", one.call("receive", "pen"));
        assertEquals("12", two.call("level", "pen"));
        assertEquals("11", two.call("take", "pen"));
        assertEquals("OutOfStock: no ink", two.call("take", "ink"));
        assertEquals("1", two.call("note", "-"));
        assertEquals("true", one.call("wish", "ink"));
        assertEquals("1 [ink]", two.call("wishes", "-"));
        assertEquals("1", one.call("constructed", "-"));
        Await.until("the event", TIMEOUT, () -> two.call("events", "-").equals("1"));
    }

    /** Returns the notes, which begin with a random one. */
    private static String roles(Platform runtime, Server one, Server two) {
        String notes = one.call("notes", "-") + ",inherited,bridged,observed";
        one.call("addNotes", "-");
        assertEquals(notes, two.call("notes", "-"));
        if (runtime == Platform.WELD) {
            return notes;
        }
        Answer created = one.get("/notes/served");
        assertEquals("201 served", created.code() + " " + created.body());
        assertEquals(notes + ",served", two.get("/notes?by=,").body());
        return notes + ",served";
    }

    private static void microProfile(Server server) {
        assertEquals("3", server.call("insist", "-"));
        assertTrue(server.get("/health/ready").body().contains("muster-audit"));
    }

    private static void rest(Server server) {
        assertEquals("RUNNING", server.get("/muster/status").field("phase"));
        assertTrue(server.get("/muster/ui").body().contains("<html"));
        assertTrue(List.of(401, 403).contains(server.get("/muster/members").code()));
        AtomicReference<String> session = new AtomicReference<>("");
        assertTrue(new NodeClient(server.httpPort(), TIMEOUT)
                .in(session)
                .get("/shop/note/-")
                .ok());
        assertFalse(session.get().isEmpty());
    }

    private static void services(Server one, Server two) {
        assertEquals("true", one.call("lock", "export"));
        assertEquals("false", two.call("lock", "export"));
        one.call("unlock", "export");
        assertEquals("true", two.call("lock", "export"));
        two.call("unlock", "export");
        assertEquals("24", one.call("restock", "pad"));
        assertEquals("12", two.call("enqueue", "clip"));
        one.call("tag", "a");
        assertEquals("[a, b]", two.call("tag", "b"));
        Await.until("the schedule", TIMEOUT, () -> Integer.parseInt(two.call("ticks", "-")) >= 2);
    }

    /** A rewind creates a second instance of each bean, and each container does that in its own way. */
    private static void data(Server one, Server two) {
        String call = """
        {"bean": "Stock", "method": "%1$s", "idempotencyKey": "%1$s", "input": ["glue"]}""";
        one.manage("beans/call", call.formatted("receive"));
        two.manage("beans/call", call.formatted("receive"));
        assertEquals("12", one.call("level", "glue"));
        String index = one.get("/muster/status").field("appliedIndex");
        one.manage("beans/call", call.formatted("take"));
        assertEquals("11", one.call("level", "glue"));
        assertTrue(one.manage("beans/history?bean=Stock&method=take", null).contains("glue"));
        String past = one.manage("rewind", "{\"bean\": \"Stock\", \"at\": \"" + index + "\"}");
        assertTrue(past.contains("\"key\":\"glue\",\"value\":12"), past);
        String present = one.manage("export", "{}");
        assertTrue(present.contains("\"key\":\"glue\",\"value\":11") && present.contains("{\"end\":"), present);
    }

    private static void repeatedRequests(Server one, Server two) {
        for (String path : List.of("/receipts", "/repeat/blocking", "/repeat/stage")) {
            String key = UUID.randomUUID().toString();
            Answer first = post(one, path, key);
            assertEquals(200, first.code(), path + " " + first);
            assertEquals(first, post(two, path, key), path);
            assertEquals(400, post(two, path, "alice:k1").code(), path);
            assertEquals(
                    Integer.parseInt(first.body()) + 1,
                    Integer.parseInt(post(two, path, "").body()),
                    path);
        }
        Answer partial = post(one, "/repeat/partial", "");
        assertEquals(500, partial.code());
        assertEquals("PARTIAL", partial.field("outcome"));
    }

    private static Answer post(Server server, String path, String key) {
        return new NodeClient(server.httpPort(), TIMEOUT).post(path, "text/plain", "", key);
    }

    private static void telemetry(Server one, Server two) {
        Await.until("the caller's span", TIMEOUT, () -> one.observed("muster.write") > 0);
        Await.until("a replica's span", TIMEOUT, () -> two.observed("muster.apply") > 0);
        Await.until("a gauge", TIMEOUT, () -> two.observed("muster_raft_commit_index") > 0);
        Await.until("a histogram", TIMEOUT, () -> two.observed("muster_fsync_latency_microseconds") > 0);
    }

    private static void visits(Server one, Server two) {
        assertEquals("12 guests", one.get("/visits").body());
        assertEquals("24 guests", two.get("/visits").body());
    }

    private void namespace() {
        for (Server server : servers) {
            assertEquals("write true, observer true", server.get("/namespace").body(), server.directory()::toString);
        }
    }

    /** Each server fires the timer every second, so all three would count if Muster did not intercept it. */
    private void adoptedTimer() {
        List<Integer> before = sweeps();
        int total = before.stream().mapToInt(Integer::intValue).sum();
        Await.until(
                "five runs of the timer",
                TIMEOUT,
                () -> sweeps().stream().mapToInt(Integer::intValue).sum() >= total + 5);
        List<Integer> after = sweeps();
        assertEquals(
                1,
                IntStream.range(0, after.size())
                        .filter(i -> after.get(i) > before.get(i))
                        .count(),
                before + " became " + after);
    }

    private List<Integer> sweeps() {
        return servers.stream().map(server -> server.observed("sweep")).toList();
    }

    /** The new deployment needs the port and the data directory of the old one, whose threads must have ended. */
    private void redeploy(Platform runtime) throws IOException {
        Server server = servers.getFirst();
        String before = server.call("deployment", "-");
        List<String> threads = server.threads();
        assertTrue(threads.toString().contains("muster-loop"), threads::toString);
        runtime.redeploy(server);
        Await.until("the new deployment", TIMEOUT, () -> {
            Answer answer = server.get("/shop/deployment/-");
            return answer.ok() && !answer.body().equals(before) && server.ready();
        });
        assertEquals("9", server.call("take", "pen"));
        assertTrue(server.call("notes", "-").endsWith(",destroyed,destroyed"));
        // Idle threads of the pools end by themselves.
        Await.until("the end of the old threads", TIMEOUT, () -> {
            try {
                return server.threads().stream().noneMatch(threads::contains);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
