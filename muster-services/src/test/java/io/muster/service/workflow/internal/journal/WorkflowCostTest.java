package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.journal.worker.ResidentRuns;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the entries and the replayed steps of bulk starts, expiry and long journals. */
@Tag("deep")
class WorkflowCostTest extends JournalFixture {
    @Test
    void aLongJournalIsNotReplayedAfterEachLongWait() throws Exception {
        int waits = Integer.getInteger("muster.long-waits", 200);
        var run = start("loop", (wf, work) -> {
            for (int i = 0; i < waits; i++) {
                wf.sleep(Duration.ofMillis(1200));
            }
            return "done";
        });
        assertEquals("done", run.join(Duration.ofSeconds(2L * waits)));
        assertEquals(IntStream.range(0, ResidentRuns.STEPS_MIN).sum(), metric("muster_workflow_steps_replayed_total"));
    }

    @Test
    void aRunThatKeepsItsThreadSurvivesARestartAndCanBeCancelled() {
        var run = start("long", (wf, work) -> {
            wf.compensate(() -> work.a("undone"));
            for (int i = 0; i < ResidentRuns.STEPS_MIN; i++) {
                work.note("");
            }
            return wf.receive("first", String.class) + wf.receive("second", String.class);
        });
        reach(run, WorkflowState.WAITING);
        run = restartAll("long");
        run.signal("first", "x");
        pass(Duration.ofSeconds(5));
        run.cancel();
        reach(run, WorkflowState.CANCELLED);
        assertEquals(List.of("undone"), effects);
        assertEquals(ResidentRuns.STEPS_MIN + 1, metric("muster_workflow_steps_replayed_total"));
    }

    @Test
    void executionsThatExpireInOneSecondShareATick() throws Exception {
        for (int i = 0; i < 30; i++) {
            start("k" + i, (wf, work) -> "").join(LIMIT);
            pass(Duration.ofMillis(20));
        }
        cluster.sim().jump(Duration.ofHours(24).minusSeconds(10));
        long before = metric("muster_timer_ticks_total");
        pass(Duration.ofSeconds(15));
        assertEquals(List.of(), workflows.list(WorkflowQuery.ALL).executions());
        long ticks = metric("muster_timer_ticks_total") - before;
        assertTrue(ticks <= 4, ticks + " ticks");
    }

    @Test
    void executeNeverReturnsTheResultOfADeletedRun() throws Exception {
        start("key", (wf, work) -> "first").join(LIMIT);
        for (String node : cluster.sim().ids()) {
            scripts.put(node, (wf, work) -> work.a(node));
            workflows.handle(Scripted.class, "key").delete();
            assertEquals(node, cluster.on(node).workflows().execute(Scripted.class, "key", node, LIMIT));
        }
    }

    @Test
    void aBulkStartTakesOneEntryAndCanBeRepeated() throws Exception {
        start("once", (wf, work) -> work.a(wf.key())).join(LIMIT);
        Map<String, String> inputs = new TreeMap<>();
        IntStream.range(0, 50).forEach(i -> inputs.put("k" + i, "once"));
        long before = entries();
        var outcomes = workflows.startAll(Scripted.class, inputs, StartOptions.DEFAULT.withDelay(SECOND));
        assertEquals(1, entries() - before);
        assertEquals(List.copyOf(inputs.keySet()), List.copyOf(outcomes.keySet()));
        assertEquals(Set.of(StartOutcome.CREATED), Set.copyOf(outcomes.values()));
        assertEquals(
                Set.of(StartOutcome.EXISTS),
                Set.copyOf(workflows.startAll(Scripted.class, inputs).values()));
        pass(Duration.ofSeconds(3));
        assertEquals(51, effects.size());
    }

    @Test
    void aBadKeyStartsNothing() {
        workflows = open();
        Map<String, String> inputs = new TreeMap<>(Map.of("a", "x", "z".repeat(300), "x"));
        assertThrows(IllegalArgumentException.class, () -> workflows.startAll(Scripted.class, inputs));
        assertEquals(Map.of(), workflows.startAll(Scripted.class, Map.<String, String>of()));
        assertEquals(List.of(), workflows.list(WorkflowQuery.ALL).executions());
    }
}
