package io.muster.service.workflow.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Sensitive;
import io.muster.ServiceException;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.ChildFailedException;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailedException;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** What every workflow engine must do. A subclass provides the engine; no test knows how it stores or runs code. */
public abstract class WorkflowEngineContract extends WorkflowEngineContractOrdinaryCode {
    private static String code(org.junit.jupiter.api.function.Executable call) {
        return assertThrows(ServiceException.class, call).code();
    }

    @Test
    void aReplayRepeatsNoStepAndSeesTheSameValues() throws Exception {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        var run = start("k", (wf, work) -> {
            String first = work.a("1");
            Instant before = wf.now();
            seen.add(before + "/" + wf.random().nextLong() + "/" + wf.runId());
            wf.status("sleeping");
            try {
                wf.sleep(Duration.ofSeconds(3));
            } finally {
                work.b("finally");
            }
            return first + wf.key() + !wf.now().isBefore(before.plusSeconds(3));
        });
        assertEquals("sleeping", reach(run, WorkflowState.WAITING).status());
        assertEquals(Optional.empty(), run.poll());
        assertEquals("1ktrue", run.join(LIMIT));
        assertEquals(List.of("1", "finally"), effects);
        assertEquals(1, seen.size());
        assertEquals(
                List.of("ACTIVITY Work.a OK", "TIMER  OK", "ACTIVITY Work.b OK"),
                run.history().stream()
                        .map(step -> step.kind() + " " + step.name() + " " + step.outcome())
                        .toList());
        assertEquals(run.runId(), workflows.start(Scripted.class, "k", "k").runId());
        assertEquals("MUSTER-0881", code(() -> workflows.start(Scripted.class, "k", "other")));
        assertEquals("MUSTER-0882", code(run::cancel));
        assertEquals("MUSTER-0880", code(workflows.execution("script", "absent")::describe));
        assertEquals("MUSTER-0884", code(() -> workflows.start(Scripted.class, "large", "x".repeat(300_000))));
        assertEquals(
                workflows
                        .start(Scripted.class, workflows.keyOf(Scripted.class, "k"), "k")
                        .runId(),
                workflows
                        .start(Scripted.class, workflows.keyOf(Scripted.class, "k"), "k")
                        .runId());
    }

