package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Retries, restarts and deletions by an operator. */
@Tag("slow")
class RepairTest extends JournalFixture {
    private volatile boolean partnerUp;

    /** Stands for an activity whose partner is down: both variants have the same name in the journal. */
    private void callPartner(Work work) {
        work.flaky(partnerUp ? 0 : 99);
    }

    private List<String> effectsExceptAttempts() {
        return effects.stream().filter(effect -> !effect.startsWith("try")).toList();
    }

    private WorkflowHandle<String> failed(String key, Script script) {
        WorkflowHandle<String> run = start(key, script);
        reach(run, WorkflowState.FAILED);
        partnerUp = true;
        return run;
    }

    @Test
    void aRetryRunsTheFailedStepUnderItsKeyAndNoEarlierOne() throws Exception {
        WorkflowHandle<String> run = failed("order", (wf, work) -> {
            work.a("charge");
            callPartner(work);
            return work.a("notify");
        });
        run.retry();
        assertEquals("notify", run.join(LIMIT));
        assertEquals(List.of("charge", "try1", "try2", "try3", "try1", "notify"), effects);
        assertEquals(keys.get(1), keys.get(3));
        assertEquals(keys.get(3), keys.get(4));

        WorkflowDetails.Step replaced = run.details().steps().getFirst();
        assertEquals(
                List.of(true, 1, 3),
                List.of(
                        replaced.replaced(),
                        replaced.entry().slot(),
                        replaced.failures().size()));
        assertEquals("", run.describe().failure());
    }

    @Test
    void aRetryStartsBeforeTheFirstStepThatWasUndone() throws Exception {
        WorkflowHandle<String> run = failed("order", (wf, work) -> {
            work.a("validate");
            wf.compensate(() -> {});
            work.a("charge");
            wf.compensate(() -> work.b("refund"));
            String by =
                    wf.receive("approval", String.class, Duration.ofSeconds(2)).orElse("nobody");
            callPartner(work);
            return by;
        });
        assertTrue(run.details().steps().getLast().compensation());
        run.retry(3);
        run.join(LIMIT);
        assertEquals(List.of("validate", "charge", "refund", "charge"), effectsExceptAttempts());
        assertEquals(
                4,
                keys.stream()
                        .filter(key -> !key.matches(".*:3(r1)?"))
                        .distinct()
                        .count());
    }

    @Test
    void aCompensationForTheNextStepLeavesEarlierOnesAlone() throws Exception {
        WorkflowHandle<String> run = failed("order", (wf, work) -> {
            work.a("mail");
            wf.compensateNext(() -> work.b("refund"));
            work.a("charge");
            callPartner(work);
            return "";
        });
        run.retry();
        run.join(LIMIT);
        assertEquals(List.of("mail", "charge", "refund", "charge"), effectsExceptAttempts());
    }

    @Test
    void aSignalOfAReplacedStepIsDeliveredAgainUnlessThatStepWasChosen() throws Exception {
        WorkflowHandle<String> run = start("order", (wf, work) -> {
            work.a("charge");
            String by = wf.receive("approval", String.class);
            if (!by.equals("bob")) {
                throw new WorkflowFailure("not by " + by);
            }
            return by;
        });
        run.signal("approval", "ann");
        reach(run, WorkflowState.FAILED);
        run.retry(0);
        assertEquals("not by ann", run.await(LIMIT).failure());
        run.retry(1);
        reach(run, WorkflowState.WAITING);
        run.signal("approval", "bob");
        assertEquals("bob", run.join(LIMIT));
        assertEquals(List.of("charge", "charge"), effects);
    }

    @Test
    void parallelStepsThatSucceededAndFailuresThatWereHandledDoNotRunAgain() throws Exception {
        WorkflowHandle<String> run = failed("order", (wf, work) -> {
            try {
                work.refuse();
            } catch (ActivityFailedException e) {
                work.a("fallback");
            }
            Task<Void> first = wf.start(() -> callPartner(work));
            Task<String> second = wf.start(() -> work.a("sibling"));
            first.join();
            return second.join();
        });
        run.retry();
        assertEquals("sibling", run.join(LIMIT));
        assertEquals(List.of("refuse", "fallback", "sibling"), effectsExceptAttempts());
    }

    @Test
    void aFailureOfTheCodeItselfRepeatsNoEffectUnlessItNamesItsCause() throws Exception {
        Script script = (wf, work) -> {
            try {
                callPartner(work);
                return "done";
            } catch (ActivityFailedException e) {
                work.a("apology " + wf.key());
                throw wf.key().equals("caused") ? new WorkflowFailure("gave up", e) : new WorkflowFailure("gave up");
            }
        };
        WorkflowHandle<String> plain = start("plain", script);
        reach(plain, WorkflowState.FAILED);
        WorkflowHandle<String> caused = failed("caused", script);
        caused.retry();
        assertEquals("done", caused.join(LIMIT));

        // The arguments of the failed step are part of the code that must still match.
        partnerUp = false;
        plain.retry();
        assertEquals(WorkflowState.FAILED, plain.await(LIMIT).state());
        assertEquals(List.of("apology plain", "apology caused"), effectsExceptAttempts());
    }

    @Test
    void aFailedChildContinuesBesideItsSibling() throws Exception {
        scripts.put("risky", (wf, work) -> {
            callPartner(work);
            return "shipped";
        });
        scripts.put("safe", (wf, work) -> work.a("label"));
        WorkflowHandle<String> run = failed("order", (wf, work) -> {
            Task<String> risky = wf.child(Scripted.class, "risky");
            Task<String> safe = wf.child(Scripted.class, "safe");
            return risky.join() + safe.join();
        });
        run.retry();
        assertEquals("shippedlabel", run.join(LIMIT));
        assertEquals(List.of("label"), effectsExceptAttempts());
    }

