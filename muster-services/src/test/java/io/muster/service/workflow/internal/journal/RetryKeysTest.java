package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.service.workflow.ActivityContext;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.ActivityOptions;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One effect has one key, and a retry keeps the progress that no compensation has undone. */
@Tag("slow")
class RetryKeysTest extends RetryFixture {
    @Test
    void onlyAnUndoneStepGetsANewKey() throws Exception {
        var run = failed(this::saga);
        assertEquals(List.of("Work.a anew", "Work.flaky"), names(run.previewRetry()));
        run.retry();
        assertEquals("done", run.join(LIMIT));
        assertRuns("reserve", 2, 2);
        assertRuns("mail", 1, 1);
        assertRuns("try1", 2, 1);
    }

    @Test
    void aStepWhoseUncheckedArgumentsVaryKeepsItsOutcome() throws Exception {
        var run = failed((wf, work) -> {
            work.a("reserve");
            wf.compensate(() -> work.b("release"));
            work.note("effects so far: " + effects.size());
            charge(work);
            return "done";
        });
        run.retry();
        assertEquals("done", run.join(LIMIT));
        assertEquals(1, metric("muster_activity_attempts_total{activity=\"Work.note\""));
    }

    @Test
    @Tag("deep")
    void keysOutliveARetryThatFailsEarlierAndARestartOfAllNodes() throws Exception {
        WorkflowHandle<String> run = failed((wf, work) -> {
            work.a("reserve");
            wf.compensate(() -> work.b("release"));
            if (!wf.receive("stock", String.class, SECOND).isPresent() && partnerUp) {
                throw new WorkflowFailure("no stock");
            }
            charge(work);
            return "done";
        });
        run.retry();
        assertEquals("no stock", run.await(LIMIT).failure());
        cluster.sim()
                .ids()
                .forEach(id -> cluster.sim().node(id).administration().snapshot("muster-shard-0", LIMIT));
        run = restartAll("order");
        run.retry();
        run.signal("stock", "");
        assertEquals("done", run.join(LIMIT));
        assertRuns("try1", 2, 1);
        assertRuns("reserve", 3, 3);
        assertRuns("release", 2, 2);
        run.delete();
        cluster.sim().converge();
        assertEquals(0, metric("muster_shard_bytes"));
    }

    @Test
    void aFailedStepThatWasUndoneGetsANewKey() throws Exception {
        var run = failed((wf, work) -> {
            work.a("reserve");
            wf.compensate(() -> work.b("release"));
            wf.compensateNext(() -> work.b("refund"));
            charge(work);
            return "";
        });
        run.retry();
        run.join(LIMIT);
        assertRuns("try1", 2, 2);
    }

    @Test
    void aCompensationDoesNotUndoATaskThatRunsBesideItsStep() throws Exception {
        var run = failed((wf, work) -> {
            Task<Void> charge = wf.start(() -> charge(work));
            work.a("reserve");
            wf.compensate(() -> work.b("release"));
            charge.join();
            return "";
        });
        run.retry();
        run.join(LIMIT);
        assertRuns("try1", 2, 1);
        assertRuns("reserve", 2, 2);
    }

    @Test
    void aStepInThePlaceOfACatchBlockIsAnotherEffect() throws Exception {
        var run = failed((wf, work) -> {
            try {
                charge(work);
            } catch (ActivityFailedException e) {
                work.a("unpaid");
                throw e;
            }
            return work.a("paid");
        });
        run.retry();
        assertEquals("paid", run.join(LIMIT));
        assertNotEquals(keys.get(effects.indexOf("unpaid")), keys.get(effects.indexOf("paid")));
    }

    @Test
    void aHandledFailureStandsAndAStepWithOtherArgumentsKeepsItsKey() throws Exception {
        var run = failed((wf, work) -> {
            String id = work.draw("id");
            wf.compensate(() -> work.b("release"));
            try {
                work.refuse();
            } catch (ActivityFailedException e) {
                work.b("fallback");
            }
            String label = work.a(id);
            charge(work);
            return label;
        });
        run.retry();
        assertEquals("id1", run.join(LIMIT));
        assertRuns("refuse", 1, 1);
        assertRuns("fallback", 1, 1);
        assertEquals(keys.get(effects.indexOf("id0")), keys.get(effects.indexOf("id1")));
    }

    @Test
    void aChosenSlotRenewsWhatHasSucceededAndOnlyARetryAnewRenewsTheRest() throws Exception {
        var run = failed(this::saga);
        partnerUp = false;
        assertEquals(List.of("Work.a anew", "Work.b anew", "Work.flaky"), names(run.previewRetry(1, false)));
        run.retry(1);
        reach(run, WorkflowState.FAILED);
        assertRuns("mail", 2, 2);
        assertRuns("try1", 2, 1);
        partnerUp = true;
        assertEquals(List.of("Work.a anew", "Work.flaky anew"), names(run.previewRetry(2, true)));
        run.retryAnew(2);
        run.join(LIMIT);
        assertRuns("mail", 2, 2);
        assertRuns("try1", 3, 2);
    }

    @Test
    @Tag("deep")
    void oneRetryRepairsHundredsOfFailedSteps() throws Exception {
        var run = failed((wf, work) -> {
            int failures = 0;
            for (Task<Void> task : IntStream.range(0, 600)
                    .mapToObj(i -> wf.start(() -> charge(work)))
                    .toList()) {
                try {
                    task.join();
                } catch (ActivityFailedException e) {
                    failures++;
                }
            }
            if (failures > 0) {
                throw new WorkflowFailure(failures + " have failed");
            }
            return "done";
        });
        assertEquals(600, run.previewRetry().size());
        run.retry();
        assertEquals("done", run.join(LIMIT));
        assertRuns("try1", 1200, 600);
    }

    interface Copier {
        int copy();
    }

    record Copying(Copier copier) implements WorkflowCode<String, Integer> {
        @Override
        public Integer run(String input, WorkflowContext wf) {
            return copier.copy();
        }
    }

    @Test
    void aFailedActivityContinuesFromItsCheckpoint() throws Exception {
        deployment = services -> {
            ActivityContext step = services.workflowRegistry().activityContext();
            Copier copier = services.workflowRegistry()
                    .activities(
                            Copier.class,
                            () -> {
                                if (!partnerUp) {
                                    step.heartbeat(7);
                                    throw new WorkflowFailure("the disk is full");
                                }
                                return step.checkpoint(Integer.class).orElse(0);
                            },
                            name -> ActivityOptions.DEFAULT);
            services.workflowRegistry()
                    .register(Copying.class, WorkflowOptions.named("copying"), () -> new Copying(copier));
        };
        WorkflowHandle<Integer> run = open().start(Copying.class, "k", "");
        reach(run, WorkflowState.FAILED);
        partnerUp = true;
        run.retry();
        assertEquals(7, run.join(LIMIT));
    }

    @Test
    void aCompensationKeepsItsKeyThroughACrashAParkingAndACancellation() {
        Function<Boolean, Script> transfer = buggy -> (wf, work) -> {
            work.a("debit");
            wf.compensate(() -> work.slow("refund", 3500));
            if (buggy) {
                throw new IllegalStateException("a faulty deployment");
            }
            work.refuse();
            return "";
        };
        start("order", transfer.apply(false));
        pass(SECOND);
        scripts.put("order", transfer.apply(true));
        WorkflowHandle<String> run = restartAll("order");
        reach(run, WorkflowState.PARKED);
        run.cancel();
        reach(run, WorkflowState.CANCELLED);
        assertEquals(run.describe().runId() + ":2", keys.get(effects.indexOf("refund")));
    }
}
