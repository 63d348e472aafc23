package io.muster.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.management.ManagementClient;
import io.muster.service.management.ManagementException;
import io.muster.testing.process.Await;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The management API on Helidon, and the packaged command line. */
@Tag("deep")
class ManagementIT {
    private static final String TOKEN = "admin-0123456789abcdef0123456789abcdef";
    private static final Duration TIMEOUT = Timeouts.seconds(90);
    private static final int ACCOUNTS = 8;

    @TempDir
    Path directory;

    private String muster(String... args) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                "../muster-cli/target/muster-cli.jar"));
        command.addAll(List.of(args));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("MUSTER_TOKEN", TOKEN);
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), printed);
        return printed;
    }

    /** Transfers keep the sum of the balances, so an export from one moment has it too. */
    private void checkExport(String url) throws IOException, InterruptedException {
        Path file = directory.resolve("bank.jsonl");
        muster("beans", "export", "Bank", file.toString(), "--url", url);
        long sum = Pattern.compile("\"key\":\"a\\d\",\"value\":(\\d+)")
                .matcher(Files.readString(file))
                .results()
                .mapToLong(balance -> Long.parseLong(balance.group(1)))
                .sum();
        assertEquals(ACCOUNTS * 1_000_000L, sum);
        assertTrue(Long.parseLong(muster("beans", "get", "Bank.balances", "a1", "--url", url)
                        .strip())
                > 1_000_000);
    }

    @Test
    void aBackupUnderLoadRestoresIntoAFreshCluster() throws Exception {
        String file = directory.resolve("bank.backup").toString();
        Path old = Files.createDirectory(directory.resolve("old"));
        try (ProcessCluster cluster = ProcessCluster.startWithoutProxies(
                3, old, ExampleNodes.command("-Dmuster.management.admin-token=" + TOKEN))) {
            cluster.awaitReady();
            NodeProcess node = cluster.node("n1");
            for (int i = 0; i < ACCOUNTS; i++) {
                assertEquals(
                        201,
                        node.http()
                                .within(TIMEOUT)
                                .post("/bank/accounts/a" + i, "application/json", "{\"balance\":1000000}", "")
                                .code());
            }
            String url = "http://127.0.0.1:" + cluster.node("n2").httpPort();
            AtomicLong transfers = new AtomicLong();
            AtomicBoolean running = new AtomicBoolean(true);
            Thread load = Thread.ofPlatform().start(() -> {
                for (int i = 0; running.get(); i++) {
                    String body = "{\"from\":\"a0\",\"to\":\"a" + (1 + i % (ACCOUNTS - 1)) + "\",\"amount\":1}";
                    transfers.addAndGet(
                            node.http()
                                            .post("/bank/transfers", "application/json", body, "")
                                            .ok()
                                    ? 1
                                    : 0);
                }
            });
            try {
                Await.until("load", TIMEOUT, () -> transfers.get() >= 20);
                long before = transfers.get();
                muster("backup", file, "--url", url);
                assertTrue(transfers.get() > before);
                checkExport(url);
            } finally {
                running.set(false);
                load.join();
            }
            checkRoutes(cluster.node("n2"), url);
        }
        Path fresh = Files.createDirectory(directory.resolve("fresh"));
        muster("restore", file, fresh.resolve("n1").toString());
        try (ProcessCluster cluster =
                ProcessCluster.startWithoutProxies(3, fresh, ExampleNodes.command("-Dmuster.bootstrap.join=true"))) {
            cluster.awaitReady();
            for (NodeProcess node : cluster.nodes()) {
                long[] balances = IntStream.range(0, ACCOUNTS)
                        .mapToLong(i -> Long.parseLong(
                                node.http().get("/bank/accounts/a" + i).field("balance")))
                        .toArray();
                assertEquals(ACCOUNTS * 1_000_000L, LongStream.of(balances).sum());
                assertTrue(balances[0] <= 1_000_000 - 20);
                assertEquals(401, node.http().get("/muster/members").code());
            }
        }
        assertTrue(muster("log", old.resolve("n1").toString()).contains("\"transfer"));
    }

    private void checkRoutes(NodeProcess node, String url) throws Exception {
        assertEquals(200, node.http().get("/muster/status").code());
        assertEquals(
                401,
                node.http()
                        .post("/muster/drain", "application/x-www-form-urlencoded", "node=n2", "")
                        .code());
        String config = muster("config", "--url", url);
        assertTrue(config.matches("(?s).*admin-token +\\S.* \\*\\*\\*.*") && !config.contains(TOKEN), config);
        try (HttpClient http = HttpClient.newHttpClient();
                ManagementClient client = new ManagementClient(List.of(url), TOKEN)) {
            for (String path : List.of("ui", "ui/app.js")) {
                HttpResponse<String> page = http.send(
                        HttpRequest.newBuilder(URI.create(url + "/muster/" + path))
                                .header("Accept", "text/html,*/*;q=0.8")
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
                assertEquals(200, page.statusCode());
                assertTrue(page.headers()
                        .firstValue("Content-Type")
                        .orElseThrow()
                        .startsWith(path.equals("ui") ? "text/html" : "text/javascript"));
                assertTrue(page.headers().firstValue("Content-Security-Policy").isPresent());
            }
            HttpResponse<Void> moved = http.send(
                    HttpRequest.newBuilder(URI.create(url + "/muster/ui/")).build(),
                    HttpResponse.BodyHandlers.discarding());
            assertEquals(
                    url + "/muster/ui", moved.headers().firstValue("Location").orElseThrow());
            assertTrue(config.matches("(?s).*muster.node.port +\\S.* " + node.clusterPort() + "\\b.*"), config);
            // The stream lasts a minute, so a buffered one would fail this limit.
            AtomicBoolean asked = new AtomicBoolean();
            client.snapshot("default");
            assertTimeoutPreemptively(
                    Duration.ofSeconds(30),
                    () -> client.follow("", event -> {
                        if (!asked.getAndSet(true)) {
                            client.pauseSchedule("all");
                        }
                        return !"schedules/pause".equals(event.fields().get("route"));
                    }));
            assertTrue(client.schedules().getFirst().paused());
            assertTrue(assertThrows(ManagementException.class, () -> client.pauseSchedule("a/b +&%41{x}"))
                    .getMessage()
                    .contains("a/b +&%41{x}"));
        }
    }
}
