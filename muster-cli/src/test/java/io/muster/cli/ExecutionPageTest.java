package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.service.workflow.WorkflowState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The workflow pages of the dashboard in Chromium. It leaves screenshots in {@code target}. */
@Tag("deep")
@Tag("external")
class ExecutionPageTest {
    private static final String MARKUP = "<script>window.planted=1</script><img src=x>";

    @TempDir
    Path directory;

    @Test
    void anOperatorFindsUnderstandsAndRetriesAFailedOrder() throws Exception {
        try (Browser browser = new Browser(directory);
                TestCluster cluster = new TestCluster(directory, "n1").startAll()) {
            Shop shop = new Shop(cluster.on("n1").services);
            shop.partnerWorks = false;
            shop.order("order-1042", 42, "green tea");
            shop.order("order-1043", 7, MARKUP);
            shop.order("order-1044", 7, "coffee");
            List.of("order-1042", "order-1043", "order-1044").forEach(key -> shop.await(key, WorkflowState.FAILED));
            String page = cluster.url("n1") + "/muster/ui#/workflows";
            browser.resize(1280, 800);
            browser.post("/url", Map.of("url", page));
            DashboardTest.signIn(browser, TestNode.ADMIN);
            browser.run("window.confirm = () => true");

            findAndRead(browser);
            retry(browser, shop);
            browser.post("/url", Map.of("url", page + "/checkout/order-1043"));
            browser.awaitText("#execution-values pre", MARKUP);
            assertEquals(
                    true, browser.run("return !window.planted && !document.querySelector('main script, main img')"));
            retryMany(browser, shop);
            startAndAsk(browser, shop);
            for (Object line : (List<?>) browser.post("/se/log", Map.of("type", "browser"))) {
                assertEquals("network", ((Map<?, ?>) line).get("source"), line::toString);
            }

            browser.post("/url", Map.of("url", page + "/checkout/order-1042"));
            browser.click("#sign-out", "Sign out");
            DashboardTest.signIn(browser, TestNode.MONITOR);
            browser.awaitText("#history", "Payments.charge");
            browser.awaitText("#execution-values", "Only administrators");
            assertFalse(
                    text(browser).matches("(?s).*(green tea|24\\.9|shelf-7|receipt-|Shop\\.java).*"), text(browser));
            assertEquals(0L, browser.run("return document.querySelectorAll('.actions button').length"));
        }
    }

    private static String text(Browser browser) {
        return (String) browser.run("return document.body.textContent");
    }

    private static void findAndRead(Browser browser) throws IOException {
        browser.awaitText("#workflow-counts", "3 failed");
        browser.type("#workflow-attributes", "customer=42");
        TestCluster.until(
                "one order is left",
                () -> browser.run("return document.querySelectorAll('#executions .link').length")
                        .equals(1L));
        browser.click("#executions .link", "order-1042");
        browser.awaitText(".cause", "java.net.ConnectException: Connection refused");
        browser.awaitText(".step .head", "Warehouse.releaseokcompensation");
        browser.awaitText(".step summary", "\"price\":24.90");
        assertFalse(text(browser).contains(Shop.CARD));
        screenshots(browser, "execution-failed");
        browser.click(".step summary", "24.90");
        browser.awaitText(".step pre", "\"item\": \"green tea\"");
        browser.click(".attempt summary", "Stack trace");
        browser.awaitText(".attempt pre", "Shop.java");
    }

    private static void retry(Browser browser, Shop shop) throws IOException {
        shop.partnerWorks = true;
        browser.click("#execution-title button", "Retry");
        browser.awaitText("#execution-info", "completed");
        browser.awaitText(".replaced", "Payments.charge");
        browser.awaitText(".attempt pre", "Shop.java");
        browser.awaitText("#history a", "delivery");
        assertEquals(List.of("order-1042"), shop.charges);
        screenshots(browser, "execution-retried");
        browser.click("#history a", "delivery");
        browser.awaitText("#execution-title", "delivery");
        browser.awaitText("#execution-values", "shipped green tea");
    }

    private static void retryMany(Browser browser, Shop shop) throws IOException {
        browser.click("nav a", "Workflows");
        browser.type("#workflow-attributes", "customer=7");
        browser.awaitText("#executions", "order-1044");
        browser.click("#bulk-actions button", "Retry matching");
        browser.awaitText("#bulk", "applies to 2 executions");
        browser.awaitText("#bulk pre", "Payments.charge, step 1: same key");
        assertEquals(1, shop.charges.size());
        screenshots(browser, "executions");
        browser.click("#bulk button", "Retry 2");
        browser.awaitText("#bulk", "2 changed, 0 refused. Done.");
        shop.await("order-1043", WorkflowState.COMPLETED);
        shop.await("order-1044", WorkflowState.COMPLETED);
    }

    private static void startAndAsk(Browser browser, Shop shop) throws IOException {
        browser.click("#workflow-start button", "Start");
        browser.awaitText("#send", "Start an execution");
        browser.type("#send [name=type]", "checkout");
        browser.type("#send [name=key]", "a/b #1");
        browser.type("#send [name=input]", "{\"item\":\"pot\",\"price\":true,\"card\":\"1\"}");
        browser.click("#send-submit", "Start");
        browser.awaitText("#send-outcome", "MUSTER-0963");
        screenshots(browser, "start");
        browser.type("#send [name=input]", "{\"item\":\"pot\",\"price\":120,\"card\":\"1\"}");
        browser.click("#send-submit", "Start");
        browser.awaitText("#execution-title", "a/b #1");
        browser.click("#execution-title button", "Request");
        browser.awaitText("#send", "Send a request");
        browser.type("#send [name=value]", "{\"by\":\"ann\",\"limit\":5}");
        browser.click("#send-submit", "Send");
        browser.awaitText("#send-outcome", "exceeds your limit");
        browser.type("#send [name=value]", "{\"by\":\"ann\",\"limit\":500}");
        browser.click("#send-submit", "Send");
        browser.awaitText("#send-outcome", "approved by ann");
        browser.click("#send-close", "Close");
        shop.await("a/b #1", WorkflowState.COMPLETED);
        browser.click("#execution-title button", "Delete");
        browser.awaitText("#execution-info", "no such execution");
    }

    private static void screenshots(Browser browser, String name) throws IOException {
        browser.screenshot(name);
        browser.resize(390, 1300);
        assertEquals(390L, browser.run("return document.documentElement.scrollWidth"), name + " is too wide");
        browser.screenshot(name + "-390");
        browser.resize(1280, 800);
    }
}