    @Test
    void aParkedExecutionIsRetriedAtItsCauseAndAFailedCompensationIsResumed() throws Exception {
        WorkflowHandle<String> wrapping = start("wrapping", (wf, work) -> {
            try {
                callPartner(work);
                return "done";
            } catch (ActivityFailedException e) {
                throw new IllegalStateException(e);
            }
        });
        WorkflowHandle<String> undoing = start("undoing", (wf, work) -> {
            work.a("charge");
            wf.compensate(() -> work.flaky(3));
            throw new WorkflowFailure("no");
        });
        reach(wrapping, WorkflowState.PARKED);
        reach(undoing, WorkflowState.PARKED);
        assertTrue(wrapping.details().stackTrace().contains("IllegalStateException"));
        partnerUp = true;
        wrapping.retry();
        assertEquals("done", wrapping.join(LIMIT));

        assertEquals(
                "MUSTER-0901",
                assertThrows(ServiceException.class, () -> undoing.retry(0)).code());
        undoing.retry();
        assertEquals(WorkflowState.FAILED, undoing.await(LIMIT).state());
        assertEquals(List.of("charge"), effectsExceptAttempts());
    }

    @Test
    void aRetrySurvivesARestartOfAllNodes() throws Exception {
        failed("order", (wf, work) -> {
            work.a("charge");
            callPartner(work);
            return wf.receive("end", String.class);
        });
        cluster.sim()
                .ids()
                .forEach(id -> cluster.sim().node(id).administration().snapshot("muster-shard-0", LIMIT));
        WorkflowHandle<String> run = restartAll("order");
        run.retry();
        reach(run, WorkflowState.WAITING);
        run = restartAll("order");
        run.signal("end", "end");
        assertEquals("end", run.join(LIMIT));
        assertEquals(List.of("charge"), effectsExceptAttempts());
    }

    @Test
    void aRestartRunsEverythingAgainAndADeletionFreesTheKey() throws Exception {
        WorkflowHandle<String> run = start("order", (wf, work) -> work.a("charge") + wf.receive("go", String.class));
        reach(run, WorkflowState.WAITING);
        assertEquals(
                "MUSTER-0901",
                assertThrows(ServiceException.class, run::restart).code());
        assertEquals(
                "MUSTER-0901", assertThrows(ServiceException.class, run::delete).code());
        assertEquals(
                "MUSTER-0901", assertThrows(ServiceException.class, run::retry).code());
        run.signal("go", "1", "key");
        assertEquals("charge1", run.join(LIMIT));

        run.restart();
        run.signal("go", "2", "key");
        assertEquals("charge2", run.join(LIMIT));
        assertEquals(2, Set.copyOf(keys).size());
        assertEquals(4, run.details().steps().size());

        run.delete();
        assertEquals(Optional.empty(), run.find());
        cluster.sim().converge();
        assertEquals(0, metric("muster_shard_bytes"));
        assertTrue(workflows.start(Scripted.class, "order", "order").created());
    }

    @Test
    void aBulkRetryCountsFirstAndThenTakesEachFailedExecutionOnce() {
        for (int i = 0; i < 7; i++) {
            start("order" + i, (wf, work) -> {
                callPartner(work);
                return "";
            });
        }
        start("other", (wf, work) -> wf.receive("never", String.class));
        pass(Duration.ofSeconds(6));
        partnerUp = true;
        WorkflowSearch search = WorkflowSearch.ALL.withLimit(3);
        WorkflowSearch.Progress dry = workflows.applyToAll(WorkflowSearch.Action.RETRY, search, true, progress -> {});
        assertEquals(
                List.of(7L, 0L, 7),
                List.of(dry.matched(), dry.changed(), dry.examples().size()));

        List<Long> reported = new ArrayList<>();
        workflows.applyToAll(WorkflowSearch.Action.RETRY, search, false, progress -> reported.add(progress.changed()));
        assertEquals(List.of(2L, 5L, 7L), reported);
        workflows.applyToAll(
                WorkflowSearch.Action.TERMINATE, search.withState(WorkflowState.WAITING), false, progress -> {});
        pass(SECOND);
        assertEquals(
                List.of(
                        new WorkflowSearch.Count("script", WorkflowState.COMPLETED, 7),
                        new WorkflowSearch.Count("script", WorkflowState.TERMINATED, 1)),
                workflows.counts());
    }

    @Test
    void anExportedHistoryReplaysWithTheSameCodeAndNotWithOther() throws Exception {
        WorkflowHandle<String> run = start("order", (wf, work) -> work.a("charge") + work.b("ship"));
        run.join(LIMIT);
        String history = run.export().replace("\n", "\r\n");
        assertEquals(Optional.empty(), workflows.verify(history));
        scripts.put("order", (wf, work) -> work.b("ship"));
        assertTrue(workflows.verify(history).orElseThrow().difference().contains("slot 0 records activity 'Work.a'"));
        assertThrows(IllegalArgumentException.class, () -> workflows.verify(history.substring(0, 90)));
        assertEquals(2, effects.size());
    }

    @Test
    void aRestartedExecutionTakesTheSignalOfItsStartAgain() throws Exception {
        start("other", (wf, work) -> "");
        scripts.put("cart", (wf, work) -> wf.receive("item", String.class));
        WorkflowHandle<String> run =
                workflows.signalWithStart(Scripted.class, "cart", "cart", "item", "pen", "k", StartOptions.DEFAULT);
        run.join(LIMIT);
        run.restart();
        run.signal("item", "pen", "k");
        assertEquals("pen", run.join(LIMIT));
    }
}
