package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.service.collection.ReplicatedMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DataVerbsTest {
    private static final String ADD = "[{\"item\":\"pro\",\"amount\":2}]";

    @TempDir
    Path directory;

    static ReplicatedMap<String, Customers.Customer> start(TestCluster cluster) {
        cluster.deploy(
                "n1",
                new Customers(),
                "muster.release",
                "off",
                TestNode.COLLECTIONS,
                "",
                "muster.management.allow-writes",
                "true",
                "muster.management.allow-unmasked",
                "true");
        cluster.awaitReady();
        return cluster.on("n1").services.collections().map("accounts", String.class, Customers.Customer.class);
    }

    static void fill(Map<String, Customers.Customer> map, int thousands) {
        for (int from = 0; from < 1000 * thousands; from += 1000) {
            map.putAll(IntStream.range(from, from + 1000)
                    .boxed()
                    .collect(Collectors.toMap(i -> "a" + i, i -> new Customers.Customer("pro", i, "secret"))));
        }
    }

    @Test
    void oneCommandPutsAnExportBack() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            Map<String, Customers.Customer> map = start(cluster);
            fill(map, 12);
            assertEquals(
                    "2",
                    cluster.muster("beans", "call", "Customers", "apply", ADD).strip());
            assertTrue(cluster.muster("beans", "call", "Customers").contains("Add command"));
            assertTrue(cluster.muster("collections").contains("12000"));
            assertTrue(cluster.muster("collections", "get", "accounts", "a7").contains("\"quota\":7"));
            assertEquals(
                    100,
                    cluster.muster("collections", "entries", "accounts").lines().count());
            assertEquals(
                    12_002,
                    cluster.muster("collections", "export", "accounts").lines().count());
            assertEquals(
                    2, cluster.muster("entities", "export", "mailer").lines().count());
            assertFalse(cluster.muster("export").contains("secret"));
            Path file = directory.resolve("all.jsonl");
            assertTrue(cluster.muster(0, "export", "--unmasked", file.toString())
                    .err()
                    .contains("100%"));
            cluster.muster(MusterCli.USAGE, "export", file.toString());
            Map<String, Customers.Customer> expected = new HashMap<>(map);
            String text = Files.readString(file);
            map.clear();

            String[] putBack = {"collections", "put", "accounts", "--from", file.toString()};
            for (String wrong :
                    List.of(text + "{\"key\":\"z\",\"value\":1}", text.substring(0, text.indexOf("{\"end\"")), "")) {
                Files.writeString(file, wrong);
                cluster.muster(MusterCli.USAGE, putBack);
                assertEquals(0, map.size());
            }
            cluster.muster("collections", "put", "accounts", "a7", "{\"plan\":\"new\",\"quota\":1,\"card\":\"c\"}");
            Files.writeString(file, text.replace("\n", "\r\n\r\n"), StandardCharsets.UTF_16);
            String report = cluster.muster(putBack);
            assertTrue(report.matches("(?s).*collection accounts +11999 +0 +0 +1 +0.*"), report);
            cluster.muster("collections", "remove", "accounts", "a8");
            expected.put("a7", new Customers.Customer("new", 1, "c"));
            expected.remove("a8");
            assertEquals(expected, new HashMap<>(map));

            Files.writeString(file, ADD + "\n" + ADD);
            cluster.muster("beans", "call", "Customers", "apply", "--from", file.toString());
            assertEquals(6, cluster.on("n1").add("none", 0));
        }
    }

    @Test
    void onlyAnAdministratorFromThisOriginCallsOrUnmasks() {
        List<String> audited = new CopyOnWriteArrayList<>();
        Logger audit = Logger.getLogger("io.muster.audit");
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            Map<String, Customers.Customer> map = start(cluster);
            map.put("private-key", new Customers.Customer("pro", 1, "secret"));
            String entry = "{\"input\":{\"key\":\"private-key\",\"value\":{\"quota\":2,\"card\":\"secret\"}}}";
            Map<String, String> requests = Map.of(
                    "export?unmasked=true",
                    "",
                    "beans/call?bean=Customers&method=apply&idempotencyKey=a",
                    "{\"input\":" + ADD + "}",
                    "collections/put?name=accounts&idempotencyKey=b",
                    entry,
                    "collections/remove?name=accounts&idempotencyKey=c",
                    entry);
            requests.forEach((path, body) -> assertRefused(cluster, path, body));
            for (String path : List.of("collections", "collections/entries", "collections/entry", "beans/writes")) {
                assertEquals(
                        403,
                        cluster.send("GET", path, "", "Test-Role", "muster-monitor")
                                .statusCode());
            }
            assertEquals(
                    List.of(1L, 0L),
                    List.of(map.get("private-key").quota(), cluster.on("n1").add("none", 0)));

            audit.setFilter(line -> audited.add(line.getMessage()));
            requests.forEach((path, body) -> assertEquals(
                    200,
                    cluster.send("POST", path, body, "Authorization", "Bearer " + TestNode.ADMIN)
                            .statusCode()));
            String log = audited.toString();
            assertTrue(
                    Stream.of("\"unmasked\":\"true\"", "\"method\":\"apply\"", "indexes", "private-key")
                            .allMatch(log::contains),
                    log);
            assertFalse(log.contains("secret"), log);
            assertFalse(cluster.send("GET", "events/recent", "", "Test-Role", "muster-monitor")
                    .body()
                    .contains("private-key"));
        } finally {
            audit.setFilter(null);
        }
    }

    private static void assertRefused(TestCluster cluster, String path, String body) {
        assertEquals(401, cluster.send("POST", path, body).statusCode());
        for (String headers : List.of(
                "Authorization,Bearer " + TestNode.MONITOR,
                "Test-Role,muster-operator,Muster-Request,1",
                "Test-Role,muster-admin,Origin,http://other.invalid",
                "Test-Role,muster-admin,Muster-Request,1,Sec-Fetch-Site,cross-site")) {
            assertEquals(
                    403,
                    cluster.send("POST", path, body, headers.split(",", -1)).statusCode(),
                    headers);
        }
        assertEquals(
                405, cluster.send("GET", path, "", "Test-Role", "muster-admin").statusCode());
        assertEquals(
                Optional.empty(),
                cluster.send("OPTIONS", path, "", "Origin", "http://other.invalid")
                        .headers()
                        .firstValue("Access-Control-Allow-Origin"));
    }

    @Test
    void aLostResponseRunsNoWriteTwiceAndLeavesNoFile() throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            start(cluster);
            AtomicBoolean cuts = new AtomicBoolean(true);
            proxy.createContext("/", exchange -> {
                try (exchange) {
                    byte[] body = cluster.send(
                                    "POST",
                                    exchange.getRequestURI().toString().substring("/muster/".length()),
                                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8),
                                    "Authorization",
                                    "Bearer " + TestNode.ADMIN)
                            .body()
                            .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(body, 0, body.length - (cuts.getAndSet(false) ? 9 : 0));
                }
            });
            proxy.start();
            String url = "--url=http://127.0.0.1:" + proxy.getAddress().getPort();
            assertEquals(
                    "2",
                    cluster.muster("beans", "call", "Customers", "apply", ADD, url)
                            .strip());
            assertEquals(2, cluster.on("n1").add("none", 0));
            cuts.set(true);
            Path file = directory.resolve("cut.jsonl");
            assertTrue(cluster.muster(MusterCli.FAILED, "export", file.toString(), url)
                    .err()
                    .contains("incomplete"));
            assertFalse(Files.exists(file));
        } finally {
            proxy.stop(0);
        }
    }
}
