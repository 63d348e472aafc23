package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.workflow.ActivityFailedException;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.Task;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowContext;
import io.muster.service.workflow.WorkflowFailure;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowOptions;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Everyday workflow code on the built-in engine, across restarts, deployments and command levels. */
@Tag("slow")
class OrdinaryCodeTest extends JournalFixture {
    private static Script payAll(AtomicReference<List<String>> payees) {
        return (wf, work) -> {
            int paid = 0;
            for (String payee : payees.get()) {
                wf.compensate(() -> work.b("refund " + payee));
                work.a(payee);
                if (++paid == 3) {
                    wf.receive("go", String.class);
                }
            }
            return "paid";
        };
    }

    @Test
    void aReplayInAnotherOrderParksBeforeAnyPaymentIsRepeated() {
        AtomicReference<List<String>> payees = new AtomicReference<>(List.of("ann", "bob", "cleo", "dan"));
        reach(start("k", payAll(payees)), WorkflowState.WAITING);
        payees.set(List.of("ann", "dan", "cleo", "bob"));
        var run = restartAll("k");
        run.signal("go", "");
        String failure = reach(run, WorkflowState.PARKED).failure();
        assertTrue(
                failure.startsWith("slot 1 records activity 'Work.a' with (bob), but the code passes (dan)"), failure);
        assertEquals(List.of("ann", "bob", "cleo"), effects);
    }

    @Test
    void largeArgumentsAreComparedByTheirDigest() {
        AtomicReference<List<String>> payees = new AtomicReference<>(List.of("ann".repeat(5000), "bob", "cleo"));
        reach(start("k", payAll(payees)), WorkflowState.WAITING);
        assertEquals(List.of(), workflows.verify());
        payees.set(List.of("dan".repeat(5000), "bob", "cleo"));
        assertTrue(workflows.verify().getFirst().difference().contains("a large value with the digest"));
    }

    @Test
    void changedCodeMayPassOtherArgumentsAndDrawsAWarning() throws Exception {
        AtomicReference<List<String>> payees = new AtomicReference<>(List.of("ann", "bob", "cleo"));
        reach(start("k", payAll(payees)), WorkflowState.WAITING);
        payees.set(List.of("ANN", "BOB", "CLEO"));
        version = 2;
        var run = restartAll("k");
        WorkflowMismatch found = workflows.verify().getFirst();
        assertTrue(found.warning() && found.difference().contains("(ANN)"), found::toString);
        assertEquals(Optional.empty(), workflows.unready());
        run.signal("go", "");
        assertEquals("paid", run.join(LIMIT));
        assertEquals(3, effects.size());
    }

    @Test
    void argumentsDoNotCountAgainstTheLimitOfAJournal() throws Exception {
        var run = start("k", (wf, work) -> {
            List<Task<Integer>> sizes = IntStream.range(0, 1100)
                    .mapToObj(i -> wf.start(() -> work.size(new byte[4000])))
                    .toList();
            sizes.forEach(Task::join);
            wf.sleep(Duration.ofSeconds(2));
            return work.a("done");
        });
        assertEquals("done", run.join(LIMIT));
        assertTrue(metric("muster_shard_bytes") < 3 * (2 << 20));
    }

