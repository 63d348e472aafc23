package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history on the command line and on the dashboard. */
@Tag("slow")
class HistoryVerbsTest {
    private static final String MARKUP = "<img src=x onerror=window.planted=1><b>pro</b>";

    @TempDir
    Path directory;

    private static void fill(TestCluster cluster) {
        cluster.deploy("n1", new Customers(), "muster.release", "off", "muster.history.retention", "1h");
        IntStream.range(0, 120).forEach(i -> cluster.on("n1").add("plan-" + i, 1));
        cluster.on("n1").add(MARKUP.repeat(5), 1);
        cluster.on("n1").add(MARKUP, 1);
        cluster.awaitReady();
    }

    private static void assertFails(TestCluster cluster, int code, String line, String text) {
        String printed = cluster.muster(code, line.split(" ", -1)).err();
        assertTrue(printed.contains(text), printed);
    }

    @Test
    void filtersAndRefusals() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            fill(cluster);
            assertEquals(
                    12,
                    cluster.muster("beans", "history", "Customers", "--text", "plan-11", "--since", "1h")
                            .lines()
                            .count());
            assertFails(cluster, 0, "beans history Customers --before 1h", "no retained write");
            assertFails(cluster, 0, "beans history Customers --since 2999-01-01T00:00:00Z", "no retained write");
            assertFails(cluster, 0, "beans history Customers", "continue with --from");
            assertTrue(cluster.muster("status").contains("history of default: since "));
            assertFails(cluster, MusterCli.USAGE, "beans history Customers --since noon", "an age such as 10m");
            assertFails(cluster, MusterCli.USAGE, "beans history Customers --limit 0", "1 to 1000");
            assertFails(cluster, MusterCli.FAILED, "beans history Shop", "[Customers]");
            assertFails(cluster, MusterCli.USAGE, "rewind", "--at or --lost");
            assertFails(cluster, MusterCli.USAGE, "rewind --lost 9-3", "a range");
            assertFails(cluster, MusterCli.USAGE, "rewind --at 2999-01-01T00:00:00Z", "a time before");
            assertFails(cluster, MusterCli.FAILED, "rewind --at 5", "only beans and collections");
            assertFails(cluster, MusterCli.FAILED, "rewind --at 5 --group muster-locks", "[default]");
            assertTrue(cluster.send("POST", "rewind?at=5&unmasked", "", "Authorization", "Bearer " + TestNode.ADMIN)
                    .body()
                    .contains("allow-unmasked"));
            for (String token : List.of(TestNode.MONITOR, "")) {
                Map<String, String> caller = Map.of("MUSTER_URL", cluster.url("n1"), "MUSTER_TOKEN", token);
                assertEquals(
                        MusterCli.DENIED,
                        TestCluster.run(caller, "rewind", "--at", "5").code());
                assertEquals(
                        MusterCli.DENIED,
                        TestCluster.run(caller, "beans", "history", "Customers").code());
            }
        }
    }

    @Test
    @Tag("deep")
    @Tag("external")
    void thePageKeepsTextAsText() throws Exception {
        try (Browser browser = new Browser(directory);
                TestCluster cluster = new TestCluster(directory, "n1")) {
            fill(cluster);
            browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui/"));
            DashboardTest.signIn(browser, TestNode.ADMIN);
            browser.click("nav a", "Beans");
            browser.click("#bean-list button", "History");
            browser.awaitText("#past-writes", MARKUP);
            assertEquals(true, browser.run("return !window.planted && !document.querySelector('#past img, #past b')"));
            browser.resize(1280, 800);
            for (String theme : List.of("light", "dark")) {
                browser.post(
                        "/goog/cdp/execute",
                        Map.of(
                                "cmd",
                                "Emulation.setEmulatedMedia",
                                "params",
                                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme)))));
                browser.screenshot("dashboard-history-" + theme);
            }
            browser.click("#past-writes button", "Older");
            browser.awaitText("#past-writes", "plan-0");
            browser.resize(390, 800);
            assertEquals(true, browser.run("return document.documentElement.scrollWidth <= innerWidth"));
            browser.type("#past-text", "absent");
            browser.click("#past-filter button", "Search");
            browser.awaitText("#past-writes", "No retained write matches");
        }
    }

    private static String lastIndex(TestCluster cluster, String name) {
        return cluster.muster("beans", "history", name)
                .lines()
                .toList()
                .get(1)
                .strip()
                .split(" ", 2)[0];
    }

    @Test
    void lostEntriesAreFoundByValueInAListAndNamedIfUncertain() {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            Map<String, Customers.Customer> map = DataVerbsTest.start(cluster);
            var list = cluster.on("n1").services.collections().list("letters", String.class);
            list.addAll(List.of("a", "b", "c", "b", "d"));
            list.remove(1);
            String index = lastIndex(cluster, "letters");
            list.remove(0);
            List<String> lost =
                    cluster.muster("rewind", "letters", "--lost", index).lines().toList();
            assertEquals(3, lost.size(), lost::toString);
            assertTrue(lost.get(1).endsWith("\"key\":1,\"value\":\"b\",\"occurrence\":2}"), lost::toString);

            map.put("ada", new Customers.Customer("pro", 1, "right"));
            map.put("ada", new Customers.Customer("pro", 1, "wrong"));
            String rewind = "rewind accounts --lost " + lastIndex(cluster, "accounts");
            assertFails(cluster, MusterCli.FAILED, rewind, "with --unmasked");
            assertTrue(cluster.muster((rewind + " --unmasked").split(" ", -1)).contains("right"));
            map.remove("ada");
            assertFails(cluster, MusterCli.FAILED, rewind + " --unmasked", "written since: [\"accounts\",\"ada\"]");
        }
    }

    @Test
    void aWriteIsRestoredWholeOrNotAtAll() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, "n1")) {
            var _ = DataVerbsTest.start(cluster);
            Map<String, String> map = cluster.on("n1").services.collections().map("seats", String.class, String.class);
            map.putAll(Map.of("a", "ann", "b", "bo"));
            map.putAll(Map.of("a", "wrong", "b", "wrong", "c", "new"));
            Path file = directory.resolve("lost.jsonl");
            String rewind = "rewind seats --force --lost " + lastIndex(cluster, "seats") + " --to " + file;

            assertFails(cluster, MusterCli.FAILED, rewind + " --key a", "another key: [\"seats\",\"b\"]");
            assertFails(cluster, 0, rewind, "not removed by an import: [\"seats\",\"c\"]");
            map.remove("a");
            assertFails(cluster, MusterCli.FAILED, "import " + file, "Pass --overwrite");
            assertFalse(map.containsKey("a"));

            Files.delete(file);
            assertFails(cluster, MusterCli.FAILED, rewind, "written since: [\"seats\",\"a\"]");
            assertFalse(Files.exists(file));
            assertFails(cluster, 0, rewind + " --partial", "written since");
            cluster.muster("import", "--overwrite", file.toString());
            assertEquals(Map.of("b", "bo", "c", "new"), Map.copyOf(map));
        }
    }
}
