package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.journal.replay.ReplaySteps;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repairs of executions that have failed at command level 3. */
@Tag("slow")
class RepairAcrossLevelsTest extends RetryFixture {
    @Test
    void aRetryKeepsTheKeysOfLevel3() throws Exception {
        scripts.put("pay", this::saga);
        var run = restored("level3-failed-child", "order", (wf, work) -> {
            work.a("hold");
            wf.compensate(() -> work.b("let go"));
            work.b("greet");
            wf.sleep(SECOND);
            return wf.child(Scripted.class, "pay").join();
        });
        // The retry replays the failed code, which must pass the recorded arguments.
        partnerUp = false;
        run.retry();
        partnerUp = true;
        assertEquals("done", run.join(LIMIT));
        assertRuns("hold", 2, 2);
        assertRuns("greet", 1, 1);
        assertRuns("reserve", 2, 2);
        assertRuns("mail", 1, 1);
        assertRuns("try1", 2, 1);
    }

    @Test
    void aRetryAnewAtLevel3ReplaysWithTheSameKeysAfterTheUpgrade() throws Exception {
        partnerUp = true;
        var run = restored("level3-retried", "order", (wf, work) -> {
            charge(work);
            return wf.receive("end", String.class);
        });
        assertEquals(
                run.describe().runId() + ":0r1", run.details().steps().get(1).key());
        run.signal("end", "end");
        assertEquals("end", run.join(LIMIT));
        assertRuns("try1", 2, 2);
    }

    @Test
    void withoutTheCodeThatHasCompensatedTheOperatorChoosesTheStep() throws Exception {
        var run = restored("level3-failed", "order", (wf, work) -> work.a("reserve") + work.a("other"));
        assertTrue(assertThrows(ServiceException.class, run::retry).getMessage().contains("from a chosen step"));
        assertEquals(List.of("Work.a anew", "Work.b anew", "Work.flaky"), names(run.previewRetry(0, false)));
    }

    private static String changedCode(WorkflowContext wf, Work work) {
        work.a("reserve");
        wf.compensate(() -> work.b("release"));
        return work.a("other");
    }

    @Test
    void aCancellationDoesNotCutOffACompensationThatLevel3MayHaveBegun() {
        version++;
        // The execution is that of the next test, parked before its code has changed.
        var run = restored("level3-parked", "order", RepairAcrossLevelsTest::changedCode);
        run.cancel();
        pass(Duration.ofSeconds(2));
        var info = run.describe();
        assertEquals(WorkflowState.PARKED, info.state());
        assertTrue(info.failure().startsWith(ReplaySteps.CANCELLATION_REFUSED), info.failure());
        assertRuns("release", 0, 0);
    }

    @Test
    void aCancellationCutsOffCodeThatFailedAtLevel4() {
        WorkflowHandle<String> run = start("order", (wf, work) -> {
            work.a("reserve");
            try {
                charge(work);
            } catch (ActivityFailedException e) {
                throw new IllegalStateException("the journal ends here, as it does during a first compensation", e);
            }
            return "";
        });
        reach(run, WorkflowState.PARKED);
        version++;
        scripts.put("order", RepairAcrossLevelsTest::changedCode);
        run = restartAll("order");
        run.cancel();
        pass(Duration.ofSeconds(2));
        assertEquals(WorkflowState.CANCELLED, run.describe().state());
        assertRuns("release", 1, 1);
    }
}