    @Test
    void aCancellationAfterAMismatchCompensatesWhatTheCodeStillReachesAndSaysSo() {
        AtomicReference<List<String>> payees = new AtomicReference<>(List.of("ann", "bob", "cleo"));
        Script paying = payAll(payees);
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.b("last"));
            wf.compensate(() -> wf.sleep(Duration.ofSeconds(20)));
            return paying.run(wf, work);
        });
        reach(run, WorkflowState.WAITING);
        pass(Duration.ofSeconds(2));
        payees.set(List.of("ann", "dan", "cleo"));
        run.signal("go", "");
        reach(run, WorkflowState.PARKED);
        run.cancel();
        pass(Duration.ofSeconds(3));
        run.cancel();
        String failure = reach(restartAll("k"), WorkflowState.CANCELLED).failure();
        assertTrue(failure.contains("no longer reaches slots 1 to 3"), failure);
        assertEquals(List.of("ann", "bob", "cleo", "refund dan", "refund ann", "last"), effects);
    }

    @Test
    void compensationsOfAParkedRunDoNotTakeTheKeysOfActivitiesThatACrashLeftUnrecorded() {
        AtomicReference<String> first = new AtomicReference<>("ann");
        var run = start("k", (wf, work) -> {
            wf.compensate(() -> work.b("refund"));
            work.a(first.get());
            wf.start(() -> work.slow("one", 3000));
            work.slow("two", 3000);
            return "";
        });
        pass(SECOND);
        Set<String> used = Set.of(run.runId() + ":0", run.runId() + ":1", run.runId() + ":2");
        first.set("bob");
        run = restartAll("k");
        reach(run, WorkflowState.PARKED);
        first.set("ann");
        run.cancel();
        reach(run, WorkflowState.CANCELLED);
        assertEquals(List.of("ann", "refund"), effects);
        assertFalse(used.contains(keys.getLast()), keys::toString);
    }

    @Test
    void aMismatchInAJournalOfLevelOneIsNotCompensatedASecondTime() {
        // Otherwise the changed code would not be admitted.
        properties.put("muster.preset", "development");
        // The journal has work.a("charge"), and waits in the second compensation.
        var run = restored("level1-compensating", "k", (wf, work) -> {
            wf.compensate(() -> wf.receive("go", String.class));
            wf.compensate(() -> work.b("refund"));
            work.b("charge");
            throw new WorkflowFailure("expected");
        });
        run.signal("go", "");
        reach(run, WorkflowState.PARKED);
        run.cancel();
        pass(Duration.ofSeconds(3));
        assertEquals(WorkflowState.PARKED, run.describe().state());
        assertEquals(List.of("charge", "refund"), effects);
    }

    @Test
    void cancellingAnExecutionThatACompensationHasParkedRepeatsNone() {
        var run = start("k", (wf, work) -> {
            wf.compensate(work::refuse);
            wf.compensate(() -> work.a("refund"));
            throw new WorkflowFailure("expected");
        });
        reach(run, WorkflowState.PARKED);
        run.cancel();
        pass(Duration.ofSeconds(3));
        assertEquals(WorkflowState.PARKED, run.describe().state());
        assertEquals(List.of("refund", "refuse"), effects);
    }

    @Test
    void aSignalBetweenTheLastLookAndTheEndReachesTheCode() throws Exception {
        var run = start("k", (wf, work) -> {
            wf.start(() -> work.slow("keeps the execution open", 2000));
            return wf.receive("item", String.class, Duration.ZERO).orElse("none");
        });
        pass(SECOND);
        assertEquals(HistoryEntry.Outcome.TIMED_OUT, run.history().getFirst().outcome());
        run.signal("item", "late");
        assertEquals("late", run.join(LIMIT));
        assertEquals(1, effects.size());
    }

    @Test
    void aCancellationThatTheCodeHasCaughtIsReportedWhenItIsRepeated() {
        var run = start("k", (wf, work) -> {
            while (true) {
                try {
                    wf.sleep(Duration.ofDays(1));
                } catch (Exception e) {
                    work.a("caught");
                }
            }
        });
        for (int round = 0; round < 2; round++) {
            pass(SECOND);
            assertEquals(List.of(), logged("MUSTER-0897"));
            run.cancel();
        }
        pass(SECOND);
        assertEquals(List.of("caught", "caught"), effects);
        assertEquals(1, logged("MUSTER-0897").size());
    }

    @Test
    @Tag("deep")
    void activitiesThatWaitForWorkflowsHoldNeitherSlotsNorThreads() throws Exception {
        properties.put("muster.workflow.max-activities", "2");
        scripts.put(
                "inner",
                (wf, work) -> work.a(
                        wf.receive("go", String.class, Duration.ofSeconds(3)).orElse("")));
        scripts.put("outer", (wf, work) -> work.nested("inner"));
        var run = start("k", (wf, work) -> {
            IntStream.range(0, 530)
                    .mapToObj(i -> wf.child(Scripted.class, "outer"))
                    .toList()
                    .forEach(Task::join);
            return "done";
        });
        assertEquals("done", run.join(Duration.ofSeconds(50)));
        assertEquals(530, effects.size());
        assertEquals(0, metric("muster_activities_running"));
    }

    @Test
    void aWaitForASlotShowsInTheDescriptionAndAMetric() throws Exception {
        properties.put("muster.workflow.max-activities", "1");
        Script slow = (wf, work) -> {
            work.slow(wf.key(), 3500);
            return "";
        };
        start("first", slow);
        pass(Duration.ofMillis(100));
        var second = start("second", slow);
        pass(Duration.ofSeconds(3));
        assertTrue(second.describe().waitingFor().contains("max-activities=1"), second.describe()::toString);
        assertEquals(1, metric("muster_activities_waiting"));
        pass(Duration.ofMillis(2500));
        assertEquals("", second.describe().waitingFor());
        second.join(LIMIT);
        assertEquals(List.of("first", "second"), effects);
    }

    @Test
    void codeThatBlocksOutsideAStepIsReportedAndCodeThatWaitsForOneIsNot() throws Exception {
        start("waits", (wf, work) -> {
                    work.slow("slow", 3900);
                    return "";
                })
                .join(LIMIT);
        assertEquals(List.of(), logged("MUSTER-0896"));
        start("blocks", (wf, work) -> {
                    String leader =
                            cluster.on("n1").node().status("muster-shard-0").leaderId();
                    cluster.on(leader).node().host().sleep(Duration.ofSeconds(8));
                    return "";
                })
                .join(LIMIT);
        assertFalse(logged("MUSTER-0896").isEmpty());
        assertTrue(List.of(logged("MUSTER-0896").getFirst().getThrown().getStackTrace())
                .toString()
                .contains("OrdinaryCodeTest"));
    }

    @Test
    void failuresAreLoggedWithTheirExceptionAndARateLimit() {
        var run = start("k", (wf, work) -> {
            wf.any(wf.start(work::down), wf.timer(Duration.ofSeconds(30)));
            throw new WorkflowFailure("gave up");
        });
        reach(run, WorkflowState.FAILED);
        assertTrue(effects.size() > 25);
        // Each of two successive leaders may log ten.
        assertTrue(logged("MUSTER-0892").size() <= 20);
        assertEquals(
                "booking failed", logged("MUSTER-0892").getFirst().getThrown().getMessage());
        assertTrue(logged("MUSTER-0893").getFirst().getMessage().endsWith("script/k has failed: gave up"));
    }

    @Test
    void anAttemptThatFailsWhileItsNodeStopsIsNotRecorded() throws Exception {
        start("k", (wf, work) -> {
            work.slow("too late", 4400);
            return "";
        });
        pass(Duration.ofSeconds(3));
        String leader = cluster.on("n1").node().status("muster-shard-0").leaderId();
        cluster.sim().stop(leader);
        pass(Duration.ofSeconds(2));
        var run = cluster.on(cluster.other()).workflows().handle(Scripted.class, "k");
        assertEquals(List.of(), run.history());
        assertEquals(WorkflowState.RUNNING, run.describe().state());
    }

    @Test
    void stepsOfLevelOneReplayAsRecorded() throws Exception {
        // The first has received Refuse("bob"). The second is parked at a signal of another type.
        scripts.put("parked", (wf, work) -> wf.receive("ok", Approve.class).by());
        var old = restored("level1-waiting", "old", (wf, work) -> {
            String seen;
            try {
                seen = work.charge(1);
            } catch (Declined e) {
                seen = "declined";
            } catch (ActivityFailedException e) {
                seen = "failed";
            }
            return work.a(seen + " " + wf.receive("ok", Approve.class).by()) + wf.receive("go", String.class);
        });
        assertEquals(3 * 9, metric("muster_shard_level"));
        old.signal("go", "!");
        assertEquals("failed bob!", old.join(LIMIT));
        var parked = workflows.handle(Scripted.class, "parked");
        parked.signal("ok", new Approve("ann"));
        parked.resume();
        assertEquals("ann", parked.join(LIMIT));
        assertEquals(1, metric("muster_workflow_signals_set_aside_total"));
    }

    @Test
    void aSortedArgumentThatLosesItsOrderIsRefusedUnlessTheCallIsRecorded() {
        AtomicReference<Comparator<Integer>> order = new AtomicReference<>();
        Script script = (wf, work) -> {
            SortedSet<Integer> bids = new TreeSet<>(order.get());
            bids.addAll(List.of(10, 30));
            return work.count(bids) + wf.receive("go", String.class);
        };
        reach(restored("level1-sorted", "recorded", script), WorkflowState.WAITING);
        order.set(Comparator.comparingInt(bid -> -bid));
        assertEquals(List.of(), workflows.verify());
        assertTrue(reach(start("new", script), WorkflowState.PARKED).failure().contains("comparator"));
    }

    public record Refuse(String by) {}

    public record Order(String id) {}

    public record OrderWithNote(String id, String note) {}

    public record Before() implements WorkflowCode<Order, String> {
        @Override
        public String run(Order order, WorkflowContext wf) {
            return order.id().equals("open") ? wf.receive("never", String.class) : "";
        }
    }

    public record After() implements WorkflowCode<OrderWithNote, String> {
        @Override
        public String run(OrderWithNote order, WorkflowContext wf) {
            return wf.receive("never", String.class);
        }
    }

    @Test
    void anEqualInputStaysEqualAfterItsClassHasGainedAField() {
        WorkflowOptions options = WorkflowOptions.named("order");
        deployment = services -> services.workflowRegistry().register(Before.class, options, Before::new);
        workflows = open();
        Map<String, String> runs = new TreeMap<>();
        for (String id : List.of("open", "closed")) {
            runs.put(id, workflows.start(Before.class, id, new Order(id)).runId());
        }
        reach(workflows.execution("order", "closed"), WorkflowState.COMPLETED);
        deployment = services -> services.workflowRegistry().register(After.class, options, After::new);
        restartAll("none");
        runs.forEach((id, runId) -> {
            assertEquals(
                    runId,
                    workflows
                            .start(After.class, id, new OrderWithNote(id, null))
                            .runId());
            assertEquals(
                    "MUSTER-0881",
                    assertThrows(
                                    ServiceException.class,
                                    () -> workflows.start(After.class, id, new OrderWithNote(id, "x")))
                            .code());
        });
    }
}
