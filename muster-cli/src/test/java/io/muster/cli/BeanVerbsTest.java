package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.json.Json;
import io.muster.service.management.ManagementClient;
import io.muster.service.management.ManagementException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class BeanVerbsTest {
    private static final String FIELD = "Customers.customers";

    @TempDir
    Path directory;

    @Test
    void anAdministratorLooksUpPagesAndExports() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.deploy("n1", new Customers(), "muster.release", "off");
            cluster.on("n1").add("pro", 2500);
            cluster.awaitReady();
            assertTrue(cluster.muster("beans")
                    .matches("(?s).*Customers.customers +default +Map<String, Customer> +2500.*"));
            assertEquals(
                    "{\"card\":\"***\",\"plan\":\"pro\",\"quota\":7}",
                    sorted(cluster.muster("beans", "get", FIELD, "customer-7")));
            assertEquals(
                    "\"pro\"",
                    cluster.muster("beans", "get", "Customers.plans", "0", "--local")
                            .strip());
            pageThrough(cluster);
            export(cluster);
            refuse(cluster);
        }
    }

    private static String sorted(String object) {
        return Json.write(new TreeMap<>((Map<?, ?>) Json.parse(object)));
    }

    private static void pageThrough(TestCluster cluster) {
        Set<String> lines = new HashSet<>();
        for (int offset = 0; offset < 2500; offset += 1000) {
            TestCluster.Result page =
                    cluster.muster(0, "beans", "entries", FIELD, "--limit", "1000", "--offset", "" + offset);
            lines.addAll(page.out().lines().toList());
            assertEquals(offset < 2000, page.err().contains("--offset " + (offset + 1000)), page.err());
        }
        assertEquals(2500, lines.size());
        assertEquals(
                "{\"key\":null,\"value\":\"***\"}",
                cluster.muster("beans", "entries", "Customers.apiKey").strip());
    }

    private void export(TestCluster cluster) throws IOException {
        String file = directory.resolve("customers.jsonl").toString();
        assertTrue(cluster.muster(0, "beans", "export", "Customers", file).err().contains("100%"));
        String json = Files.readString(Path.of(file));
        assertEquals(
                2500,
                json.lines()
                        .filter(line -> line.contains("\"field\":\"customers\""))
                        .count());
        assertTrue(json.contains("\"field\":\"plans\",\"positional\":true,\"key\":0,\"value\":\"pro\""));
        assertEquals(entries(cluster.muster("export", "--bean", "Customers")), entries(json));
        assertEquals(entries(json), entries(download(cluster.url("n1"))));
        assertFalse(json.contains("secret"));
        cluster.muster(MusterCli.USAGE, "beans", "export", "Customers", file);
        cluster.muster("beans", "export", "Customers", file, "--force");
    }

    private static String download(String node) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ManagementClient client = new ManagementClient(List.of(node), TestNode.ADMIN)) {
            client.beanOperations().export("Customers", out, share -> {});
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    /** The first line has the time of the export. */
    private static List<String> entries(String export) {
        return export.lines().skip(1).toList();
    }

    private void refuse(TestCluster cluster) {
        assertTrue(cluster.muster(MusterCli.FAILED, "beans", "get", FIELD, "")
                .err()
                .contains("has no key"));
        assertTrue(cluster.muster(MusterCli.FAILED, "beans", "entries", "Shop.x")
                .err()
                .contains("[Customers]"));
        assertTrue(cluster.muster(MusterCli.FAILED, "beans", "entries", "Customers.x")
                .err()
                .contains("plans"));
        cluster.muster(MusterCli.USAGE, "beans", "entries", "Customers");
        cluster.muster(MusterCli.USAGE, "beans", "entries", FIELD, "--limit", "1001");
        cluster.muster(MusterCli.USAGE, "beans", "entries", FIELD, "--offset", "-1");
        cluster.muster(MusterCli.USAGE, "beans", "get", "Customers.apiKey", "0");
        for (String path : List.of("beans", "beans/entries", "beans/entry", "state/digest")) {
            assertEquals(
                    403,
                    cluster.send("GET", path, "", "Authorization", "Bearer " + TestNode.MONITOR)
                            .statusCode());
        }
        String file = directory.resolve("denied.json").toString();
        cluster.muster(MusterCli.DENIED, "beans", "export", "Customers", file, "--token", TestNode.MONITOR);
    }

    @Test
    void anExportThatBreaksOffLeavesNoFile() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write("{\"export\":{\"entries\":1}}\n\n{\"error\":\"lost\"}\n"
                                .getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        try {
            TestCluster.Result result = TestCluster.run(
                    Map.of(
                            "MUSTER_URL",
                            "http://127.0.0.1:" + server.getAddress().getPort()),
                    "beans",
                    "export",
                    "A",
                    directory.resolve("a.json").toString());
            assertTrue(result.code() != 0 && result.err().contains("incomplete: {\"error\""), result::toString);
            String node = "http://127.0.0.1:" + server.getAddress().getPort();
            String message = assertThrows(ManagementException.class, () -> download(node))
                    .getMessage();
            assertTrue(message.contains("is incomplete"), message);
        } finally {
            server.stop(0);
        }
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(), files.toList());
        }
    }
}
