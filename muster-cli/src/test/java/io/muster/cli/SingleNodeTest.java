package io.muster.cli;

import static io.muster.cli.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.json.Json;
import io.muster.service.Services;
import io.muster.service.entity.StoredMessage;
import io.muster.service.lock.Held;
import io.muster.service.management.ManagementClient;
import io.muster.service.management.ManagementEvent;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Access to the management API, and the verbs that need only one node. */
@Tag("slow")
class SingleNodeTest {
    private static final String[] ADMIN = {"Authorization", "Bearer " + TestNode.ADMIN};
    private static final String[] MONITOR = {"Authorization", "bearer " + TestNode.MONITOR};

    @TempDir
    static Path directory;

    private static TestCluster cluster;
    private static Services services;

    @BeforeAll
    static void start() {
        cluster = new TestCluster(directory, "n1");
        services = cluster.start(
                        "n1",
                        "muster.backup.cron",
                        "0 2 1 1 *",
                        "muster.backup.directory",
                        directory.resolve("backups").toString(),
                        "muster.backup.keep",
                        "2")
                .services;
        cluster.awaitReady();
        until("the schedules run", () -> services.schedules().list().size() == 2);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static boolean paused() {
        return services.schedules().list().getLast().paused();
    }

    @Test
    void everyRouteRefusesAnonymousCallersAndEveryChangeRefusesMonitors() {
        Map<?, ?> paths = (Map<?, ?>) ((Map<?, ?>) Json.parse(
                        cluster.send("GET", "openapi.json", "", MONITOR).body()))
                .get("paths");
        assertTrue(paths.size() > 30);
        paths.forEach((path, operations) -> {
            String method = ((Map<?, ?>) operations).containsKey("post") ? "POST" : "GET";
            String route = path.toString().substring(1) + "?name=report";
            assertEquals(401, cluster.send(method, route, "").statusCode(), route);
            assertEquals(
                    401,
                    cluster.send(method, route, "", "Authorization", "Bearer ").statusCode());
            assertEquals(
                    401,
                    cluster.send(method, route, "", "Authorization", "Bearer " + TestNode.SECRET)
                            .statusCode());
            assertEquals(
                    403,
                    cluster.send(method, route, "", "Test-Role", "user", "Muster-Request", "1")
                            .statusCode());
            if (method.equals("POST")) {
                assertEquals(403, cluster.send(method, route, "", MONITOR).statusCode());
                assertEquals(
                        403,
                        cluster.send(method, route, "", "Test-Role", "muster-monitor", "Muster-Request", "1")
                                .statusCode());
                assertEquals(405, cluster.send("GET", route, "", MONITOR).statusCode());
            }
        });
        assertFalse(paused());
        cluster.muster(MusterCli.DENIED, "schedules", "pause", "report", "--token", TestNode.MONITOR);
    }

    @Test
    void aRoleAllowsChangesButNotFromAForm() {
        String pause = "schedules/pause?name=report";
        assertEquals(
                200,
                cluster.send("GET", "members", "", "Test-Role", "muster-monitor")
                        .statusCode());
        assertEquals(
                403,
                cluster.send("POST", pause, "", "Test-Role", "muster-admin").statusCode());
        assertEquals(
                403,
                cluster.send(
                                "POST",
                                pause,
                                "",
                                "Test-Role",
                                "muster-admin",
                                "Muster-Request",
                                "1",
                                "Sec-Fetch-Site",
                                "cross-site")
                        .statusCode());
        assertFalse(paused());
        assertEquals(
                200,
                cluster.send("POST", pause, "", "Test-Role", "muster-admin", "Muster-Request", "1")
                        .statusCode());
        assertTrue(paused());
        assertEquals(
                200,
                cluster.send("POST", "schedules/resume", "{\"name\": \"report\"}", ADMIN)
                        .statusCode());
        assertFalse(paused());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET  | nothing                     |         | 404 | no route
            GET  | members?group=x             |         | 404 | no group 'x'
            GET  | locks?limit=many            |         | 400 | whole number
            GET  | workflows?state=odd         |         | 400 | one of
            GET  | events?after=7              |         | 400 | no event id
            GET  | ui/ManagementApi.class      |         | 404 | no such file
            POST | leadership/transfer?too=n1  |         | 400 | is no parameter
            POST | leadership/transfer         | to=n1   | 400 | no JSON object
            POST | leadership/transfer         | {"to":  | 400 | invalid JSON
            POST | members/add?id=n2           |         | 400 | parameter 'address' is missing
            POST | snapshot?timeout=2h         |         | 400 | 1ms to 1h
            POST | drain?node=n2               |         | 409 | this is node 'n1'
            POST | members/remove?id=n1        |         | 409 | MUSTER-0601
            POST | schedules/pause?name=none   |         | 404 | none
            """)
    void badRequestsAreExplained(String method, String path, String body, int status, String text) {
        HttpResponse<String> response = cluster.send(method, path, Objects.toString(body, ""), ADMIN);
        assertEquals(status, response.statusCode(), response::body);
        assertTrue(response.body().contains(text), response::body);
    }

    @Test
    void statusAndConfigurationShowNoSecret() {
        assertTrue(cluster.muster("status").contains("node n1 of cluster shop is ready"));
        assertEquals("n1", ((Map<?, ?>) cluster.muster(0, "status", "--json").json()).get("nodeId"));
        assertTrue(cluster.muster("status").contains("further node failures that the cluster can take: 0"));
        String config = cluster.muster("--json", "config", "--all");
        assertFalse(config.contains("0123456789abcdef"), config);
        assertTrue(
                config.contains("{\"key\":\"muster.management.admin-token\",\"value\":\"***\",\"source\":\"test\"}"));
        assertTrue(config.contains("{\"key\":\"muster.limits.queue\",\"value\":\"10000\",\"source\":\"default\"}"));
        assertTrue(cluster.muster("shards").contains("muster-shard-1"));
        String placement = cluster.muster("placement");
        assertTrue(placement.matches("(?s).*placement is off.*muster-shard-1 +n1 +n1 .*"), placement);
    }

    @Test
    void changesAreAuditedOnOneLineAndStreamed() throws InterruptedException {
        // The stream resumes after an earlier event, and the elections may precede the event log.
        cluster.muster("weight", "n1", "2");
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger audit = Logger.getLogger("io.muster.audit");
        audit.setFilter(line -> lines.add(line.getMessage()));
        try (ManagementClient client = new ManagementClient(List.of(cluster.urls()), TestNode.MONITOR)) {
            cluster.muster("weight", "n1", "3");
            assertEquals(3, services.sharding().weight());
            List<ManagementEvent> before = client.events("");
            client.follow(before.get(before.size() - 2).id(), event -> {
                if (event.id().equals(before.getLast().id())) {
                    cluster.send("POST", "schedules/pause?name=a%0Ab", "", ADMIN);
                }
                return !event.fields().toString().contains("a\nb");
            });
            assertEquals(-1L, client.events("1-1").getFirst().fields().get("missed"));
        } finally {
            audit.setFilter(null);
        }
        assertTrue(
                lines.getFirst().startsWith("{\"caller\":\"admin token 2\",\"route\":\"shards/weight\""),
                lines::toString);
        assertTrue(lines.stream().noneMatch(line -> line.contains("\n") || line.contains(TestNode.ADMIN)));
        assertTrue(cluster.muster("events").contains("route=shards/weight"));
    }

    @Test
    void locksAndSchedules() throws Exception {
        try (Held held = services.locks().lock("a/b c&d").acquire(TestCluster.TIMEOUT)) {
            assertTrue(cluster.muster("locks").matches("(?s).*a/b c&d +n1 +" + held.token() + " .*"));
        }
        until("the singleton", () -> cluster.muster("locks", "--singletons").contains("indexer"));
        cluster.muster("schedules", "pause", "report");
        assertTrue(paused() && cluster.muster("schedules").contains("true"));
        cluster.muster("schedules", "resume", "report");
        assertFalse(paused());
        int before = TestNode.REPORTS.get();
        cluster.muster("schedules", "trigger", "report");
        until("the run", () -> cluster.muster("schedules", "records", "report").contains("OK"));
        assertEquals(before + 1, TestNode.REPORTS.get());
    }

    @Test
    void scheduledBackupsKeepTheNewest() throws IOException {
        for (int runs = 1; runs <= 3; runs++) {
            int wanted = runs;
            services.schedules().trigger("muster-backup");
            until(
                    "the backup",
                    () -> services.schedules().records("muster-backup").size() == wanted);
        }
        try (Stream<Path> listing = Files.list(directory.resolve("backups"))) {
            List<Path> files = listing.toList();
            assertEquals(2, files.size(), services.schedules().records("muster-backup")::toString);
            assertTrue(cluster.muster("verify", files.getFirst().toString()).startsWith("intact backup"));
        }
    }

    @Test
    void workflows() {
        Workflows workflows = services.workflows();
        TestNode.BUGGY.add("c");
        Stream.of("a/1 +&", "b", "c").forEach(key -> workflows.start(TestNode.Order.class, key, "tea"));
        until(
                "c is parked",
                () -> cluster.muster("workflows", "--state", "parked").contains("a bug"));
        until(
                "a step",
                () -> cluster.muster("workflows", "show", "order", "a/1 +&").contains("Stock.reserve"));
        assertTrue(cluster.muster(0, "workflows", "--limit", "2").err().contains("--after="));
        TestNode.BUGGY.clear();
        cluster.muster("workflows", "cancel", "order", "a/1 +&");
        cluster.muster("workflows", "terminate", "order", "b", "--reason", "stuck");
        cluster.muster("workflows", "resume", "order", "c");
        Map.of("a/1 +&", WorkflowState.CANCELLED, "b", WorkflowState.TERMINATED, "c", WorkflowState.WAITING)
                .forEach((key, state) -> until(
                        key + " is " + state,
                        () -> workflows.execution("order", key).describe().state() == state));
        cluster.muster(MusterCli.FAILED, "workflows", "show", "order", "none");
    }

    @Test
    void deadLetters() {
        TestNode.MAIL_WORKS.set(false);
        String first = cluster.on("n1").mailers.ref("x").tell(mailer -> mailer.send("first"));
        String second = cluster.on("n1").mailers.ref("y").tell(mailer -> mailer.send("second"));
        until(
                "both are dead",
                () -> services.entities()
                                .messages(StoredMessage.State.DEAD, "", 9)
                                .size()
                        == 2);
        assertTrue(cluster.muster("dead-letters").contains(first));
        TestNode.MAIL_WORKS.set(true);
        cluster.muster("dead-letters", "drop", second);
        cluster.muster("dead-letters", "requeue", first);
        until("the delivery", () -> TestNode.SENT.equals(List.of("first")));
        assertEquals("[]", cluster.muster("dead-letters", "--json").strip());
        cluster.muster(MusterCli.FAILED, "dead-letters", "requeue", second);
        String live =
                cluster.on("n1").mailers.ref("z").after(Duration.ofDays(1)).tell(mailer -> mailer.send("live"));
        cluster.muster(MusterCli.FAILED, "dead-letters", "drop", live);
        cluster.muster("dead-letters", "drop", live, "--state", "delayed");
    }

    @Test
    void usageAndAddresses() {
        String down = cluster.url("down");
        cluster.muster("status", "--url", down + "," + cluster.urls() + "/muster/");
        cluster.muster(MusterCli.UNREACHABLE, "status", "--url", down);
        cluster.muster(MusterCli.USAGE, "members", "add", "n2");
        cluster.muster(MusterCli.USAGE);
        assertTrue(TestCluster.run(Map.of(), "status").err().contains("MUSTER_URL"));
        assertTrue(cluster.muster("completion").contains("rolling-restart"));
        assertTrue(cluster.muster(MusterCli.FAILED, "rolling-restart", "--exec", "true")
                .err()
                .contains("cannot spare n1"));
    }

    @Test
    void backupRestoreAndOfflineVerbs(@TempDir Path temp) throws IOException {
        long total = cluster.on("n1").add("tea", 5);
        cluster.muster("snapshot", "--group", "default");
        until("the snapshot", () -> services.node().glance("default").snapshotIndex() > 0);
        Path file = temp.resolve("shop.backup");
        cluster.muster("backup", file.toString());
        cluster.muster(MusterCli.USAGE, "backup", file.toString());
        byte[] bytes = Files.readAllBytes(file);
        Path cut = Files.write(temp.resolve("cut"), Arrays.copyOf(bytes, bytes.length - 1));
        try (TestCluster fresh = new TestCluster(temp, "m1")) {
            String data = fresh.data("m1").toString();
            fresh.muster(MusterCli.UNHEALTHY, "restore", cut.toString(), data);
            assertFalse(Files.exists(fresh.data("m1")));
            fresh.muster("restore", file.toString(), data);
            fresh.start("m1", "muster.management.changes-per-minute", "1");
            fresh.awaitReady();
            assertEquals(total + 7, fresh.on("m1").add("coffee", 7));
            fresh.muster("weight", "m1", "2");
            assertTrue(fresh.muster(MusterCli.FAILED, "weight", "m1", "4").err().contains("MUSTER-0773"));
            assertEquals(2, fresh.on("m1").services.sharding().weight());
            fresh.muster(MusterCli.FAILED, "verify", data);
            fresh.stop("m1");
            assertEquals("0 findings", fresh.muster("verify", data).strip());
            String log = fresh.muster("log", data, "--group", "1");
            assertTrue(
                    log.lines()
                            .map(Json::parse)
                            .map(String::valueOf)
                            .anyMatch(line -> line.matches(".*commands=.*coffee.*7.*")),
                    log);
            assertTrue(fresh.muster(MusterCli.USAGE, "unsafe-new-cluster", data)
                    .err()
                    .contains("m1 goes on alone"));
        }
    }
}
