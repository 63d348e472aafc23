package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What retries, restarts and bulk cancellations do to children. */
@Tag("slow")
class RepairOfChildrenTest extends RetryFixture {
    @Test
    void aFailedGrandchildContinuesAtItsFailedStep() throws Exception {
        scripts.put("pay", this::saga);
        scripts.put(
                "ship",
                (wf, work) -> work.a("label") + wf.child(Scripted.class, "pay").join());
        var run = failed((wf, work) -> wf.child(Scripted.class, "ship").join());
        assertEquals(List.of("Work.a anew", "Work.flaky"), names(run.previewRetry()));
        run.retry();
        assertEquals("labeldone", run.join(LIMIT));
        assertRuns("label", 1, 1);
        assertRuns("mail", 1, 1);
        assertRuns("try1", 2, 1);
        assertEquals(List.of(new WorkflowSearch.Count("script", WorkflowState.COMPLETED, 3)), workflows.counts());
    }

    @Test
    void aChildThatGetsAnotherInputKeepsTheKeysOfItsSteps() throws Exception {
        scripts.put("pay0", this::saga);
        scripts.put("pay1", (wf, work) -> saga(wf, work) + " again");
        var run = failed((wf, work) -> {
            String input = work.draw("pay");
            wf.compensate(() -> work.b("undo"));
            return wf.child(Scripted.class, input).join();
        });
        run.retry();
        assertEquals("done again", run.join(LIMIT));
        assertRuns("mail", 1, 1);
        assertRuns("try1", 2, 1);
    }

    @Test
    void aParallelStepKeepsItsKeyThroughARetryThatDoesNotReachIt() throws Exception {
        Script pay = (wf, work) -> {
            Task<Integer> charge = wf.start(() -> work.flaky(partnerUp ? 0 : 99));
            work.b("mail");
            return "paid " + charge.join();
        };
        scripts.put("pay", pay);
        var run = failed((wf, work) -> wf.child(Scripted.class, "pay").join());
        var child =
                workflows.execution("script", run.details().steps().getFirst().key());
        scripts.put("pay", (wf, work) -> {
            throw new IllegalStateException("a faulty deployment");
        });
        run.retry();
        reach(child, WorkflowState.PARKED);
        child.terminate("to deploy again");
        reach(run, WorkflowState.FAILED);
        scripts.put("pay", pay);
        run.retry();
        assertEquals("paid 1", run.join(LIMIT));
        assertRuns("try1", 2, 1);
        assertRuns("mail", 1, 1);
    }

    private WorkflowHandle<String> failedBesideACourier() {
        scripts.put("courier", (wf, work) -> {
            work.b("notify");
            work.a("book");
            wf.compensate(() -> work.slow("unbook", 3500));
            wf.sleep(Duration.ofSeconds(10));
            return "booked";
        });
        return failed((wf, work) -> {
            work.a("reserve");
            wf.compensate(() -> work.b("release"));
            Task<String> courier = wf.child(Scripted.class, "courier");
            charge(work);
            return courier.join();
        });
    }

    private List<String> bookings() {
        return effects.stream()
                .filter(effect -> effect.endsWith("book") || effect.equals("reserve"))
                .toList();
    }

    @Test
    void aRetryWaitsForAChildThatCompensatesAndThenContinuesIt() throws Exception {
        var run = failedBesideACourier();
        run.retry();
        assertEquals("booked", run.join(LIMIT));
        assertEquals(List.of("reserve", "book", "unbook", "reserve", "book"), bookings());
        assertRuns("book", 2, 2);
        assertRuns("notify", 1, 1);
    }

    @Test
    @Tag("deep")
    void aRetryThatWaitsForAChildOutlivesSnapshotsAndARestartOfAllNodes() throws Exception {
        properties.put("muster.snapshot.entries", "2");
        failedBesideACourier().retry();
        pass(Duration.ofMillis(500));
        assertEquals("booked", restartAll("order").join(LIMIT));
        assertRetriedAfterTheCourier();
    }

    @Test
    @Tag("deep")
    void aRetryThatWaitsForAChildOutlivesARecovery() throws Exception {
        failedBesideACourier().retry();
        pass(Duration.ofMillis(500));
        cluster.recoverFrom("n1");
        assertEquals(
                "booked",
                cluster.on("n1").workflows().handle(Scripted.class, "order").join(LIMIT));
        assertRetriedAfterTheCourier();
    }

    private void assertRetriedAfterTheCourier() {
        assertEquals(List.of("reserve", "book", "unbook", "reserve", "book"), bookings());
        assertRuns("notify", 1, 1);
        assertRuns("try1", 2, 1);
    }

    @Test
    void aRestartWaitsForAChildThatCompensates() throws Exception {
        var run = failedBesideACourier();
        run.restart();
        assertEquals("booked", run.join(LIMIT));
        assertEquals(List.of("reserve", "book", "unbook", "reserve", "book"), bookings());
        assertRuns("notify", 2, 2);
    }

    @Test
    void withoutItsFailedChildAnExecutionCanOnlyBeRetriedAnew() throws Exception {
        scripts.put("pay", this::saga);
        var run = failed((wf, work) -> wf.child(Scripted.class, "pay").join());
        workflows.execution("script", run.details().steps().getFirst().key()).delete();
        assertTrue(assertThrows(ServiceException.class, run::retry).getMessage().contains("anew"));
        assertEquals(
                1,
                workflows
                        .applyToAll(WorkflowSearch.Action.RETRY, WorkflowSearch.ALL, true, page -> {})
                        .refused());
        run.retryAnew(0);
        assertEquals("done", run.join(LIMIT));
        assertRuns("try1", 2, 2);
    }

    private static String cleansUp(Work work, String name, Runnable body) throws InterruptedException {
        try {
            body.run();
            return "";
        } finally {
            work.slow("stop " + name, 2000);
            work.a("delete " + name);
        }
    }

    @Test
    void aBulkCancellationReachesEachExecutionOnceAndParentsFirst() {
        scripts.put("machine", (wf, work) -> cleansUp(work, "machine", () -> wf.sleep(Duration.ofDays(1))));
        start("fleet", (wf, work) -> cleansUp(work, "fleet", wf.child(Scripted.class, "machine")::join));
        pass(SECOND);
        // The first page has only the child, and the pause lets it end before the next page.
        workflows.applyToAll(WorkflowSearch.Action.CANCEL, WorkflowSearch.ALL.withLimit(1), false, page -> {
            pass(SECOND);
            workflows.applyToPage(WorkflowSearch.Action.CANCEL, WorkflowSearch.ALL.withLimit(1), false);
            pass(Duration.ofSeconds(2));
        });
        pass(Duration.ofSeconds(5));
        assertRuns("delete machine", 1, 1);
        assertRuns("delete fleet", 1, 1);
        assertEquals(List.of(new WorkflowSearch.Count("script", WorkflowState.CANCELLED, 2)), workflows.counts());
    }

    @Test
    void theCancellationOfAParentDoesNotEndTheCleanupOfACancelledChild() {
        scripts.put("machine", (wf, work) -> cleansUp(work, "machine", () -> wf.sleep(Duration.ofDays(1))));
        var fleet =
                start("fleet", (wf, work) -> wf.child(Scripted.class, "machine").join());
        pass(SECOND);
        workflows.execution("script", fleet.details().steps().getFirst().key()).cancel();
        pass(SECOND);
        fleet.cancel();
        pass(Duration.ofSeconds(5));
        assertRuns("delete machine", 1, 1);
    }
}
