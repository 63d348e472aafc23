package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which steps a retry runs again in code with tasks, races and children. */
@Tag("slow")
class RetryOfParallelStepsTest extends JournalFixture {
    private volatile boolean partnerUp;

    private void callPartner(Work work) {
        work.flaky(partnerUp ? 0 : 99);
    }

    private int count(String effect) {
        return Collections.frequency(effects, effect);
    }

    private WorkflowHandle<String> failed(Script script) {
        WorkflowHandle<String> run = start("order", script);
        reach(run, WorkflowState.FAILED);
        partnerUp = true;
        return run;
    }

    private static String retried(WorkflowHandle<String> run) throws Exception {
        run.retry();
        return run.join(LIMIT);
    }

    @Test
    void aCompensationAfterAJoinUndoesTheJoinedStep() throws Exception {
        retried(failed((wf, work) -> {
            Task<String> charge = wf.start(() -> work.a("charge"));
            work.a("check");
            work.a("pack");
            charge.join();
            wf.compensate(() -> work.b("refund"));
            callPartner(work);
            return "";
        }));
        assertEquals(List.of(2, 1), List.of(count("charge"), count("refund")));
    }

    @Test
    void aTaskThatWasCancelledBecauseOfTheFailureRunsAgain() throws Exception {
        assertEquals("done", retried(failed((wf, work) -> {
            Task<Void> pause = wf.timer(Duration.ofSeconds(20));
            try {
                callPartner(work);
                pause.join();
                return "done";
            } finally {
                pause.cancel();
            }
        })));
    }

    @Test
    void aChildThatWasCancelledBeforeTheFailureDoesNotRunAgain() throws Exception {
        scripts.put("offer", (wf, work) -> {
            work.a("offer");
            wf.compensate(() -> work.b("withdraw"));
            return wf.receive("never", String.class);
        });
        retried(failed((wf, work) -> {
            Task<String> offer = wf.child(Scripted.class, "offer");
            wf.sleep(SECOND);
            offer.cancel();
            callPartner(work);
            return "";
        }));
        pass(SECOND);
        assertEquals(1, count("offer"));
        assertEquals(2, workflows.search(WorkflowSearch.ALL).executions().size());
    }

    @Test
    void aRaceThatATimerHasWonIsRunAgain() throws Exception {
        assertEquals("done", retried(failed((wf, work) -> {
            Task<Void> call = wf.start(() -> callPartner(work));
            if (!wf.any(List.of(call, wf.timer(Duration.ofMillis(500)))).equals(call)) {
                throw new WorkflowFailure("too late");
            }
            return "done";
        })));
    }

    @Test
    void aHandledFailureBeforeADecisionBySignalDoesNotRunAgain() throws Exception {
        WorkflowHandle<String> run = start("order", (wf, work) -> {
            try {
                work.refuse();
            } catch (ActivityFailedException e) {
                wf.status("without a mail");
            }
            throw new WorkflowFailure(wf.receive("decision", String.class));
        });
        run.signal("decision", "rejected");
        reach(run, WorkflowState.FAILED);
        run.retry();
        assertEquals("rejected", run.await(LIMIT).failure());
        assertEquals(1, count("refuse"));
    }

    @Test
    void aChildThatCompletedAfterItsParentFailedKeepsItsResultAndACancelledOneRunsAgain() throws Exception {
        scripts.put("ship", (wf, work) -> {
            work.slow("ship", 3500);
            return "shipped";
        });
        scripts.put("wait", (wf, work) -> {
            wf.sleep(Duration.ofSeconds(10));
            return work.a("waited");
        });
        assertEquals("shippedwaited", retried(failed((wf, work) -> {
            Task<String> ship = wf.child(Scripted.class, "ship");
            Task<String> wait = wf.child(Scripted.class, "wait");
            callPartner(work);
            return ship.join() + wait.join();
        })));
        assertEquals(List.of(1, 1), List.of(count("ship"), count("waited")));
    }

    @Test
    void anActivityInFlightKeepsItsKeyWhenAParkedExecutionIsRetriedFromALaterStep() throws Exception {
        Script order = (wf, work) -> {
            Task<Void> charge = wf.start(() -> work.slow("charge", 3500));
            work.a("check");
            charge.join();
            return "done";
        };
        start("order", order);
        pass(SECOND);
        scripts.put("order", (wf, work) -> {
            throw new IllegalStateException("a faulty deployment");
        });
        WorkflowHandle<String> again = restartAll("order");
        reach(again, WorkflowState.PARKED);
        scripts.put("order", order);
        again.retry(1);
        assertEquals("done", again.join(LIMIT));
        String firstKey = keys.get(effects.indexOf("check"));
        assertEquals(firstKey.substring(0, firstKey.length() - 1) + "0", keys.get(effects.lastIndexOf("charge")));
    }

    @Test
    void aBulkRetryLeavesAFailedChildToItsParent() throws Exception {
        scripts.put("ship", (wf, work) -> {
            callPartner(work);
            return work.a("ship");
        });
        WorkflowHandle<String> run = failed((wf, work) -> {
            work.a("charge");
            wf.compensate(() -> work.b("refund"));
            return wf.child(Scripted.class, "ship").join();
        });
        WorkflowInfo child = workflows.search(WorkflowSearch.ALL).executions().stream()
                .filter(info -> !info.key().equals("order"))
                .findFirst()
                .orElseThrow();
        assertThrows(ServiceException.class, workflows.execution(child.type(), child.key())::retry);
        WorkflowSearch.Progress progress =
                workflows.applyToAll(WorkflowSearch.Action.RETRY, WorkflowSearch.ALL, false, each -> {});
        assertEquals("ship", run.join(LIMIT));
        assertEquals(1, count("ship"));
        assertTrue(progress.examples().getFirst().contains("retry its parent"), progress::toString);
    }
}
