package io.muster.cli;

import static io.muster.cli.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.service.lock.Held;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.Workflows;
import io.muster.testing.process.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard in Chromium. It leaves screenshots in {@code target}; -Dmuster.dashboard.load=60 fills the charts. */
@Tag("deep")
@Tag("external")
class DashboardTest {
    private static final String KEY = "<script>window.planted=1</script><img src=x>";

    @TempDir
    Path directory;

    @Test
    void showsTheClusterAndActsOnIt() throws Exception {
        try (Browser browser = new Browser(directory);
                TestCluster cluster = new TestCluster(directory, "n1", "n2", "n3")) {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-Xmx128m",
                    "-cp",
                    System.getProperty("java.class.path"),
                    TestNode.class.getName(),
                    Integer.toString(cluster.port("n3-http")),
                    "muster.shard.weight=0"));
            cluster.properties("n3").forEach((key, value) -> command.add(key + "=" + value));
            Process third = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(directory.resolve("n3.log").toFile())
                    .start();
            try {
                cluster.start("n1");
                cluster.start("n2");
                cluster.awaitReady();
                until(
                        "n3 is ready",
                        () -> TestCluster.run(
                                                Map.of(
                                                        "MUSTER_URL",
                                                        cluster.url("n3"),
                                                        "MUSTER_TOKEN",
                                                        TestNode.MONITOR),
                                                "status")
                                        .code()
                                == 0);
                cluster.muster("transfer", "n2");
                browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui/"));
                signIn(browser, "wrong");
                browser.awaitText("#problem", "does not accept");
                signIn(browser, TestNode.ADMIN);
                overview(browser, cluster);
                third.destroyForcibly().waitFor();
                browser.awaitText("[data-member=n3]", "unreachable");
                MusterNode node = cluster.on("n1").node();
                until(
                        "a new leader",
                        () -> node.leader().filter(id -> !id.equals("n3")).isPresent());
                browser.awaitText(".leader h2", node.leader().orElseThrow());
                workflows(browser, cluster.on("n1").services.workflows());
                services(browser, cluster.on("n1"));
                for (Object line : (List<?>) browser.post("/se/log", Map.of("type", "browser"))) {
                    assertEquals("network", ((Map<?, ?>) line).get("source"), line::toString);
                }
                browser.click("#sign-out", "Sign out");
                signIn(browser, TestNode.MONITOR);
                browser.click("nav a", "Schedules");
                browser.awaitText("#schedule-list", "report");
                assertEquals(0L, browser.run("return document.querySelectorAll('.actions button').length"));
            } finally {
                third.destroyForcibly().waitFor();
            }
        }
    }

    static void signIn(Browser browser, String token) {
        browser.awaitText("#sign-in", "Sign in");
        browser.run("document.getElementById('token').value = arguments[0]", token);
        browser.click("#sign-in button", "Sign in");
    }

    private static void overview(Browser browser, TestCluster cluster) throws IOException {
        browser.awaitText(".leader h2", "n2");
        browser.awaitText("#tolerance", "The cluster can take 1 further node failure.");
        browser.run("window.confirm = () => true");
        browser.click("[data-member=n3] button", "Make leader");
        browser.awaitText(".leader h2", "n3");
        browser.awaitText("#events", "leadership/transfer n3");
        browser.run("document.getElementById('notice').hidden = true");
        Duration load = Duration.ofSeconds(Long.getLong("muster.dashboard.load", 3));
        long end = System.nanoTime() + load.toNanos();
        Await.until("the load ends", load.plus(TestCluster.TIMEOUT), () -> {
            IntStream.range(0, 20).forEach(i -> cluster.on("n2").add("tea", 1));
            return System.nanoTime() - end > 0;
        });
        browser.awaitText("#latency-now", "ms");
        assertEquals(true, browser.run("return parseFloat(document.getElementById('writes-now').textContent) > 0"));
        browser.screenshot("overview-light");
        browser.click("#theme", "Theme");
        browser.screenshot("overview-dark");
    }

    private static void workflows(Browser browser, Workflows workflows) throws IOException {
        workflows.start(TestNode.Order.class, "order-1042", "tea").signal("approval", "yes");
        workflows.start(TestNode.Order.class, KEY, "tea");
        browser.click("nav a", "Workflows");
        browser.click("#executions .link", KEY);
        browser.awaitText("#execution-title", KEY);
        browser.awaitText("#history", "Stock.reserve");
        browser.awaitText("#history", "approval");
        assertEquals(true, browser.run("return !window.planted && !document.querySelector('main script, main img')"));
        browser.screenshot("workflows-dark");
        browser.click("#execution-title button", "Cancel");
        browser.awaitText("#execution-info", "cancelled");
        assertEquals(
                WorkflowState.CANCELLED,
                workflows.execution("order", KEY).describe().state());
    }

    private static void services(Browser browser, TestNode node) throws Exception {
        browser.click("#theme", "Theme");
        browser.click("nav a", "Schedules");
        browser.click("#schedule-list button", "Pause");
        browser.awaitText("#schedule-list", "paused");
        assertTrue(node.services.schedules().list().getFirst().paused());
        try (Held held = node.services.locks().lock("export").acquire(TestCluster.TIMEOUT)) {
            browser.click("nav a", "Locks");
            browser.awaitText("#lock-list", "exportn1" + held.token());
        }
        AutoCloseable feed = node.services.singletons().register("feed", task -> task.sleep(TestCluster.TIMEOUT));
        browser.awaitText("#singleton-list", "feedactiven1");
        feed.close();
        browser.awaitText("#singleton-list", "feedunattended");
        TestNode.MAIL_WORKS.set(false);
        node.mailers.ref("x").tell(mailer -> mailer.send("hello"));
        browser.click("nav a", "Dead letters");
        browser.awaitText("#letter-list", "<b>no mail server</b>");
        browser.screenshot("dead-letters-light");
        browser.click("#letter-list button", "Drop");
        browser.awaitText("#letter-list", "no dead letters");
        browser.click("nav a", "Configuration");
        browser.awaitText("#setting-list", "muster.auth.secret***");
    }
}
