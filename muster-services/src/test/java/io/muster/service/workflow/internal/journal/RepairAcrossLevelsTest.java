package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.sharding.internal.ShardLevels;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.journal.replay.ReplaySteps;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repairs during a rolling restart, and of executions that have failed at command level 3. */
@Tag("slow")
class RepairAcrossLevelsTest extends RetryFixture {
    private void holdAtLevel3() {
        memberAbsent = true;
        workflows = open();
        ShardLevels.raise(cluster.on("n1").node(), 0, 3);
        pass(Duration.ofSeconds(2));
        assertEquals(2 * 3, metric("muster_shard_level"));
    }

    private void finishUpgrade() {
        cluster.sim().restart("n3");
        pass(Duration.ofSeconds(5));
        assertEquals(3 * 8, metric("muster_shard_level"));
    }

    @Test
    void aRetryThatWouldChangeAKeyWaitsForTheUpgradeAndThenKeepsIt() throws Exception {
        holdAtLevel3();
        scripts.put("pay", this::saga);
        var run = failed((wf, work) -> {
            work.a("hold");
            wf.compensate(() -> work.b("let go"));
            work.b("greet");
            wf.sleep(SECOND);
            return wf.child(Scripted.class, "pay").join();
        });
        assertEquals(
                "MUSTER-0871", assertThrows(ServiceException.class, run::retry).code());
        finishUpgrade();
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
    void aRetryBelowLevel4IsRefusedIfItWouldChangeAKey() {
        holdAtLevel3();
        var run = failed((wf, work) -> {
            charge(work);
            return "";
        });
        assertEquals(
                "MUSTER-0871", assertThrows(ServiceException.class, run::retry).code());
        assertEquals(WorkflowState.FAILED, run.describe().state());
    }

    @Test
    void aRetryAnewAtLevel3ReplaysWithTheSameKeysAfterTheUpgrade() throws Exception {
        holdAtLevel3();
        var run = failed((wf, work) -> {
            charge(work);
            return wf.receive("end", String.class);
        });
        run.retryAnew(0);
        reach(run, WorkflowState.WAITING);
        finishUpgrade();
        run = restartAll("order");
        assertEquals(
                run.describe().runId() + ":0r1", run.details().steps().get(1).key());
        run.signal("end", "end");
        assertEquals("end", run.join(LIMIT));
        assertRuns("try1", 2, 2);
    }

    @Test
    void withoutTheCodeThatHasCompensatedTheOperatorChoosesTheStep() throws Exception {
        holdAtLevel3();
        var run = failed(this::saga);
        finishUpgrade();
        scripts.put("order", (wf, work) -> work.a("reserve") + work.a("other"));
        assertTrue(assertThrows(ServiceException.class, run::retry).getMessage().contains("from a chosen step"));
        assertEquals(List.of("Work.a anew", "Work.b anew", "Work.flaky"), names(run.previewRetry(0, false)));
    }

    @Test
    void aBulkCancellationAtLevel3LeavesAChildToItsParent() {
        holdAtLevel3();
        scripts.put("child", (wf, work) -> wf.receive("never", String.class));
        start("order", (wf, work) -> wf.child(Scripted.class, "child").join());
        pass(SECOND);
        var progress = workflows.applyToAll(WorkflowSearch.Action.CANCEL, WorkflowSearch.ALL, false, page -> {});
        assertEquals(List.of(1L, 1L), List.of(progress.changed(), progress.refused()));
        pass(SECOND);
        assertEquals(List.of(new WorkflowSearch.Count("script", WorkflowState.CANCELLED, 2)), workflows.counts());
    }

    /** Returns an execution that has handled a failed step, and that changed code has parked and a caller cancelled. */
    private WorkflowHandle<String> cancelledAfterAFailure(Runnable beforeTheDeployment) {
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
        beforeTheDeployment.run();
        version++;
        scripts.put("order", (wf, work) -> {
            work.a("reserve");
            wf.compensate(() -> work.b("release"));
            return work.a("other");
        });
        run = restartAll("order");
        run.cancel();
        pass(Duration.ofSeconds(2));
        return run;
    }

    @Test
    void aCancellationDoesNotCutOffACompensationThatLevel3MayHaveBegun() {
        holdAtLevel3();
        var info = cancelledAfterAFailure(this::finishUpgrade).describe();
        assertEquals(WorkflowState.PARKED, info.state());
        assertTrue(info.failure().startsWith(ReplaySteps.CANCELLATION_REFUSED), info.failure());
        assertRuns("release", 0, 0);
    }

    @Test
    void aCancellationCutsOffCodeThatFailedAtLevel4() {
        workflows = open();
        assertEquals(
                WorkflowState.CANCELLED,
                cancelledAfterAFailure(() -> {}).describe().state());
        assertRuns("release", 1, 1);
    }
}
