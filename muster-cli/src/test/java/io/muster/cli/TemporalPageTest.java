package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.testing.process.TemporalServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The workflow pages in Chromium, with Temporal as the engine. */
@Tag("deep")
@Tag("external")
class TemporalPageTest extends DashboardCase {
    @Test
    void anOperatorFollowsAndRepairsExecutions() throws IOException {
        try (TemporalServer server = TemporalServer.start(List.of("pages"))) {
            startOne(
                    "muster.workflow.engine",
                    "temporal",
                    "muster.temporal.target",
                    server.target(),
                    "muster.temporal.namespace",
                    "pages");
            shop.partnerWorks = false;
            shop.order("failed", 1, "tea");
            shop.await("failed", WorkflowState.FAILED);
            shop.partnerWorks = true;
            open("workflows");
            failedOrder();
            confirmedTermination();
            browser.post("/url", Map.of("url", "about:blank"));
            cluster.stop("n1");
        }
    }

    private void failedOrder() throws IOException {
        browser.click("#executions .link", "failed");
        browser.awaitText("#history", "Payments.charge");
        browser.screenshot("temporal-failed");
        assertEquals(List.of("Restart", "Delete"), labels("#execution button"));
        browser.click("#execution-title button", "Restart");
        browser.click("#history a", "delivery");
        browser.awaitText("#execution-values", "shipped tea");
        browser.click("#execution-info a", "checkout · failed");
        browser.awaitText("#execution-info", "completed");
    }

    private void confirmedTermination() {
        List.of("a", "b").forEach(key -> workflows.start(TestNode.Order.class, key, "tea"));
        browser.click("nav a", "Workflows");
        browser.type("#workflow-type", "order");
        browser.await("document.querySelectorAll('#executions a[href*=order]').length === 2");
        browser.click("#bulk-actions button", "Terminate matching");
        browser.awaitText("#bulk", "applies to 2");
        WorkflowHandle<String> later = workflows.start(TestNode.Order.class, "later", "tea");
        browser.awaitText("#executions", "later");
        browser.click("#bulk button", "Terminate 2");
        browser.awaitText("#bulk", "2 changed, 0 refused. Done.");
        assertFalse(later.describe().state().closed());
        browser.click("#executions .link", "later");
        browser.click("#execution-title button", "Signal");
        browser.awaitText("#send-title", "Send a signal");
        browser.type("#send [name=value]", "\"yes\"");
        browser.click("#send-submit", "Send");
        browser.awaitText("#execution-info", "completed");
    }
}
