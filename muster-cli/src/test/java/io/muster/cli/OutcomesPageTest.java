package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.job.StoredSchedule;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowState;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dashboard reports what has happened, in Chromium. */
@Tag("deep")
@Tag("external")
class OutcomesPageTest extends DashboardCase {
    @Test
    void aCallWhoseAnswerIsLostCountsOnceWhenItIsTypedAgain() throws IOException {
        startOne();
        open("beans");
        dropNext("beans/call");
        callBean(5);
        browser.await("document.getElementById('ask-outcome').className === 'bad'");
        browser.click("#ask-close", "Close");
        reload();
        browser.screenshot("unknown-outcome");
        callBean(5);
        browser.awaitText(NOTICE, "returned");
        assertEquals(5, customers());
        assertTrue(browser.text(NOTICE).contains("counts once"));
        callBean(5);
        browser.awaitText(NOTICE, "returned 10");
    }

    @Test
    void aDismissedCallCanBeMadeASecondTime() {
        startOne();
        open("beans");
        dropNext("beans/call");
        callBean(5);
        browser.awaitText("#ask-outcome", "outcome unknown");
        browser.click("#ask-close", "Close");
        browser.click("#unknown button", "Dismiss");
        callBean(5);
        browser.awaitText(NOTICE, "returned 10");
    }

    @Test
    void aLateAnswerLeavesAnotherDialogOpen() {
        startOne();
        open("beans");
        hold("beans/call"::equals);
        callBean(5);
        browser.click("#ask-close", "Close");
        browser.click("#bean-list button", "Export");
        browser.awaitText("#ask-title", "Export");
        released.complete(true);
        browser.awaitText(NOTICE, "returned 5");
        assertEquals(true, browser.run("return document.getElementById('ask').open"));
    }

    @Test
    void aFailedCompensationOffersResumeAndNoCancel() {
        startOne();
        shop.releaseWorks = false;
        workflows.start(Shop.Checkout.class, "a", new Shop.Cart("pot", new BigDecimal(120), Shop.CARD));
        TestCluster.until("it is paid", () -> shop.charges.size() == 1);
        workflows.execution("checkout", "a").cancel();
        shop.await("a", WorkflowState.PARKED);
        shop.releaseWorks = true;
        open("workflows");
        browser.awaitText("#executions", "parked");
        assertEquals(List.of("Retry", "Resume", "Terminate"), labels("#executions button"));
        browser.click("#executions button", "Resume");
        shop.await("a", WorkflowState.CANCELLED);
    }

    @Test
    void aConfiguredQueueHasNoDelete() {
        startOne();
        open("queues");
        browser.awaitText("#queue-list", "mail");
        assertEquals(List.of("Pause", "Limits…"), labels("#queue-list button"));
    }

    @Test
    void theKeyOfACompletedJobEnqueuesNothingAndSaysSo() {
        startOne();
        letters(1, "t", StartOptions.DEFAULT);
        awaitCount(Post.TYPE, WorkflowState.COMPLETED, 1);
        open("jobs");
        browser.click("#job-list button", "Enqueue");
        browser.type("#ask [name=input]", Post.letter("t0"));
        browser.type("#ask [name=key]", "t0");
        browser.click("#ask-submit", "Enqueue");
        browser.awaitText("#ask-outcome", "nothing to do. A job with this key exists already");
    }

    @Test
    void aPutShowsThePresentValueFirst() {
        startOne();
        Map<String, String> map = services.collections().map("prices", String.class, String.class);
        map.put("tea", "old");
        open("collections");
        browser.click("#collection-list button", "prices");
        browser.click("#collection-title button", "Put");
        browser.type("#ask [name=key]", "tea");
        browser.type("#ask [name=value]", "\"new\"");
        browser.click("#ask-submit", "Put");
        browser.awaitText("#ask-title", "Replace the value");
        assertEquals("\"old\"", browser.run("return document.querySelector('#ask [name=present]').value"));
        assertEquals("old", map.get("tea"));
        browser.click("#ask-submit", "Replace");
        browser.awaitText(NOTICE, "done");
        assertEquals("new", map.get("tea"));
    }

    @Test
    void aStartOffersNoJobAndAnEmptySignalNamesItsField() {
        startOne();
        orders("a");
        open("workflows");
        browser.click("#workflow-start button", "Start");
        browser.awaitText("#send-title", "Start");
        assertEquals(List.of("checkout", "delivery", "order"), labels("#send [name=type] option"));
        browser.click("#send-close", "Close");
        browser.click("#executions .link", "a");
        browser.click("#execution-title button", "Request");
        browser.click("#send-submit", "Send");
        browser.awaitText("#send-outcome", "The value is missing");
    }

    @Test
    void aStoredScheduleRunsNow() {
        startOne();
        services.storedSchedules()
                .put(
                        "daily",
                        StoredSchedule.every(Duration.ofDays(1)),
                        services.jobs().of(Post::send),
                        new Post.Letter("ann", 1),
                        StartOptions.DEFAULT);
        open("schedules");
        browser.click("#stored-list button", "Run now");
        TestCluster.until("the letter is sent", () -> post.sent.equals(List.of("ann")));
    }
}
