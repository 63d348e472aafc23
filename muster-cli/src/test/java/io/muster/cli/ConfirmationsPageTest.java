package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An action in Chromium reaches only what was confirmed. */
@Tag("deep")
@Tag("external")
class ConfirmationsPageTest extends DashboardCase {
    @Test
    void aConfirmationLeavesLaterMatchesAlone() {
        startOne();
        orders("a", "b");
        open("workflows");
        browser.click("#bulk-actions button", "Terminate matching");
        browser.awaitText("#bulk", "applies to 2");
        orders("c", "d", "e", "f", "g");
        browser.click("#bulk button", "Terminate");
        browser.awaitText("#bulk", "Done.");
        assertEquals(2, count("order", WorkflowState.TERMINATED));
    }

    @Test
    void aPreviewUsesTheFilterThatIsStillBeingTyped() {
        startOne();
        letters(30, "large", TOMORROW);
        letters(3, "small", TOMORROW);
        open("jobs");
        browser.click("#job-list button", "Post.send");
        browser.awaitText("#job-bulk-actions", "Cancel matching");
        browser.clickAt(browser.locate("#job-attributes", ""), 1);
        hold("node"::equals);
        browser.press("tenant=small");
        browser.clickAt(browser.locate("#job-bulk-actions button", "Cancel matching"), 1);
        browser.awaitText("#job-bulk", "applies to");
        released.complete(true);
        browser.click("#job-bulk button", "Cancel");
        browser.awaitText("#job-bulk", "Done.");
        assertEquals(3, count(Post.TYPE, WorkflowState.CANCELLED));
    }

    @Test
    void aDoubleClickDoesNotReachTheNextRow() {
        startOne();
        post.serverWorks = false;
        letters(3, "t", StartOptions.DEFAULT);
        awaitCount(Post.TYPE, WorkflowState.FAILED, 3);
        post.serverWorks = true;
        open("jobs");
        browser.click("#job-list .bad", "3");
        List<String> requests = record();
        awaitRefreshes(requests, 2);
        browser.clickAt(browser.locate("#job-rows button", "Retry"), 1);
        browser.await("document.querySelectorAll('#job-rows tbody tr').length === 2");
        browser.clickAt(browser.locate("#job-rows button", "Retry"), 2);
        awaitRefreshes(requests, 2);
        assertEquals(1, Collections.frequency(requests, "workflows/retry"));
    }

    @Test
    void aDoubleClickRunsAScheduleOnceAndTheRunIsMarked() {
        startOne();
        open("schedules");
        List<String> requests = record();
        List<?> at = browser.locate("#schedule-list button", "Run now");
        browser.clickAt(at, 1);
        browser.awaitText(NOTICE, "done");
        // A click is lost if the row changes between the press and the release.
        browser.awaitText("#schedule-list .badge", "ok");
        awaitRefreshes(requests, 2);
        browser.clickAt(browser.locate("#schedule-list button", "Run now"), 2);
        awaitRefreshes(requests, 2);
        assertEquals(1, Collections.frequency(requests, "schedules/trigger"));
        browser.click("#schedule-list button", "report");
        browser.awaitText("#run-list", "manual");
    }

    @Test
    void aRequestThatTheBrowserSendsTwiceRunsOnce() {
        startThree();
        IntSupplier runs = () -> services.schedules().records("report").size();
        open("schedules");
        browser.awaitText("#schedule-list button", "Run now");
        awaitRefreshes(record(), 2);
        int before = runs.getAsInt();
        AtomicInteger copies = new AtomicInteger();
        node.interference = (request, api) -> {
            if (!request.path().equals("schedules/trigger")) {
                return api.handle(request);
            } else if (copies.incrementAndGet() > 1) {
                // A load balancer passes the second copy to another node.
                return cluster.on("n2").api.handle(request);
            }
            var _ = api.handle(request);
            TestCluster.until("the first copy has run", () -> runs.getAsInt() == before + 1);
            throw new IllegalStateException("the server closes the connection without a header");
        };
        browser.click("#schedule-list button", "Run now");
        browser.awaitText(NOTICE, "its second copy has not run");
        browser.awaitText(NOTICE, "outcome unknown");
        awaitRefreshes(record(), 2);
        assertEquals(List.of(2, before + 1), List.of(copies.get(), runs.getAsInt()));
    }

    @Test
    void aQuestionThatIsAnsweredLateSparesTheNextRun() {
        startOne();
        orders("a");
        open("workflows");
        hold("workflows/terminate"::equals);
        browser.click("#executions button", "Terminate");
        workflows.execution("order", "a").terminate("");
        workflows.execution("order", "a").delete();
        orders("a");
        released.complete(true);
        browser.awaitText(NOTICE, "has been restarted or replaced");
        assertEquals(1, count("order", WorkflowState.WAITING));
    }

    @Test
    void aPreviewCountsOnlyWhatWouldAccept() {
        startOne();
        services.workflowRegistry().register(Errand.class, WorkflowOptions.named("errand"), Errand::new);
        services.workflowRegistry().register(Trip.class, WorkflowOptions.named("trip"), Trip::new);
        List.of("a", "b", "c").forEach(key -> workflows.start(Trip.class, key, ""));
        awaitCount("errand", WorkflowState.FAILED, 3);
        open("workflows");
        browser.type("#workflow-type", "errand");
        browser.click("#bulk-actions button", "Retry matching");
        browser.awaitText("#bulk", "It leaves out 3");
        assertEquals(List.of("Close"), labels("#bulk button"));
        browser.await("document.querySelectorAll('#executions .link').length === 3");
        assertEquals(List.of(), labels("#executions button"));
        browser.click("#executions .link", "");
        browser.click("#execution-info a", "trip · ");
        browser.awaitText("#execution-title", "trip · ");
    }

    public record Errand() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            throw new WorkflowFailure("the shop is closed");
        }
    }

    public record Trip() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            return wf.child(Errand.class, input).join();
        }
    }
}
