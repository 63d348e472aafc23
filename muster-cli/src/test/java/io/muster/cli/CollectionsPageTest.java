package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.Services;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collections, exports and writes on the dashboard, in Chromium. It leaves screenshots in {@code target}. */
@Tag("deep")
@Tag("external")
class CollectionsPageTest {
    private static final String MARKUP = "<img src=x onerror=window.planted=1>";

    @TempDir
    Path directory;

    interface Note {
        @Rpc(persisted = true)
        void keep(String text);
    }

    @Test
    void storedTextStaysTextWhileAnAdministratorCorrectsIt() throws Exception {
        try (Browser browser = new Browser(directory);
                TestCluster cluster = new TestCluster(directory, "n1")) {
            DataVerbsTest.fill(DataVerbsTest.start(cluster), 2);
            Services services = cluster.on("n1").services;
            ReplicatedMap<String, String> map = services.collections().map(MARKUP, String.class, String.class);
            map.put(MARKUP, "</textarea>" + MARKUP, Duration.ofHours(1));
            services.entities()
                    .register(EntityType.builder("note", Note.class, context -> (Note) context::save)
                            .build())
                    .get(MARKUP)
                    .keep(MARKUP);
            browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui/"));
            DashboardTest.signIn(browser, TestNode.ADMIN);
            browser.resize(1280, 560);
            browser.click("nav a", "Collections");
            correct(browser, map);
            export(browser);
            call(browser);
            browser.click("nav a", "Entities");
            browser.type("#entity-type", "note");
            browser.type("#entity-id", MARKUP);
            browser.awaitText("#entity-state", MARKUP);
            browser.click("#entity-export", "Export");
            browser.click("#ask-submit", "Export");
            browser.awaitText("#bean-export", "Exported note.jsonl");
            look(browser, "entities");
        }
    }

    private static void look(Browser browser, String name) throws IOException {
        assertEquals(true, browser.run("return !window.planted && !document.querySelector('img[src=x]')"));
        for (String theme : List.of("light", "dark")) {
            browser.run("document.documentElement.dataset.theme = arguments[0]", theme);
            browser.screenshot("data-" + name + "-" + theme);
        }
    }

    private static void correct(Browser browser, Map<String, String> map) throws IOException {
        browser.click("#collection-list button", MARKUP);
        browser.click("#collection-entries button", "Change");
        browser.awaitText("#ask-title", MARKUP);
        look(browser, "change");
        browser.type("#ask textarea", "\"corrected\"");
        browser.click("#ask-submit", "Put");
        browser.awaitText("#collection-entries", "corrected");
        browser.click("#collection-entries button", "Remove");
        browser.click("#ask-submit", "Remove");
        browser.awaitText("#notice", "Remove: done");
        assertEquals(0, map.size());
    }

    private void export(Browser browser) throws IOException {
        browser.post(
                "/goog/cdp/execute",
                Map.of(
                        "cmd",
                        "Browser.setDownloadBehavior",
                        "params",
                        Map.of("behavior", "allow", "downloadPath", directory.toString())));
        browser.click("#collection-list button", "accounts");
        browser.click("#collection-entries button", "Next page");
        browser.awaitText("#collection-entries .buttons", "101–200 of 2,000");
        browser.click("#collections .export-all", "Export");
        browser.type("#ask select", "unmasked");
        browser.click("#ask-submit", "Export");
        browser.awaitText("#bean-export", "Exported all-data.jsonl");
        Path file = directory.resolve("all-data.jsonl");
        TestCluster.until("the file is saved", () -> file.toFile().length() > 0);
        assertTrue(Files.readString(file).contains("secret"));
        look(browser, "collections");
        browser.type("#collection-key", "a1999");
        browser.click("#collection-find button", "Look up");
        browser.awaitText("#collection-entries", "\"quota\":1999");
        browser.resize(390, 800);
        assertEquals(true, browser.run("return document.documentElement.scrollWidth <= innerWidth"));
        browser.resize(1280, 560);
    }

    private static void call(Browser browser) throws IOException {
        browser.click("nav a", "Beans");
        browser.click("#bean-list button", "Call a write");
        browser.awaitText("#ask-title", "Call Customers");
        browser.type("#ask textarea", "[{\"" + MARKUP + "\":1}]");
        browser.click("#ask-submit", "Call");
        browser.awaitText("#ask-outcome", MARKUP);
        look(browser, "call");
        browser.type("#ask textarea", "[{\"item\":\"pro\",\"amount\":3}]");
        browser.click("#ask-submit", "Call");
        browser.awaitText("#notice", "returned 3");
    }
}
