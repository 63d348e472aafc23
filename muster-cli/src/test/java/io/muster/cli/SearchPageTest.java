package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.service.entity.Entities;
import io.muster.service.entity.EntityType;
import io.muster.service.entity.Rpc;
import io.muster.service.lock.Held;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Finding and following entries in Chromium. It leaves screenshots of each tab in {@code target}. */
@Tag("deep")
@Tag("external")
class SearchPageTest extends DashboardCase {
    interface Wallet {
        @Rpc(persisted = true)
        void keep(String text);
    }

    private void wallets(int number) {
        Entities<Wallet> wallets = services.entities()
                .register(EntityType.builder("wallet", Wallet.class, context -> (Wallet) context::save)
                        .build());
        IntStream.range(0, number).forEach(i -> wallets.get("w" + i).keep("state of w" + i));
    }

    private static void lookUp(String key) {
        browser.click("#bean-list button", "customers");
        browser.type("#field-key", key);
        browser.click("#field-find button", "Look up");
    }

    @Test
    void aLookUpLeadsToTheCallsWithItsKey() throws IOException {
        startOne();
        List.of("customer-4", "customer-42").forEach(item -> node.add(item, 5));
        String call = "[{\"item\":\"customer-4\",\"amount\":1}]";
        IntStream.range(0, 2)
                .forEach(i -> cluster.muster("beans", "call", "Customers", "apply", call, "--idempotency-key", "k"));
        open("beans");
        lookUp("customer-4");
        browser.click("#field-entries button", "Calls with this key");
        browser.awaitText("#past-writes", "repeats");
        assertEquals(3L, browser.run("return document.querySelectorAll('#past-writes tbody tr').length"));
        browser.awaitText("#past", "not their outcomes");
        browser.screenshot("history-of-a-key");
        browser.type("#past-key", "nobody");
        browser.click("#past-filter button", "Search");
        browser.awaitText("#past-writes", "No retained write matches.The log of this node begins");
    }

    @Test
    void aKeyOfACollectionLeadsToItsCalls() {
        startOne();
        Map<String, String> map = services.collections().map("prices", String.class, String.class);
        map.put("tea", "1");
        map.put("teapot", "2");
        open("collections");
        browser.click("#collection-list button", "prices");
        browser.type("#collection-key", "tea");
        browser.click("#collection-find button", "Look up");
        browser.click("#collection-entries button", "Calls with this key");
        browser.awaitText("#past-writes", "\"tea\"");
        assertFalse(browser.text("#past-writes").contains("teapot"));
    }

    @Test
    void aCallRefreshesTheHistoryAndKeepsALookUp() {
        startOne();
        open("beans");
        lookUp("customer-1");
        browser.awaitText("#field-entries", "no such key");
        callBean(3);
        browser.awaitText("#field-entries", "\"quota\":1");
        assertEquals(1L, browser.run("return document.querySelectorAll('#field-entries tbody tr').length"));
        browser.click("#bean-list button", "History");
        browser.awaitText("#past-writes", "\"amount\":3");
        callBean(4);
        browser.awaitText("#past-writes", "\"amount\":4");
    }

    @Test
    void anEntityOpensInViewAndIsReadOnlyOnRequest() {
        startOne();
        wallets(120);
        open("entities");
        browser.awaitText("#entity-list", "the 100 largest");
        browser.clickAt(browser.locate("#entity-list tr:nth-child(81) td:nth-child(2) button", "w"), 1);
        browser.awaitText("#entity-state", "state of w");
        assertEquals(
                true, browser.run("return document.getElementById('entity-state').getBoundingClientRect().top >= 0"));
        List<String> requests = record();
        awaitRefreshes(requests, 3);
        assertEquals(
                List.of(),
                requests.stream().filter(path -> path.startsWith("entities")).toList());
    }

    @Test
    void aSearchOutlastsAReloadAndEndsWithEscape() {
        startOne();
        letters(3, "t", TOMORROW);
        open("jobs");
        browser.type("#job-key", "t1");
        reload();
        browser.awaitText("#job-rows", "t1");
        assertEquals(1L, browser.run("return document.querySelectorAll('#job-rows tbody tr').length"));
        browser.clickAt(browser.locate("#job-key", ""), 1);
        browser.press(Browser.ESCAPE);
        browser.awaitText("#job-rows", "t2");
    }

    @Test
    void theMainTasksWorkByKeyboard() {
        startOne();
        post.serverWorks = false;
        letters(2, "t", StartOptions.DEFAULT);
        awaitCount(Post.TYPE, WorkflowState.FAILED, 2);
        post.serverWorks = true;
        orders("a", "b");
        browser.post("/url", Map.of("url", cluster.url("n1") + "/muster/ui"));
        browser.awaitText("#sign-in", "Sign in");
        browser.press(TestNode.ADMIN + Browser.ENTER);
        activate("nav a", "Jobs");
        browser.tabTo("#job-rows button", "Retry");
        letters(1, "later", TOMORROW);
        browser.awaitText("#job-rows", "later0");
        browser.press(Browser.ENTER);
        awaitCount(Post.TYPE, WorkflowState.COMPLETED, 1);
        activate("nav a", "Workflows");
        activate("#bulk-actions button", "Terminate matching");
        activate("#bulk button", "Terminate");
        awaitCount("order", WorkflowState.TERMINATED, 2);
        activate("nav a", "Beans");
        activate("#bean-list button", "Call a write");
        browser.tabTo("#ask textarea", "");
        browser.run("document.activeElement.select()");
        browser.press("[{\"item\":\"pro\",\"amount\":2}]");
        activate("#ask-submit", "Call");
        browser.awaitText(NOTICE, "returned 2");
        activate("#bean-list button", "customers");
        browser.tabTo("#field-key", "");
        browser.press("customer-1" + Browser.ENTER);
        activate("#field-entries button", "Calls with this key");
        browser.awaitText("#past-writes", "No retained write");
    }

    private static void activate(String selector, String text) {
        browser.tabTo(selector, text);
        browser.press(Browser.ENTER);
    }

    @Test
    void eachTabFitsAWideAndANarrowScreen() throws Exception {
        startOne();
        orders("order-1042");
        letters(2, "tenant", TOMORROW);
        wallets(3);
        node.add("pro", 3);
        services.collections().map("prices", String.class, String.class).put("tea", "4.50");
        Held held = services.locks().readWriteLock("prices").readLock().acquire(TestCluster.TIMEOUT);
        try {
            open("overview");
            List<String> requests = record();
            for (Object tab : (List<?>) labels("nav a")) {
                browser.click("nav a", tab.toString());
                awaitRefreshes(requests, 2);
                for (int width : List.of(1280, 390)) {
                    browser.resize(width, 800);
                    browser.screenshot("tab-" + tab.toString().replace(' ', '-') + "-" + width);
                    assertEquals(
                            true,
                            browser.run("return document.documentElement.scrollWidth <= innerWidth"),
                            tab + " is too wide");
                }
            }
            browser.click("nav a", "Beans");
            browser.awaitText("#bean-list h3", "Customers");
            assertEquals(
                    1L,
                    browser.run("const range = new Range(); range.selectNodeContents(document.createTreeWalker("
                            + "document.querySelector('#bean-list h3'), NodeFilter.SHOW_TEXT).nextNode());"
                            + "return range.getClientRects().length"));
        } finally {
            held.close();
            browser.resize(1280, 800);
        }
    }
}
