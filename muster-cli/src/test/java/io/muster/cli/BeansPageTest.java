package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data of beans on the dashboard, in Chromium. It leaves screenshots in {@code target}. */
@Tag("deep")
@Tag("external")
class BeansPageTest {
    @TempDir
    Path directory;

    @Test
    void pagesLooksUpAndExports() throws Exception {
        try (Browser browser = new Browser(directory);
                TestCluster cluster = new TestCluster(directory, "n1")) {
            cluster.deploy("n1", new Customers(), "muster.release", "off");
            cluster.on("n1").add("pro", 25_000);
            cluster.on("n1").add("<b>a long plan</b> ".repeat(10), 0);
            browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui/"));
            DashboardTest.signIn(browser, TestNode.ADMIN);
            browser.click("nav a", "Beans");
            browser.click("#bean-list button", "plans");
            browser.awaitText("#field-entries summary", "<b>a long plan</b>");
            browser.click("#bean-list button", "customers");
            browser.click("#field-entries button", "Next page");
            browser.awaitText("#field-entries .buttons", "101–200 of 25,000");
            browser.resize(1280, 640);
            browser.screenshot("dashboard-beans");
            browser.click("#field-entries button", "Previous page");
            browser.awaitText("#field-entries .buttons", "1–100 of");
            lookUp(browser, "nobody", "no such key");
            lookUp(browser, "customer-24999", "\"quota\":24999");
            export(browser);
            browser.screenshot("dashboard-beans-export");
            browser.resize(390, 800);
            browser.screenshot("dashboard-beans-narrow");
            assertEquals(true, browser.run("return document.documentElement.scrollWidth <= innerWidth"));

            browser.click("#sign-out", "Sign out");
            DashboardTest.signIn(browser, TestNode.MONITOR);
            browser.awaitText("nav a", "Overview");
            assertFalse(browser.run("return document.getElementById('tabs').textContent")
                    .toString()
                    .contains("Beans"));
        }
    }

    private static void lookUp(Browser browser, String key, String expected) {
        browser.type("#field-key", key);
        browser.click("#field-find button", "Look up");
        browser.awaitText("#field-entries", expected);
    }

    private void export(Browser browser) throws Exception {
        Map<String, String> downloads = Map.of("behavior", "allow", "downloadPath", directory.toString());
        browser.post("/goog/cdp/execute", Map.of("cmd", "Browser.setDownloadBehavior", "params", downloads));
        browser.click("#bean-list button", "Export");
        browser.click("#ask-submit", "Export");
        browser.awaitText("#bean-export", "Exported Customers.jsonl");
        Path file = directory.resolve("Customers.jsonl");
        TestCluster.until("the file is saved", () -> file.toFile().length() > 0);
        String text = Files.readString(file);
        assertEquals(
                25_000,
                text.lines()
                        .filter(line -> line.contains("\"field\":\"customers\""))
                        .count());
        assertTrue(text.contains("\"field\":\"apiKey\",\"value\":\"***\""));
    }
}
