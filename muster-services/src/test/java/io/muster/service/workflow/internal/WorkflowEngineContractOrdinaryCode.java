package io.muster.service.workflow.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Formerly;
import io.muster.ServiceException;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowExecution;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowState;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The part of the contract about everyday mistakes and idioms: races, catch clauses, wrong signals, cancellations. */
public abstract class WorkflowEngineContractOrdinaryCode extends WorkflowEngineContractFixture {
    public record Approval(String by) {}

    public record Rejection(String by) {}

    @Formerly("Approval")
    public record Consent(String by) {}

    private static List<String> steps(WorkflowExecution run) {
        return run.history().stream()
                .map(step -> step.kind() + " " + step.outcome())
                .toList();
    }

    private static String trace(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    private void until(BooleanSupplier condition) {
        for (int i = 0; i < 600 && !condition.getAsBoolean(); i++) {
            pass(Duration.ofMillis(100));
        }
        assertTrue(condition.getAsBoolean());
    }

    @Test
    void verifyFindsOtherArgumentsOfTheSameCodeUnlessTheActivityOptsOut() {
        AtomicReference<String> note = new AtomicReference<>("one");
        AtomicReference<String> payee = new AtomicReference<>("ann");
        AtomicReference<String> child = new AtomicReference<>("first");
        scripts.put("first", (wf, work) -> "");
        var run = start("arguments", (wf, work) -> {
            work.note(note.get());
            work.a(payee.get());
            wf.child(Scripted.class, child.get()).join();
            return wf.receive("go", String.class);
        });
        until(() -> run.describe().waitingFor().contains("'go'"));
        note.set("two");
        assertEquals(List.of(), workflows.verify());
        child.set("second");
        until(() -> !workflows.verify().isEmpty());
        assertTrue(workflows.verify().getFirst().difference().contains("with (first), but the code passes (second)"));
        payee.set("bob");
        WorkflowMismatch found = workflows.verify().getFirst();
        assertTrue(found.difference().contains("with (ann), but the code passes (bob)"), found::toString);
        assertFalse(found.warning());
    }

    @Test
    void theNearestCatchClauseDecidesWhichExceptionTheCodeGets() throws Exception {
        var run = start("catch", (wf, work) -> {
            List<String> seen = new ArrayList<>();
            try {
                work.charge(5);
            } catch (Declined e) {
                seen.add(e.getMessage() + " " + e.missing);
            } catch (ActivityFailedException e) {
                seen.add("the wrong clause");
            }
            try {
                try {
                    work.charge(5);
                } catch (ActivityFailedException e) {
                    seen.add(e.failureType().replaceAll(".*[$]", ""));
                }
            } catch (Declined e) {
                seen.add("the outer clause");
            }
            try {
                work.charge(5);
            } catch (Exception e) {
                seen.add(e.getClass().getSimpleName());
            }
            try {
                wf.start(() -> work.flaky(9)).join();
            } catch (IllegalStateException e) {
                seen.add(e.getMessage());
            }
            wf.sleep(Duration.ofSeconds(2));
            return seen.toString();
        });
        assertEquals("[no funds 4, Declined, ActivityFailedException, not yet]", run.join(LIMIT));
    }

    @Test
    void anActivitysExceptionThatTheCodeWrapsFailsTheExecution() {
        var run = start("rethrow", (wf, work) -> {
            try {
                return "" + work.flaky(9);
            } catch (IllegalStateException e) {
                work.a("seen");
                throw new IllegalArgumentException(e);
            }
        });
        assertTrue(reach(run, WorkflowState.FAILED).failure().contains("activity 'Work.flaky' failed"));
        assertEquals("seen", effects.getLast());
    }

    @Test
    void aFailureKeepsItsCausesAndItsLineThroughAParent() {
        scripts.put("broken", (wf, work) -> {
            try {
                return work.charge(1);
            } catch (ActivityFailedException e) {
                throw new WorkflowFailure("unpaid", e);
            }
        });
        var run =
                start("causes", (wf, work) -> wf.child(Scripted.class, "broken").join());
        String trace = trace(assertThrows(WorkflowFailedException.class, () -> run.join(LIMIT)));
        assertTrue(trace.contains("Caused by: " + Declined.class.getName() + ": no funds"), trace);
        assertTrue(trace.contains("Worker.charge(WorkflowEngineContractFixture.java:"), trace);
        assertFalse(trace.substring(trace.indexOf("Caused by")).contains("reflect"), trace);
    }

    @Test
    void aSuccessfulRetryClearsTheFailure() {
        var run = start("retried", (wf, work) -> work.flaky(1) + wf.receive("go", String.class));
        until(() -> run.describe().waitingFor().contains("'go'"));
        assertEquals("", run.describe().failure());
    }

    @Test
    void aSignalOfAnotherTypeIsSetAsideAndARenameIsHonored() throws Exception {
        var run = start(
                "types",
                (wf, work) -> wf.receive("ok", Approval.class).by()
                        + wf.receive("ok", Consent.class).by()
                        + wf.receive("ok", Approval.class).by()
                        + wf.receive("cents", Long.class)
                        + wf.receive("count", Integer.class));
        run.signal("ok", new Rejection("bob"));
        run.signal("ok", "ann");
        run.signal("ok", new Approval("a"));
        run.signal("ok", new Approval("b"));
        run.signal("ok", new Consent("c"));
        run.signal("cents", 5);
        run.signal("count", Long.MAX_VALUE);
        run.signal("count", 6L);
        assertEquals("abc56", run.join(LIMIT));
        assertEquals(
                List.of("SIGNAL FAILED", "SIGNAL FAILED", "SIGNAL OK"),
                steps(run).subList(0, 3));
        assertTrue(run.history().getFirst().failure().contains("Rejection"));
    }

    @Test
    void signalsOfAnotherTypeDoNotExtendTheWait() throws Exception {
        var run = start("limit", (wf, work) -> {
            Instant before = wf.now();
            boolean approved =
                    wf.receive("ok", Approval.class, Duration.ofSeconds(6)).isPresent();
            return approved + " " + (Duration.between(before, wf.now()).toSeconds() < 9);
        });
        reach(run, WorkflowState.WAITING);
        pass(Duration.ofSeconds(4));
        run.signal("ok", "ann");
        assertEquals("false true", run.join(LIMIT));
    }

    @Test
    void everyAcceptedSignalReachesCodeThatDrainsItsSignals() throws Exception {
        for (int round = 0; round < 12; round++) {
            var run = start("drain" + round, (wf, work) -> {
                int count = wf.receive("item", Integer.class);
                while (wf.receive("item", Integer.class, Duration.ZERO).isPresent()) {
                    count++;
                }
                return "" + count;
            });
            int accepted = 0;
            try {
                for (; accepted < 10; accepted++) {
                    run.signal("item", 1);
                    pass(Duration.ofMillis(round));
                }
            } catch (ServiceException closed) {
                assertEquals("MUSTER-0882", closed.code());
            }
            assertEquals("" + accepted, run.join(LIMIT));
        }
    }

    @Test
    void signalsThatWereNeverReadStayVisible() throws Exception {
        var run = start("unread", (wf, work) -> wf.receive("go", String.class));
        run.signal("item", 1);
        run.signal("item", 2);
        run.signal("go", "");
        run.join(LIMIT);
        assertEquals("unread signals: 'item' (2)", run.describe().waitingFor());
    }

    @Test
    void theLoserOfARaceStopsRetryingAndAStartedActivityDoesNot() throws Exception {
        var run = start("race", (wf, work) -> {
            wf.start(() -> work.flaky(2));
            Task<Void> quote = wf.start(work::down);
            return wf.any(quote, wf.timer(Duration.ofMillis(500))).equals(quote) ? "quote" : "list price";
        });
        assertEquals("list price", run.join(LIMIT));
        assertTrue(effects.contains("try3"));
        assertTrue(effects.stream().filter("down"::equals).count() <= 2, effects::toString);
        assertTrue(run.history().get(1).failure().endsWith("caused by java.io.IOException: ledger is down"));
    }

    @Test
    void failingCodeEndsAllRetries() {
        var run = start("gives up", (wf, work) -> {
            wf.compensate(() -> work.a("undo"));
            wf.start(work::down);
            throw new WorkflowFailure("no quote");
        });
        reach(run, WorkflowState.FAILED);
        assertEquals(List.of("down", "undo"), effects);
    }

    @Test
    void aCancelledTaskEndsAndItsExecutionContinues() throws Exception {
        scripts.put("endless", (wf, work) -> wf.receive("never", String.class));
        var run = start("tasks", (wf, work) -> {
            List<Task<?>> tasks = List.of(
                    wf.start(work::down),
                    wf.timer(Duration.ofDays(1)),
                    wf.child(Scripted.class, "endless"),
                    wf.start(() -> work.a("done")));
            tasks.forEach(Task::cancel);
            List<String> seen = new ArrayList<>();
            for (Task<?> task : tasks) {
                try {
                    seen.add("" + task.join());
                } catch (WorkflowFailure e) {
                    seen.add(e.getClass().getSimpleName());
                }
            }
            wf.sleep(Duration.ofSeconds(3));
            return seen.toString();
        });
        assertEquals("[TaskCancelledException, TaskCancelledException, ChildFailedException, done]", run.join(LIMIT));
        assertEquals(List.of("done", "down"), effects.stream().sorted().toList());
    }

    @Test
    void eachNewCancellationIsDelivered() {
        var run = start("stubborn", (wf, work) -> {
            for (int round = 1; round <= 2; round++) {
                try {
                    wf.sleep(Duration.ofDays(1));
                } catch (Exception e) {
                    work.a("caught " + round);
                }
            }
            return wf.receive("never", String.class);
        });
        for (int round = 0; round < 3; round++) {
            int caught = round;
            until(() -> effects.size() == caught && run.describe().state() == WorkflowState.WAITING);
            run.cancel();
        }
        reach(run, WorkflowState.CANCELLED);
        assertEquals(List.of("caught 1", "caught 2"), effects);
    }

    @Test
    void aChildThatCleansUpIsNotCancelledAgainByTheEndOfItsParent() {
        scripts.put("tidy", (wf, work) -> {
            try {
                return wf.receive("never", String.class);
            } finally {
                wf.sleep(Duration.ofSeconds(3));
                work.a("cleaned");
            }
        });
        var run = start("parent", (wf, work) -> {
            wf.child(Scripted.class, "tidy");
            return wf.receive("never", String.class);
        });
        reach(run, WorkflowState.WAITING);
        pass(Duration.ofSeconds(2));
        run.cancel();
        until(() -> effects.contains("cleaned"));
    }

    @Test
    void aCancellationAfterTheCodeHasReturnedCompensatesAcrossReplays() {
        var run = start("returned", (wf, work) -> {
            wf.compensate(() -> work.a("last"));
            wf.compensate(() -> wf.sleep(Duration.ofSeconds(3)));
            wf.compensate(() -> work.b("first"));
            wf.start(work::down);
            return "";
        });
        reach(run, WorkflowState.WAITING);
        run.cancel();
        reach(run, WorkflowState.CANCELLED);
        assertEquals(List.of("first", "last"), effects.subList(effects.size() - 2, effects.size()));
    }

    @Test
    void cancellingAParkedExecutionRunsItsCompensationsOnce() {
        var run = start("parked", (wf, work) -> {
            work.a("charge");
            wf.compensate(() -> work.a("refund"));
            wf.compensate(() -> wf.sleep(Duration.ofSeconds(2)));
            wf.compensate(() -> work.a("release"));
            return "" + Integer.parseInt("twelve");
        });
        reach(run, WorkflowState.PARKED);
        run.cancel();
        reach(run, WorkflowState.CANCELLED);
        assertEquals(List.of("charge", "release", "refund"), effects);
    }

    @Test
    void aBulkStartReportsTheOutcomeOfEachKey() throws Exception {
        start("same", (wf, work) -> wf.key()).join(LIMIT);
        start("other", (wf, work) -> wf.key()).join(LIMIT);
        assertEquals(
                Map.of("new", StartOutcome.CREATED, "same", StartOutcome.EXISTS, "other", StartOutcome.CONFLICT),
                workflows.startAll(Scripted.class, Map.of("new", "same", "same", "same", "other", "same")));
        assertEquals("new", workflows.handle(Scripted.class, "new").join(LIMIT));
    }

    @Test
    void theResultOfAPureStepIsRecorded() throws Exception {
        var run = start("pure", (wf, work) -> {
            String value = work.draw(work.draw("x"));
            wf.sleep(Duration.ofSeconds(2));
            return value;
        });
        assertEquals("x01", run.join(LIMIT));
    }
}
