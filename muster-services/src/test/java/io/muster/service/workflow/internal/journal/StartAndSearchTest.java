package io.muster.service.workflow.internal.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ServiceException;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The options of a start, and the searches that its attributes serve. */
@Tag("slow")
class StartAndSearchTest extends JournalFixture {
    private static final StartOptions NONE = StartOptions.DEFAULT;

    private WorkflowHandle<String> start(String key, String script, StartOptions options) {
        if (workflows == null) {
            scripts.put("quick", (wf, work) -> work.a(wf.key()));
            scripts.put("waiting", (wf, work) -> {
                wf.compensate(() -> work.b("undo"));
                return wf.receive("go", String.class);
            });
            scripts.put("looping", (wf, work) -> wf.continueAsNew("waiting"));
            scripts.put(
                    "draining",
                    (wf, work) ->
                            wf.receive("item", String.class, Duration.ZERO).orElse("none")
                                    + wf.receive("item", String.class));
            workflows = open();
        }
        return workflows.start(Scripted.class, key, script, options);
    }

    private List<String> found(WorkflowSearch search) {
        List<String> keys = new ArrayList<>();
        WorkflowPage page = new WorkflowPage(List.of(), "");
        do {
            page = workflows.search(search.withCursor(page.cursor()));
            page.executions().forEach(info -> keys.add(info.key()));
        } while (!page.cursor().isEmpty());
        return keys;
    }

    @Test
    void aDelayedExecutionBeginsAtItsTimeOrIsCancelledWithoutCode() throws Exception {
        StartOptions later = NONE.withDelay(Duration.ofSeconds(20));
        assertTrue(start("a", "quick", later).describe().waitingFor().startsWith("its start at"));
        WorkflowHandle<String> cancelled = start("b", "quick", later);
        cancelled.cancel();
        assertEquals(WorkflowState.CANCELLED, cancelled.describe().state());
        WorkflowHandle<String> run = restartAll("a");
        assertEquals(List.of(), effects);
        run.join(LIMIT);
        assertEquals(List.of("a"), effects);
    }

    @Test
    void theDeadlineCancelsAlsoAfterAContinuation() throws Exception {
        WorkflowHandle<String> run = start("a", "looping", NONE.withDeadline(Duration.ofSeconds(5)));
        WorkflowInfo end = run.await(LIMIT);
        assertEquals(List.of(WorkflowState.CANCELLED, List.of("undo")), List.of(end.state(), effects));
        assertTrue(end.failure().contains("at its deadline"), end::failure);
        assertEquals(5, Duration.between(end.started(), end.updated()).toSeconds());
    }

    @Test
    void theRuleForAClosedKeyDecidesAndTheHandleTells() throws Exception {
        WorkflowHandle<String> first = start("a", "quick", NONE);
        assertTrue(first.created());
        first.join(LIMIT);
        assertFalse(start("a", "quick", NONE).created());
        assertFalse(start("a", "quick", NONE.withIfClosed(StartOptions.IfClosed.REPLACE_UNLESS_COMPLETED))
                .created());
        assertEquals(
                "MUSTER-0882",
                assertThrows(
                                ServiceException.class,
                                () -> start("a", "quick", NONE.withIfClosed(StartOptions.IfClosed.REFUSE)))
                        .code());

        StartOptions replace = NONE.withIfClosed(StartOptions.IfClosed.REPLACE);
        WorkflowHandle<String> second = start("a", "waiting", replace);
        assertTrue(second.created());
        assertNotEquals(first.runId(), second.runId());
        assertFalse(start("a", "waiting", replace).created());
        assertEquals(
                "MUSTER-0881",
                assertThrows(ServiceException.class, () -> start("a", "quick", replace))
                        .code());
        second.terminate("enough");
        assertTrue(start("a", "quick", NONE.withIfClosed(StartOptions.IfClosed.REPLACE_UNLESS_COMPLETED))
                .created());
    }

    @Test
    void signalWithStartDeliversEachKeyOnceAndTheFirstBeforeTheCode() throws Exception {
        start("other", "quick", NONE);
        assertTrue(workflows
                .signalWithStart(Scripted.class, "cart", "draining", "item", "x", "k1", NONE)
                .created());
        assertFalse(workflows
                .signalWithStart(Scripted.class, "cart", "draining", "item", "x", "k1", NONE)
                .created());
        WorkflowHandle<String> run =
                workflows.signalWithStart(Scripted.class, "cart", "ignored", "item", "y", "k2", NONE);
        assertEquals("xy", run.join(LIMIT));

        StartOptions replace = NONE.withIfClosed(StartOptions.IfClosed.REPLACE);
        assertFalse(workflows
                .signalWithStart(Scripted.class, "cart", "draining", "item", "x", "k1", replace)
                .created());
        assertFalse(workflows
                .signalWithStart(Scripted.class, "cart", "draining", "item", "y", "k2", replace)
                .created());
        assertEquals(
                "MUSTER-0882",
                assertThrows(
                                ServiceException.class,
                                () -> workflows.signalWithStart(
                                        Scripted.class, "cart", "draining", "item", "z", "k3", NONE))
                        .code());
        assertTrue(workflows
                .signalWithStart(Scripted.class, "cart", "draining", "item", "z", "k3", replace)
                .created());
    }

    @Test
    void aSearchListsTheLatestFirstByAttributeStateAndTime() {
        properties.put("muster.shards", "3");
        List<Instant> times = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            StartOptions options = NONE.withAttribute("customer", i % 2).withAttribute("region", i < 4 ? "eu" : "us");
            times.add(start("k" + i, i % 3 == 0 ? "waiting" : "quick", options)
                    .describe()
                    .started());
            pass(Duration.ofMillis(100));
        }
        cluster.sim()
                .ids()
                .forEach(id -> IntStream.range(0, 3)
                        .forEach(shard ->
                                cluster.sim().node(id).administration().snapshot("muster-shard-" + shard, LIMIT)));
        restartAll("k0");

        WorkflowSearch all = WorkflowSearch.ALL.withLimit(2);
        assertEquals(List.of("k5", "k4", "k3", "k2", "k1", "k0"), found(all));
        assertEquals(List.of("k5", "k3", "k1"), found(all.withAttribute("customer", 1)));
        assertEquals(
                List.of("k3", "k1"), found(all.withAttribute("customer", "1").withAttribute("region", "eu")));
        assertEquals(List.of("k4", "k2"), found(all.withAttribute("customer", 0).withState(WorkflowState.COMPLETED)));
        assertEquals(List.of("k3", "k2"), found(all.withSince(times.get(2)).withBefore(times.get(4))));
        assertEquals(List.of(), found(all.withType("absent")));
        assertThrows(IllegalArgumentException.class, () -> workflows.search(all.withCursor("nonsense")));
    }
}