    @Test
    void retriesKeepTheirKeyAndAFailureCompensatesInReverse() throws Exception {
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.a("undo1"));
            Instant before = wf.now();
            work.flaky(2);
            work.a("waited " + Duration.between(before, wf.now()).toSeconds());
            wf.compensate(() -> work.a("undo2"));
            try {
                work.slow("never", 30_000);
            } catch (ActivityFailedException e) {
                work.a(e.failureType());
            }
            wf.start(() -> work.slow("started", 500));
            work.refuse();
            return "unreachable";
        });
        assertEquals(
                WorkflowState.FAILED,
                assertThrows(WorkflowFailedException.class, () -> run.join(LIMIT))
                        .state());
        assertEquals(
                "try1 try2 try3 waited 3 java.util.concurrent.TimeoutException refuse started undo2 undo1",
                String.join(" ", effects));
        assertEquals(1, Set.copyOf(keys.subList(0, 3)).size());
        assertEquals(7, Set.copyOf(keys).size());
    }

    @Test
    void signalsAreBufferedInOrderAndSentOnceForAKey() throws Exception {
        var run = start("k", (wf, work) -> {
            Decision decision = wf.receive("go", Decision.class);
            return decision
                    + wf.receive("s", String.class)
                    + wf.receive("s", String.class)
                    + wf.receive("s", String.class, SECOND).orElse("-");
        });
        run.signal("s", "a", "key");
        run.signal("s", "a", "key");
        run.signal("s", "b");
        run.signal("go", new Approve("ann"));
        assertEquals("Approve[by=ann]ab-", run.join(LIMIT));
        assertEquals("MUSTER-0882", code(() -> run.signal("s", "late")));
    }

    @Test
    void tasksAndChildrenRunInParallel() throws Exception {
        scripts.put("child", (wf, work) -> work.a("child"));
        scripts.put("failing", (wf, work) -> {
            throw new IOException("broken");
        });
        var run = start("k", (wf, work) -> {
            Task<Void> slow = wf.start(() -> work.slow("slow", 3000));
            Task<Void> timer = wf.timer(SECOND);
            boolean timerWon = wf.any(slow, timer).equals(timer);
            Task<Integer> flaky = wf.start(() -> work.flaky(1));
            String child = wf.child(Scripted.class, "child").join();
            wf.sleep(Duration.ofSeconds(4));
            try {
                return wf.child(Scripted.class, "failing").join();
            } catch (ChildFailedException e) {
                return timerWon + " " + flaky.join() + " " + child + " " + e.state();
            }
        });
        assertEquals("true 2 child FAILED", run.join(LIMIT));
        assertEquals(
                List.of("child", "slow", "try1", "try2"),
                effects.stream().sorted().toList());
    }

    @Test
    void aCancellationEndsWaitsAndBackOffsAndReachesChildren() {
        scripts.put("child", (wf, work) -> {
            wf.compensate(() -> work.a("child undone"));
            return wf.receive("never", String.class);
        });
        var parent =
                start("parent", (wf, work) -> wf.child(Scripted.class, "child").join());
        reach(parent, WorkflowState.WAITING);
        pass(SECOND);
        parent.cancel();
        reach(parent, WorkflowState.CANCELLED);
        pass(SECOND);
        var retrying = start("retrying", (wf, work) -> {
            wf.compensate(() -> work.a("undo " + work.flaky(1)));
            return "" + work.flaky(9);
        });
        reach(retrying, WorkflowState.WAITING);
        retrying.cancel();
        reach(retrying, WorkflowState.CANCELLED);
        assertEquals(List.of("child undone", "try1", "try1", "try2", "undo 2"), effects);
    }

    @Test
    void terminationRunsNoCode() {
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.a("undo"));
            work.slow("interrupted", 3000);
            return "";
        });
        pass(SECOND);
        run.terminate("by the operator");
        pass(Duration.ofSeconds(3));
        assertEquals("by the operator", reach(run, WorkflowState.TERMINATED).failure());
        assertEquals(List.of(), effects);
    }

    @Test
    void aBugParksUntilItIsFixed() throws Exception {
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.a("undo"));
            work.a("1");
            throw new IllegalStateException("bug");
        });
        assertTrue(reach(run, WorkflowState.PARKED).failure().contains("bug"));
        scripts.put("k", (wf, work) -> work.a("1") + work.b("2"));
        run.resume();
        assertEquals("12", run.join(LIMIT));
        assertEquals(List.of("1", "2"), effects);

        var service =
                start("service", (wf, work) -> workflows.list(WorkflowQuery.ALL).cursor());
        assertTrue(reach(service, WorkflowState.PARKED).failure().contains("MUSTER-0886"));
        var large = start("large", (wf, work) -> "" + work.size(new byte[300_000]));
        assertTrue(reach(large, WorkflowState.PARKED).failure().contains("MUSTER-0884"));
        var two = start(
                "two", (wf, work) -> wf.start(() -> work.a("x") + work.a("y")).join());
        assertTrue(reach(two, WorkflowState.PARKED).failure().contains("called 2 activities"));
    }

    @Test
    void anActivityThatIsRefusedInATransactionParksAndUsesNoAttempt() throws Exception {
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.a("undo"));
            return work.a("in a transaction");
        });
        assertTrue(reach(run, WorkflowState.PARKED).failure().contains("MUSTER-0926"));
        pass(SECOND);
        assertEquals(List.of("in a transaction"), effects);

        run.resume();

        assertEquals("in a transaction", run.join(LIMIT));
        assertEquals(List.of("in a transaction", "in a transaction"), effects);
    }

    @Test
    void aFailedCompensationParksAndIsTriedAgain() {
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.a("last"));
            wf.compensate(() -> work.flaky(4));
            throw new WorkflowFailure("expected");
        });
        reach(run, WorkflowState.PARKED);
        run.resume();
        assertEquals("expected", reach(run, WorkflowState.FAILED).failure());
        assertEquals(List.of("try1", "try2", "try3", "try4", "try5", "last"), effects);
    }

    @Test
    void aCompensationThatIsNotJoinedParksAndIsResumedWithAllItsRetries() {
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.a("last"));
            wf.compensate(() -> wf.start(() -> work.refuseThenFail(2)));
            throw new WorkflowFailure("expected");
        });
        assertTrue(reach(run, WorkflowState.PARKED).failure().contains("Work.refuseThenFail"));
        assertEquals(List.of("refuse"), effects);
        run.resume();
        reach(run, WorkflowState.FAILED);
        assertEquals(List.of("refuse", "try2", "try3", "try4", "last"), effects);
    }

    public record Late() implements WorkflowCode<String, String> {
        @Override
        public String run(String input, WorkflowContext wf) {
            return input;
        }
    }

    @Test
    void aParentWaitsForTheRegistrationOfItsChild() throws Exception {
        var run = start("k", (wf, work) -> wf.child(Late.class, work.a("late")).join());
        for (int i = 0; i < 600 && !run.describe().waitingFor().contains(Late.class.getName()); i++) {
            pass(Duration.ofMillis(100));
        }
        assertTrue(run.describe().waitingFor().startsWith("the registration of"));
        assertEquals(WorkflowState.RUNNING, run.describe().state());
        registries.forEach(registry -> registry.register(Late.class, WorkflowOptions.named("late"), Late::new));
        assertEquals("late", run.join(LIMIT));
        assertEquals(List.of("late"), effects);
    }

    @Test
    void continuingAsNewKeepsTheKeyAndUnreadSignals() throws Exception {
        scripts.put("next", (wf, work) -> work.a(wf.key() + wf.receive("s", String.class)));
        var run = start("k", (wf, work) -> {
            work.a(wf.receive("go", String.class));
            return wf.continueAsNew("next");
        });
        run.signal("s", "2");
        run.signal("go", "1");
        assertEquals("k2", run.join(LIMIT));
        assertEquals(2, Set.copyOf(keys).size());
        assertEquals(2, run.history().size());
    }

    @Test
    void listsAreFilteredAndPaged() throws Exception {
        for (String key : List.of("b3", "a1", "b1", "c1", "b2", "b4", "b5")) {
            start(key, (wf, work) -> key.equals("b2") ? "" : wf.receive("never", String.class));
        }
        for (String key : List.of("b1", "b2", "b3", "b4", "b5")) {
            reach(
                    workflows.execution("script", key),
                    key.equals("b2") ? WorkflowState.COMPLETED : WorkflowState.WAITING);
        }
        pass(SECOND);
        WorkflowQuery query = WorkflowQuery.ALL.withKeyPrefix("b").withLimit(2);
        assertEquals(List.of("b1", "b2", "b3", "b4", "b5"), all(query));
        assertEquals(
                List.of("b1", "b3", "b4", "b5"), all(query.withType("script").withState(WorkflowState.WAITING)));
        assertEquals(List.of(), all(query.withType("other")));
        assertThrows(IllegalArgumentException.class, () -> workflows.list(query.withCursor("?")));
    }

    private List<String> all(WorkflowQuery query) {
        List<String> found = new ArrayList<>();
        String cursor = "";
        do {
            WorkflowPage page = workflows.list(query.withCursor(cursor));
            page.executions().forEach(info -> found.add(info.key()));
            cursor = page.cursor();
        } while (!cursor.isEmpty());
        return found;
    }

    public record Pin(@Sensitive String digits) {}

    @Test
    void anErrorDoesNotShowASensitiveSignal() {
        var run = start("k", (wf, work) -> {
            throw new AssertionError("wrong " + wf.receive("pin", Pin.class));
        });
        run.signal("pin", new Pin("7391"));

        String failure = reach(run, WorkflowState.PARKED).failure();
        assertTrue(failure.contains("wrong Pin[digits=***]"), failure);
    }

    @Test
    void theRandomValuesOfNoRunFollowFromItsId() throws Exception {
        Set<Long> drawn = ConcurrentHashMap.newKeySet();
        Set<Long> guessed = ConcurrentHashMap.newKeySet();
        Script draw = (wf, work) -> {
            drawn.add(wf.random().nextLong());
            guessed.addAll(List.of(predicted(wf.runId(), 0), predicted(wf.runId(), 1)));
            return "";
        };
        scripts.put("draw", draw);

        start("k", (wf, work) -> {
                    draw.run(wf, work);
                    wf.child(Scripted.class, "draw").join();
                    return wf.continueAsNew("draw");
                })
                .join(LIMIT);

        assertEquals(3, drawn.size());
        assertTrue(drawn.stream().noneMatch(guessed::contains));
    }
}
