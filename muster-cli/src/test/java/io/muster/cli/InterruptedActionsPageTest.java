package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.management.internal.ApiResponse;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Interrupts each kind of action in Chromium, and compares the page's claim with the state of the cluster. */
@Tag("deep")
@Tag("external")
class InterruptedActionsPageTest extends DashboardCase {
    private static final Pattern BULK =
            Pattern.compile("(\\d+) changed.*?(?:Up to (\\d+) more|The rest is unchanged)", Pattern.DOTALL);
    private static final Pattern SELECTED = Pattern.compile("(\\d+) of \\d+ done(?:, (\\d+) more may have changed)?");

    enum Fault {
        DROPPED_ANSWER,
        KILLED_NODE,
        LOST_QUORUM
    }

    private Fault fault;
    private CompletableFuture<Void> struck;

    @ParameterizedTest
    @EnumSource
    void theClaimsAgreeWithTheState(Fault each) {
        fault = each;
        startThree();
        open("workflows");
        bulkAction();
        selectedRows();
        singleAction();
        keyedWrite();
    }

    /** Lets the fault strike a request of a route, after some others have passed. */
    private void strike(String path, int passing) {
        AtomicInteger left = new AtomicInteger(passing);
        CompletableFuture<Void> mine = new CompletableFuture<>();
        struck = mine;
        node.interference = (request, api) -> {
            if (!request.path().equals(path) || request.query().contains("dryRun") || left.getAndDecrement() != 0) {
                return api.handle(request);
            }
            if (fault == Fault.LOST_QUORUM) {
                List.of("n2", "n3").parallelStream().forEach(cluster::stop);
            }
            ApiResponse response = api.handle(request);
            if (fault == Fault.KILLED_NODE) {
                // The stop interrupts this thread, and closes the connection before any answer.
                Thread.ofPlatform().start(() -> {
                    cluster.stop("n1");
                    mine.complete(null);
                });
                mine.join();
            }
            mine.complete(null);
            return fault == Fault.LOST_QUORUM ? response : null;
        };
    }

    private void recover() {
        TestCluster.until("the fault has struck", struck::isDone);
        Stream.of("n1", "n2", "n3").filter(id -> cluster.on(id) == null).forEach(this::deploy);
        cluster.awaitReady();
        browser.await("!document.body.classList.contains('stale')");
    }

    private void assertClaim(Pattern pattern, String text, long changed) {
        Matcher claim = pattern.matcher(text);
        assertTrue(claim.find(), text);
        long known = Long.parseLong(claim.group(1));
        long possible = claim.group(2) == null ? 0 : Long.parseLong(claim.group(2));
        assertTrue(known > 0 && known <= changed && changed <= known + possible, changed + " have changed: " + text);
    }

    private void bulkAction() {
        letters(130, "bulk", TOMORROW);
        browser.click("nav a", "Jobs");
        browser.click("#job-list button", "Post.send");
        browser.click("#job-bulk-actions button", "Cancel matching");
        strike("workflows/apply", 1);
        browser.click("#job-bulk button", "Cancel 130");
        browser.awaitText("#job-bulk .bad", "changed");
        String claim = browser.text("#job-bulk");
        recover();
        assertClaim(BULK, claim, count(Post.TYPE, WorkflowState.CANCELLED));
    }

    private void selectedRows() {
        orders("a", "b", "c", "d");
        browser.click("nav a", "Workflows");
        browser.await("document.querySelectorAll('#executions tbody tr').length === 4");
        browser.click("#execution-selection label", "Select all");
        strike("workflows/terminate", 1);
        browser.click("#execution-selection button", "Terminate selected");
        browser.awaitText(NOTICE, "of 4 done");
        String claim = browser.text(NOTICE);
        recover();
        assertClaim(SELECTED, claim, count("order", WorkflowState.TERMINATED));
    }

    private void singleAction() {
        browser.click("nav a", "Queues");
        strike("queues/pause", 0);
        browser.click("#queue-list button", "Pause");
        browser.await("/^Pause: (?!waiting)/.test(document.getElementById('notice').textContent)");
        String claim = browser.text(NOTICE);
        recover();
        boolean paused = services.queues().status("mail").paused();
        assertTrue(claim.contains("outcome unknown") || (claim.contains("refused") && !paused), claim);
    }

    private void keyedWrite() {
        browser.click("nav a", "Beans");
        strike("beans/call", 0);
        callBean(5);
        browser.await("document.getElementById('ask-outcome').className === 'bad'");
        String claim = browser.text("#ask-outcome");
        browser.click("#ask-close", "Close");
        recover();
        if (claim.contains("refused")) {
            assertEquals(0, customers(), claim);
            return;
        }
        reload();
        browser.click("#unknown button", "Send again");
        browser.awaitText(NOTICE, "counts once. It returned 5");
        assertEquals(5, customers());
    }
}
